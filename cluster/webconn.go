package cluster

import (
	"errors"
	"net"
	"os"
	"sync"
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

	patience time.Duration // how long a write may make no progress; 0 means for ever
	deadline struct {
		sync.Mutex
		isGiven bool // the caller has set one for writes
	}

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
	c.patience = writeProgress
	limitUnsent(c.Conn, maxUnsent)
}

// SetWriteDeadline implements net.Conn.
func (c *webConn) SetWriteDeadline(t time.Time) error {
	c.deadline.Lock()
	defer c.deadline.Unlock()
	c.deadline.isGiven = !t.IsZero()
	return c.Conn.SetWriteDeadline(t)
}

// Gatherer implements gather.Conn.
func (c *webConn) Gatherer() *gather.Writer { return &c.gather }

// Write implements net.Conn. It fails if the client reads nothing for writeProgress.
func (c *webConn) Write(b []byte) (int, error) { return c.gather.Write(b, c.write) }

func (c *webConn) write(b []byte) (written int, err error) {
	if c.patience == 0 || !c.setNextLook() {
		return c.Conn.Write(b)
	}
	var acknowledged uint64
	for idleLooks := 0; idleLooks < progressLooks; {
		var n int
		n, err = c.Conn.Write(b[written:])
		written += n
		if !errors.Is(err, os.ErrDeadlineExceeded) || !c.setNextLook() {
			break
		}
		// On a thin line, the kernel sends for minutes before it takes more.
		before := acknowledged
		acknowledged = acknowledgedBytes(c.Conn)
		if n > 0 || acknowledged != before {
			idleLooks = 0
		} else {
			idleLooks++
		}
	}
	return written, err
}

// setNextLook sets the time at which a blocked write looks for progress. It returns false if the caller's deadline holds.
func (c *webConn) setNextLook() bool {
	c.deadline.Lock()
	defer c.deadline.Unlock()
	if c.deadline.isGiven {
		return false
	}
	_ = c.Conn.SetWriteDeadline(time.Now().Add(c.patience / progressLooks)) // if it is closed, the write fails
	return true
}
