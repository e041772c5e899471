package link

import (
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Link is the connection to one neighbor.
type Link struct {
	hub      *Hub
	peer     format.NodeID
	conn     *watchedConn
	accepted bool
	born     time.Time
	took     time.Duration // duration of the dial
	publish  func(frame []byte) error
	stop     func() // closes the NATS connection
	queue    chan []byte
	failed   chan struct{} // closed by the first call of fail
	done     chan struct{} // closed after Down

	publishSignal func(message []byte) error
	signals       chan []byte

	mu     sync.Mutex // orders the calls of the handler
	isUp   bool
	isDown bool

	once   sync.Once
	reason error
}

func newLink(h *Hub, peer format.NodeID, conn net.Conn, accepted bool) *Link {
	l := &Link{
		hub: h, peer: peer, accepted: accepted, born: time.Now(), signals: make(chan []byte, queueLength),
		queue: make(chan []byte, queueLength), failed: make(chan struct{}), done: make(chan struct{}),
	}
	l.conn = &watchedConn{Conn: conn, failed: l.fail, begun: l.born}
	return l
}

// dialer returns the node that opened the connection.
func (l *Link) dialer() format.NodeID {
	if l.accepted {
		return l.peer
	}
	return l.hub.self
}

// working reports whether the link has not failed. It is false before the handler's Down is called.
func (l *Link) working() bool {
	select {
	case <-l.failed:
		return false
	default:
		return true
	}
}

// up calls the handler once.
func (l *Link) up(rtt time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isUp && !l.isDown {
		l.isUp = true
		l.hub.handler.Up(l.peer, rtt, l.conn.RemoteAddr().String())
	}
}

func (l *Link) frame(frame []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isUp && !l.isDown {
		l.hub.handler.Frame(l.peer, frame)
	}
}

// send queues a frame, because nats.go can block for a minute on a slow link.
func (l *Link) send(frame []byte) {
	select {
	case l.queue <- frame:
	default:
		l.fail(errors.New("link: connection is stalled"))
	}
}

// run sends queued frames until the link fails, then closes it.
func (l *Link) run() {
	for {
		select {
		case frame := <-l.queue:
			if err := l.publish(frame); err != nil {
				l.fail(err)
			}
			continue
		case message := <-l.signals:
			if err := l.publishSignal(message); err != nil {
				l.fail(err)
			}
			continue
		case <-l.failed:
		}
		break
	}
	l.conn.abort()
	l.mu.Lock()
	wasUp := l.isUp && !l.isDown
	l.isDown = true
	l.mu.Unlock()
	if wasUp {
		l.hub.handler.Down(l.peer, l.reason)
	}
	close(l.done)
	l.stop()
	l.hub.remove(l)
}

// fail closes the link. Only the first reason is kept.
func (l *Link) fail(reason error) {
	l.once.Do(func() {
		l.reason = reason
		l.conn.abort()
		close(l.failed)
	})
}

// watchedConn closes its link at the first failed write, because nats.go does not
// report it.
type watchedConn struct {
	net.Conn
	failed    func(error)
	firstByte atomic.Int64 // time of the first byte, in nanoseconds since begun
	begun     time.Time
}

// Read implements net.Conn.
func (c *watchedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n > 0 && c.firstByte.Load() == 0 {
		c.firstByte.Store(max(1, int64(time.Since(c.begun))))
	}
	return n, err
}

func (c *watchedConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	if err != nil {
		c.failed(err)
	}
	return n, err
}

// abort closes the connection and discards unsent data, which would delay the next
// connection on a slow link.
func (c *watchedConn) abort() {
	inner := c.Conn
	for {
		if w, ok := inner.(interface{ NetConn() net.Conn }); ok {
			inner = w.NetConn()
			continue
		}
		break
	}
	if t, ok := inner.(*net.TCPConn); ok {
		t.SetLinger(0)
	}
	inner.Close()
}
