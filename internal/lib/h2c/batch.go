package h2c

import (
	"bytes"
	"crypto/tls"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxBatch is how many bytes may wait before a Write does.
	maxBatch = 32 << 10
	// closeTime is how long Close waits for them to be sent.
	closeTime = 250 * time.Millisecond
)

// batchedConn sends the frames of many streams in one system call. net/http takes three for each message of a unary
// call. Its goroutine runs only while bytes wait, and ends with the connection.
type batchedConn struct {
	net.Conn

	mu      sync.Mutex
	changed sync.Cond
	waiting []byte
	spare   []byte
	sending bool
	err     error
}

func newBatchedConn(conn net.Conn) *batchedConn {
	c := &batchedConn{Conn: conn}
	c.changed.L = &c.mu
	return c
}

func (c *batchedConn) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(c.waiting) >= maxBatch && c.err == nil {
		c.changed.Wait()
	}
	if c.err != nil {
		return 0, c.err
	}
	c.waiting = append(c.waiting, p...)
	if !c.sending {
		c.sending = true
		go c.send()
	}
	return len(p), nil
}

func (c *batchedConn) send() {
	var batch []byte
	var err error
	for {
		runtime.Gosched() // the streams that are ready add their frames
		if batch = c.next(batch, err); batch == nil {
			return
		}
		if _, err = c.Conn.Write(batch); err != nil {
			c.Conn.Close() // the reader tells the streams
		}
	}
}

// next takes back a batch with the result of its write. It returns nil if the sender is done.
func (c *batchedConn) next(sent []byte, err error) (batch []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer c.changed.Broadcast()
	if sent != nil {
		c.spare, c.err = sent[:0], err
	}
	if err != nil || len(c.waiting) == 0 {
		c.sending = false
		return nil
	}
	batch, c.waiting, c.spare = c.waiting, c.spare, nil
	return batch
}

func (c *batchedConn) Close() error {
	defer time.AfterFunc(closeTime, func() { c.Conn.Close() }).Stop()
	c.mu.Lock()
	defer c.mu.Unlock()
	for c.sending {
		c.changed.Wait()
	}
	c.err = net.ErrClosed
	return c.Conn.Close()
}

// Listener batches the writes to those clients that begin with HTTP/2, without TLS.
type Listener struct{ net.Listener }

// Accept implements [net.Listener].
func (l Listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if _, secure := conn.(*tls.Conn); secure || err != nil { // net/http must see that type
		return conn, err
	}
	return &acceptedConn{Conn: conn}, nil
}

// acceptedConn becomes a batchedConn once it has read the method of HTTP/2's preface.
type acceptedConn struct {
	net.Conn
	method  [4]byte
	known   int // bytes of it
	batched atomic.Pointer[batchedConn]
}

func (c *acceptedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.known < len(c.method) {
		c.known += copy(c.method[c.known:], p[:n])
		if bytes.HasPrefix([]byte(clientPreface), c.method[:]) {
			c.batched.Store(newBatchedConn(c.Conn))
		}
	}
	return n, err
}

func (c *acceptedConn) current() net.Conn {
	if batched := c.batched.Load(); batched != nil {
		return batched
	}
	return c.Conn
}

func (c *acceptedConn) Write(p []byte) (int, error) { return c.current().Write(p) }
func (c *acceptedConn) Close() error                { return c.current().Close() }

// NetConn returns the inner connection.
func (c *acceptedConn) NetConn() net.Conn { return c.Conn }
