// Package rpc is the way to ask another node: one stream, one line of JSON with the request, and one with the response.
//
// An error always means that there was no answer. A protocol that can say no has a field for that in its response.
//
// Protocols with other content, or more lines, take only their stream from here: see [Open] and [Bind].
package rpc

import (
	"cmp"
	"context"
	"net"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
)

// Limits bound one side of an exchange.
type Limits struct {
	// Time is that of the whole exchange. For the node that asks, it includes opening the stream.
	Time time.Duration
	// MaxLine bounds the line that this side reads, in bytes. Zero means [jsonline.MaxLine].
	MaxLine int
}

func (l Limits) lines(conn net.Conn) *jsonline.Conn {
	return jsonline.NewLimited(conn, cmp.Or(l.MaxLine, jsonline.MaxLine))
}

// NoRequest is the request of a protocol in which the stream itself is the question. It takes no line.
type NoRequest struct{}

func takesLine[Request any]() bool {
	_, isAbsent := any(new(Request)).(*NoRequest)
	return !isAbsent
}

// Call sends a request to a node over a new stream, and returns its response.
func Call[Response, Request any](ctx context.Context, mesh Mesh, node Node, stream string, request Request, limits Limits) (response Response, err error) {
	ctx, cancel := context.WithTimeout(ctx, limits.Time)
	defer cancel() // closes the stream in the background, since that may have to wait for the line
	conn, err := Open(ctx, mesh, node, stream)
	if err != nil {
		return response, err
	}
	conn.SetDeadline(time.Now().Add(limits.Time)) // if it fails, the response may be there all the same
	lines := limits.lines(conn)
	if takesLine[Request]() {
		if err := jsonline.Send(lines, request); err != nil {
			return response, err
		}
	}
	return jsonline.Receive[Response](lines)
}

// Handle answers the [Call] of another node, and closes its stream. The context of answer ends with ctx, or when the
// time is over. If answer fails, nothing is sent.
//
// The other node notices every failure, so the caller needs the error only for its log.
func Handle[Request, Response any](ctx context.Context, conn net.Conn, limits Limits, answer func(context.Context, Request) (Response, error)) (err error) {
	ctx, cancel := context.WithTimeout(ctx, limits.Time)
	defer cancel()
	conn = Bind(ctx, conn)
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(limits.Time)); err != nil {
		return err
	}
	lines := limits.lines(conn)
	var request Request
	if takesLine[Request]() {
		if request, err = jsonline.Receive[Request](lines); err != nil {
			return err
		}
	}
	response, err := answer(ctx, request)
	if err != nil {
		return err
	}
	return jsonline.Send(lines, response)
}

// AskAll runs ask for all nodes at once, and returns the results in their order.
func AskAll[Asked, Result any](nodes []Asked, ask func(Asked) Result) []Result {
	results := make([]Result, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() { results[i] = ask(node) })
	}
	asking.Wait()
	return results
}
