// Package pace spaces the bulk traffic that a node sends over slow paths, which may share one line. No queue builds
// up in the network, so pages never wait behind it for long. The package starts no goroutine.
package pace

import (
	"context"
	"io"
	"net"
	"time"
)

const (
	greetingSize = 512 // bytes that follow the handshake of a stream at once
	pacedChunk   = 256 // bytes; all that a page can find ahead of it on a slow link
	packetSize   = 80  // what TLS, TCP and IP add
	linkShare    = 3   // all streams together take a third of a slow link
	busyShare    = 10  // and a tenth while commits are not known to have crossed it
)

// Pacer is shared by all bulk streams of a node. It is safe for concurrent use.
type Pacer struct {
	replicating func() bool
	opening     chan struct{}
	turn        chan struct{}
	free        time.Time // guarded by turn
}

// New returns a pacer. replicating reports whether commits wait to cross a slow link.
func New(replicating func() bool) *Pacer {
	return &Pacer{replicating: replicating, opening: make(chan struct{}, 1), turn: make(chan struct{}, 1)}
}

// Open opens one stream over a slow path at a time, because a handshake takes the line for many seconds.
func (p *Pacer) Open(ctx context.Context, open func() (net.Conn, error)) (net.Conn, error) {
	select {
	case p.opening <- struct{}{}:
		defer func() { <-p.opening }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return open()
}

// wait returns when size bytes may be sent over a path.
func (p *Pacer) wait(ctx context.Context, cost time.Duration, size int) error {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case <-time.After(time.Until(p.free)):
	case <-ctx.Done():
		return ctx.Err()
	}
	share := linkShare
	if p.replicating() {
		share = busyShare
	}
	p.free = time.Now().Add(cost * time.Duration(share*(size+packetSize)) / 1024)
	return nil
}

// Path returns the time in which a path carries 1 KiB at present, and whether it is slow.
type Path func() (cost time.Duration, slow bool)

// Writer paces the writes to a stream while its path is slow. They fail when ctx ends during a pause.
func (p *Pacer) Writer(ctx context.Context, stream io.Writer, path Path) io.Writer {
	return &writer{pacer: p, ctx: ctx, stream: stream, path: path}
}

type writer struct {
	pacer  *Pacer
	ctx    context.Context
	stream io.Writer
	path   Path
	sent   int64
}

func (w *writer) Write(data []byte) (written int, err error) {
	for written < len(data) && err == nil {
		size := len(data) - written
		cost, slow := w.path()
		if slow && w.sent+int64(size) > greetingSize {
			size = min(size, pacedChunk)
			if err := w.pacer.wait(w.ctx, cost, size); err != nil {
				return written, err
			}
		}
		size, err = w.stream.Write(data[written:][:size])
		written += size
		w.sent += int64(size)
	}
	return written, err
}
