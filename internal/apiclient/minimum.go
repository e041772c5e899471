package apiclient

import (
	"context"
	"fmt"
	"net/http"
	"sync"

	"github.com/erwik/erwik/internal/api"
)

// Minimum refuses the nodes below [api.MinimumRelease], which would silently ignore such as a filter or a dry run.
// The clients of one command share it, so that each node is checked once. The zero value is ready, and is safe for
// concurrent use.
//
// A read is checked by its own response. A change must be checked before it is sent, which takes one small request
// unless a read has come first. Only a node without [api.LevelHeader] is asked for its status.
type Minimum struct {
	passed sync.Map // of callers
}

// caller includes the key, because a node may show its status to one key, and not to another.
type caller struct{ url, key string }

// TooOldError refuses a node below [api.MinimumRelease].
type TooOldError struct {
	URL     string
	Name    string
	Version string
}

func (e *TooOldError) Error() string {
	return fmt.Sprintf("the node %q at %s runs the version %q, and this command needs %s or later\n"+
		"  Replace its binary, and start it again; its saves are kept", e.Name, e.URL, e.Version, api.MinimumRelease)
}

// isDue reports whether the node of c has yet to be checked. It is false if m is nil.
func (m *Minimum) isDue(c *Client) bool {
	if m == nil {
		return false
	}
	_, hasPassed := m.passed.Load(caller{c.URL, c.Key})
	return !hasPassed
}

func (m *Minimum) pass(c *Client) { m.passed.Store(caller{c.URL, c.Key}, true) }

// checkBefore checks the node of c before a request that may change something.
func (m *Minimum) checkBefore(ctx context.Context, c *Client) error {
	if !m.isDue(c) {
		return nil
	}
	visitor := *c
	visitor.Key = "" // a wrong token would count as one more guess
	response, err := visitor.send(ctx, Request{Method: http.MethodHead, Path: "/-/healthz"})
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.Header.Get(api.LevelHeader) == "" {
		return m.checkStatus(ctx, c)
	}
	m.pass(c)
	return nil
}

// checkAfter checks the node of c by its response to a read.
func (m *Minimum) checkAfter(ctx context.Context, c *Client, response *http.Response) error {
	if !m.isDue(c) {
		return nil
	}
	if response.Header.Get(api.LevelHeader) != "" {
		m.pass(c)
		return nil
	}
	if response.StatusCode == http.StatusUnauthorized { // its status would be refused, too
		return nil
	}
	return m.checkStatus(ctx, c)
}

// status is the part of [api.Status] that tells releases apart. The version cannot, since a build may give itself any.
type status struct {
	Node    string `json:"node"`
	Digest  string `json:"digest"`
	Name    string `json:"name"`
	Version string `json:"version"`
	// FileState is in the status of each release since 0.8.0.
	FileState *string `json:"file_state"`
}

// isTooOld is false for whatever is not the status of a node, such as the page of a proxy.
func (s status) isTooOld() bool { return s.Node != "" && s.Digest != "" && s.FileState == nil }

// checkStatus refuses only a node whose status shows that it is too old. In doubt, the command's own request decides.
func (m *Minimum) checkStatus(ctx context.Context, c *Client) error {
	response, err := c.send(ctx, Request{Path: Prefix + "status"})
	if err != nil {
		return err
	}
	s, _, err := Decode[status](c, response)
	if err == nil && s.isTooOld() {
		return &TooOldError{URL: c.URL, Name: s.Name, Version: s.Version}
	}
	isTemporary := response.StatusCode == http.StatusTooManyRequests || response.StatusCode >= http.StatusInternalServerError
	if !isTemporary {
		m.pass(c)
	}
	return nil
}
