// Package apiclient calls the HTTP API of a node with the types of package api, for the command line.
package apiclient

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// Prefix begins the paths of the JSON API.
const Prefix = "/-/api/v1/"

// maxResponse bounds a JSON response. A conflict has three texts of up to 1 MiB, escaped.
const maxResponse = 64 << 20

// ErrURL is the error for a [Client.URL] that names no node.
var ErrURL = errors.New("want a URL such as http://127.0.0.1:8000")

// Client calls one node. Its error responses are returned as [*api.Problem].
type Client struct {
	URL  string
	Key  string       // edit token or operator key, if any
	HTTP *http.Client // nil: the default client
	// Advise, if not nil, replaces the advice of a problem, which speaks of HTTP requests.
	Advise func(p *api.Problem, method, path string) string
	// IfDown, if not empty, replaces the advice for a node that cannot be reached, which speaks of --node.
	IfDown string
	// Outdated, if not nil, gets the path of each read that the node has marked as perhaps incomplete or old.
	Outdated func(path string)
	// Warn, if not nil, gets what the node says in [api.WarningHeader].
	Warn func(warnings []string)
	// Minimum, if not nil, refuses a node that is too old, with a [*TooOldError].
	Minimum *Minimum
}

// Request is a request whose body or response is a stream.
type Request struct {
	Method      string // empty means GET
	Path        string // from the root, escaped
	Query       url.Values
	Body        io.Reader
	ContentType string
	// Length is that of the body, or -1 if unknown. Unless it is 0, the node may refuse before the body is sent.
	Length int64
}

// Open sends a request, and returns a successful response. The caller closes its body.
func (c *Client) Open(ctx context.Context, request Request) (*http.Response, error) {
	request.Method = cmp.Or(request.Method, http.MethodGet)
	response, err := c.sendChecked(ctx, request)
	if err != nil {
		return nil, err
	}
	if c.Outdated != nil && request.Method == http.MethodGet && response.Header.Get(api.OutdatedHeader) != "" {
		c.Outdated(request.Path)
	}
	if c.Warn != nil {
		c.Warn(api.Warnings(response.Header))
	}
	if response.StatusCode/100 == 2 {
		return response, nil
	}
	p, _, err := Decode[api.Problem](c, response)
	if err != nil || p.Title == "" {
		return nil, fmt.Errorf("request to %s: %s", c.URL, response.Status)
	}
	if p.Status = response.StatusCode; c.Advise != nil {
		p.Next = c.Advise(&p, request.Method, request.Path)
	}
	return nil, &p
}

// sendChecked is send for a node that passes [Client.Minimum].
func (c *Client) sendChecked(ctx context.Context, request Request) (*http.Response, error) {
	if request.Method != http.MethodGet {
		if err := c.Minimum.checkBefore(ctx, c); err != nil {
			return nil, err
		}
		return c.send(ctx, request)
	}
	response, err := c.send(ctx, request)
	if err != nil {
		return nil, err
	}
	if err := c.Minimum.checkAfter(ctx, c, response); err != nil {
		response.Body.Close()
		return nil, err
	}
	return response, nil
}

// send returns the response to a request, whatever its status.
func (c *Client) send(ctx context.Context, request Request) (*http.Response, error) {
	r, err := c.prepare(ctx, request)
	if err != nil {
		return nil, err
	}
	response, err := cmp.Or(c.HTTP, http.DefaultClient).Do(r)
	if err != nil {
		return nil, c.explain(err)
	}
	return response, nil
}

func (c *Client) prepare(ctx context.Context, request Request) (*http.Request, error) {
	base, err := url.Parse(c.URL)
	if err != nil || base.Host == "" || base.Scheme != "http" && base.Scheme != "https" {
		return nil, fmt.Errorf("--node %q: %w", c.URL, ErrURL)
	}
	target := strings.TrimSuffix(base.String(), "/") + request.Path
	if len(request.Query) > 0 {
		target += "?" + request.Query.Encode()
	}
	r, err := http.NewRequestWithContext(ctx, request.Method, target, request.Body)
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", c.URL, err)
	}
	r.Header.Set("Accept", "application/json, */*;q=0.5")
	if request.ContentType != "" {
		r.Header.Set("Content-Type", request.ContentType)
	}
	if request.Length != 0 {
		r.ContentLength = request.Length
		r.Header.Set("Expect", "100-continue")
	}
	if c.Key != "" {
		r.Header.Set("Authorization", "Bearer "+c.Key)
	}
	return r, nil
}

// explain adds a remedy to the error of a connection.
func (c *Client) explain(err error) error {
	if inner, ok := errors.AsType[*url.Error](err); ok {
		err = inner.Err
	}
	if untrusted, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("connect to %s: certificate not trusted: %w\n  Set SSL_CERT_FILE to the certificate of its authority, or use the host name in the certificate", c.URL, untrusted.Err)
	}
	advice := cmp.Or(c.IfDown, "Is the node running? To use another node, set --node or ERWIK_NODE")
	return fmt.Errorf("connect to %s: %w\n  %s", c.URL, err, advice)
}

// Status returns the HTTP status of an error, or 0 if it is no response of a node.
func Status(err error) int {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p.Status
	}
	return 0
}
