package memnet

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// window is the number of unread bytes at which further writes block.
const window = 1 << 20

// conn is one end of a connection.
type conn struct {
	local, remote net.Addr
	in, out       *stream
}

// Read implements net.Conn.
func (c *conn) Read(b []byte) (int, error) {
	n, err := c.in.read(b)
	if err != nil && err != io.EOF {
		return 0, opError("read", c.remote, err)
	}
	return n, err
}

// Write takes all bytes or none, so concurrent writes do not mix.
func (c *conn) Write(b []byte) (int, error) {
	if err := c.out.write(b); err != nil {
		return 0, opError("write", c.remote, err)
	}
	return len(b), nil
}

// CloseWrite lets the other end read EOF after the bytes that were written.
func (c *conn) CloseWrite() error {
	c.out.update(func() { c.out.writerClosed = true })
	return nil
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.in.update(func() { c.in.readerClosed = true })
	return c.CloseWrite()
}

// LocalAddr implements net.Conn.
func (c *conn) LocalAddr() net.Addr { return c.local }

// RemoteAddr implements net.Conn.
func (c *conn) RemoteAddr() net.Addr { return c.remote }

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error {
	c.SetReadDeadline(t)
	return c.SetWriteDeadline(t)
}

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.update(func() { c.in.readDeadline = t })
	return nil
}

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.out.update(func() { c.out.writeDeadline = t })
	return nil
}

// stream is one direction of a connection.
type stream struct {
	mu      sync.Mutex
	changed *sync.Cond

	unread                      bytes.Buffer
	readDeadline, writeDeadline time.Time
	readerClosed, writerClosed  bool
	reset                       bool // the writer has learned that the reader is closed

	cross    func(bytes int) time.Time // returns when a packet arrives; nil without a Line
	crossing []packet
}

func newStream() *stream {
	s := &stream{}
	s.changed = sync.NewCond(&s.mu)
	return s
}

func (s *stream) read(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		until := s.land()
		switch {
		case s.readerClosed:
			return 0, net.ErrClosed
		case expired(s.readDeadline):
			return 0, os.ErrDeadlineExceeded
		case s.unread.Len() > 0 || len(b) == 0:
			s.changed.Broadcast()
			return s.unread.Read(b)
		case s.writerClosed && len(s.crossing) == 0:
			return 0, io.EOF
		}
		s.wait(until)
	}
}

func (s *stream) write(b []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.writerClosed:
			return net.ErrClosed
		case expired(s.writeDeadline):
			return os.ErrDeadlineExceeded
		case s.reset:
			return syscall.EPIPE
		case s.readerClosed: // as with TCP, the first write is lost without an error
			s.reset = true
			return nil
		case s.cross != nil:
			s.send(b)
			s.changed.Broadcast()
			return nil
		case s.unread.Len() < window:
			s.unread.Write(b)
			s.changed.Broadcast()
			return nil
		}
		s.wait(s.writeDeadline)
	}
}

// update makes a change, and wakes all that wait.
func (s *stream) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	s.changed.Broadcast()
}

// wait blocks until the next change or the deadline. The caller holds mu.
func (s *stream) wait(deadline time.Time) {
	if !deadline.IsZero() {
		timer := time.AfterFunc(time.Until(deadline), func() { s.update(func() {}) })
		defer timer.Stop()
	}
	s.changed.Wait()
}

func expired(deadline time.Time) bool {
	return !deadline.IsZero() && !time.Now().Before(deadline)
}
