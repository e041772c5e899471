package upstream

import (
	"errors"
	"io"
	"sync/atomic"
)

// body frees its connection: for another request if it was read to the end.
type body struct {
	from     io.Reader
	t        *Transport
	c        *conn
	detach   func() bool // from the request's context; false if that has closed the connection
	reusable bool
	finished atomic.Bool
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.from.Read(p)
	if err != nil {
		b.finish(err == io.EOF)
	}
	return n, err
}

func (b *body) Close() error {
	b.finish(false)
	return nil
}

func (b *body) finish(complete bool) {
	if b.finished.Swap(true) {
		return
	}
	if clean := b.detach() && complete && b.reusable && b.c.in.Buffered() == 0; !clean || !b.t.keep(b.c) {
		b.c.Close()
	}
}

// OnClose returns a response body that calls done after each Close. That of status 101 stays writable.
func OnClose(body io.ReadCloser, done func()) io.ReadCloser { return &watchedBody{body, done} }

type watchedBody struct {
	io.ReadCloser
	done func()
}

func (b *watchedBody) Close() error {
	defer b.done()
	return b.ReadCloser.Close()
}

func (b *watchedBody) Write(p []byte) (int, error) {
	if w, ok := b.ReadCloser.(io.Writer); ok {
		return w.Write(p)
	}
	return 0, errors.ErrUnsupported
}
