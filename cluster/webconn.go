package cluster

import (
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/gather"
)

// webConn is an HTTP connection, or one whose protocol is unknown. Close releases its
// place in the limits.
type webConn struct {
	net.Conn
	port *Port
	host string
	once sync.Once

	pace  bool        // writes need progress
	given atomic.Bool // the caller has set a write deadline
	until time.Time   // deadline of writes; only for the writer

	gather gather.Writer
}

// forget releases the place, because the connection belongs to the mesh.
func (c *webConn) forget() { c.once.Do(func() { c.port.leave(c.host) }) }

// Close implements net.Conn.
func (c *webConn) Close() error {
	c.forget()
	return c.Conn.Close()
}

// NetConn returns the inner connection, for its socket options.
func (c *webConn) NetConn() net.Conn { return c.Conn }

// paced starts the check of write progress.
func (c *webConn) paced() {
	c.pace = true
	if t, ok := c.Conn.(*net.TCPConn); ok {
		// A small buffer, because the kernel would otherwise hide a stalled reader
		// for hours.
		_ = t.SetWriteBuffer(sendBuffer)
	}
}

// SetWriteDeadline implements net.Conn.
func (c *webConn) SetWriteDeadline(t time.Time) error {
	c.given.Store(!t.IsZero())
	return c.Conn.SetWriteDeadline(t)
}

// Gatherer implements gather.Conn.
func (c *webConn) Gatherer() *gather.Writer { return &c.gather }

// Write implements net.Conn. It fails if the client reads nothing for writeProgress, or
// for half of that time or more.
func (c *webConn) Write(b []byte) (int, error) { return c.gather.Write(b, c.write) }

func (c *webConn) write(b []byte) (int, error) {
	if !c.pace || c.given.Load() {
		return c.Conn.Write(b)
	}
	written := 0
	for {
		if now := time.Now(); c.until.Sub(now) < writeProgress/2 {
			c.until = now.Add(writeProgress)
			_ = c.Conn.SetWriteDeadline(c.until)
		}
		n, err := c.Conn.Write(b)
		written += n
		if err == nil || n == 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			return written, err
		}
		b = b[n:]
	}
}
