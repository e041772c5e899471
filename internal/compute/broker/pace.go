package broker

import (
	"context"
	"net"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

const (
	greetingSize = 512 // bytes that follow the handshake of a stream at once
	pacedChunk   = 256 // bytes; all that a page can find ahead of it on a slow link
	packetSize   = 80  // what TLS, TCP and IP add
	linkShare    = 3   // the broker takes a third of a slow link
	busyShare    = 10  // and a tenth while commits are not known to have crossed it
)

// pacer spaces all writes to slow paths, which may share one link. No queue builds up in the network, so pages
// never wait behind messages.
type pacer struct {
	replicating func() bool
	turn        chan struct{}
	free        time.Time // guarded by turn
}

func newPacer(replicating func() bool) *pacer {
	return &pacer{replicating: replicating, turn: make(chan struct{}, 1)}
}

// wait returns when size bytes may be sent over a path.
func (p *pacer) wait(ctx context.Context, cost time.Duration, size int) error {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	task.Sleep(ctx, time.Until(p.free))
	share := linkShare
	if p.replicating() {
		share = busyShare
	}
	p.free = time.Now().Add(cost * time.Duration(share*(size+packetSize)) / 1024)
	return ctx.Err()
}

// pacedConn is a stream that ends with its peer, and is paced while the path is slow.
type pacedConn struct {
	net.Conn
	pacer  *pacer
	peer   *peer
	ctx    context.Context
	cancel context.CancelFunc
	sent   int64
}

func (p *pacer) wrap(to *peer, conn net.Conn) net.Conn {
	ctx, cancel := context.WithCancel(to.ctx)
	context.AfterFunc(ctx, func() { conn.Close() })
	return &pacedConn{conn, p, to, ctx, cancel, 0}
}

func (c *pacedConn) Write(data []byte) (written int, err error) {
	for written < len(data) && err == nil {
		size := len(data) - written
		if path := c.peer.path.Load(); path.Slow && c.sent+int64(size) > greetingSize {
			size = min(size, pacedChunk)
			if err := c.pacer.wait(c.ctx, path.Cost, size); err != nil {
				return written, err
			}
		}
		size, err = c.Conn.Write(data[written:][:size])
		written, c.sent = written+size, c.sent+int64(size)
	}
	return written, err
}

// Close does not wait for TLS to say goodbye over a dead link.
func (c *pacedConn) Close() error {
	c.cancel()
	return nil
}
