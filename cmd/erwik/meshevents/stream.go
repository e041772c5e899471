// Package meshevents reads the events of a node, and puts them into words, with the names of nodes in place of their IDs.
package meshevents

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/apiclient"
)

// maxLine bounds one event, in bytes.
const maxLine = 1 << 20

// Stream delivers the events of one node, from the moment at which it was opened.
type Stream struct {
	// Dropped, unless it is nil, gets the node's remark that this reader has lost events.
	Dropped func(remark string)

	body  io.Closer
	lines *bufio.Scanner
}

// Open subscribes to the events of a node, until ctx ends or the stream is closed. An empty format means JSON.
func Open(ctx context.Context, node *apiclient.Client, format string) (*Stream, error) {
	query := url.Values{}
	if format != "" {
		query.Set("format", format)
	}
	response, err := node.Open(ctx, apiclient.Request{Path: "/-/api/v1/events", Query: query})
	if err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, maxLine)
	return &Stream{body: response.Body, lines: lines}, nil
}

// Next waits for an event, and returns it as the node has encoded it.
func (s *Stream) Next() (string, error) {
	for s.lines.Scan() {
		if data, found := strings.CutPrefix(s.lines.Text(), "data: "); found {
			return data, nil
		}
		remark, found := strings.CutPrefix(s.lines.Text(), ": ")
		if found && strings.Contains(remark, "dropped") && s.Dropped != nil {
			s.Dropped(remark)
		}
	}
	if err := s.lines.Err(); err != nil {
		return "", err
	}
	return "", errors.New("stream ended")
}

// Close ends the subscription.
func (s *Stream) Close() error { return s.body.Close() }
