// Package gather sends an HTTP/1 response in one system call. net/http alone takes two for a response beyond its
// buffer of 4 KiB, and the client then wakes twice.
package gather

import (
	"bytes"
	"context"
	"net"
	"sync"
	"sync/atomic"
)

const (
	minBody = 4 << 10  // a smaller one takes one call anyway
	maxBody = 64 << 10 // a larger one is not worth the copy
)

var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// Writer is a part of a connection. Its zero value passes all writes on.
type Writer struct {
	expected atomic.Int64 // so many bytes are certain to be written
	mu       sync.Mutex   // guards held
	held     *bytes.Buffer
}

// Write passes b to write, after what was held back. It holds b back only if more bytes are certain to follow.
func (w *Writer) Write(b []byte, write func([]byte) (int, error)) (int, error) {
	held, isHeld := w.add(b)
	if isHeld {
		return len(b), nil
	}
	if held == nil {
		return write(b)
	}
	defer buffers.Put(held)
	before := held.Len() - len(b)
	n, err := write(held.Bytes())
	return max(0, n-before), err
}

// add holds b back, or returns it behind what was held, or returns nil.
func (w *Writer) add(b []byte) (all *bytes.Buffer, isHeld bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	expected := w.expected.Swap(0)
	if w.held != nil {
		all, w.held = w.held, nil
		all.Write(b)
		return all, false
	}
	if int64(len(b)) >= expected {
		return nil, false
	}
	w.held = buffers.Get().(*bytes.Buffer)
	w.held.Reset()
	w.held.Write(b)
	return nil, true
}

// Conn is a connection that writes through a [Writer].
type Conn interface{ Gatherer() *Writer }

type contextKey struct{}

// ConnContext is for the field of that name in an HTTP server. It finds a [Conn] also below other connections.
func ConnContext(ctx context.Context, conn net.Conn) context.Context {
	for {
		switch c := conn.(type) {
		case Conn:
			return context.WithValue(ctx, contextKey{}, c.Gatherer())
		case interface{ NetConn() net.Conn }:
			conn = c.NetConn()
		default:
			return ctx
		}
	}
}

// Body passes a body to write, the method of an HTTP/1 response with this context. The response must be one that
// sends its body, so none to HEAD.
func Body(ctx context.Context, body []byte, write func([]byte) (int, error)) (int, error) {
	if len(body) <= minBody || len(body) > maxBody {
		return write(body)
	}
	if w, found := ctx.Value(contextKey{}).(*Writer); found {
		w.expected.Store(int64(len(body)))
		defer w.expected.Store(0)
	}
	return write(body)
}
