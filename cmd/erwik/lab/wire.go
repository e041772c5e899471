package lab

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

// wire simulates the network between two nodes. All their connections share its speed.
// Each direction has its own. Each packet counts 52 additional bytes.
type wire struct {
	line *line // if not nil, its queue counts instead of idle
	side int   // the end of the wire that is on the first side of line

	roundTrip time.Duration // added to that of the machine

	mu    sync.Mutex
	rate  int64 // bytes per second; 0 means unlimited
	cut   bool
	idle  [2]time.Time // when the bytes sent by the first and by the second node will have passed
	conns map[*wireConn]bool
}

const (
	wirePacket   = 1400
	wireOverhead = 52
	wireBuffer   = 4 << 10 // size of the kernel's buffers; larger ones would hide the low speed
	// smallBuffersRate is the most that TCP carries through such buffers for certain, in bytes per second.
	smallBuffersRate = 16_000
	// wireLead is how far a sender may run ahead of a fast wire. Otherwise each late timer would leave the wire idle.
	wireLead = 5 * time.Millisecond
)

var errCut = errors.New("link is cut")

func newWire() *wire { return &wire{conns: make(map[*wireConn]bool)} }

// dial connects a node to address through the wire. The node is the first or the second
// of the wire: 0 or 1.
func (w *wire) dial(ctx context.Context, node int, address string) (net.Conn, error) {
	w.mu.Lock()
	cut := w.cut
	w.mu.Unlock()
	if cut {
		return nil, errCut
	}
	if w.roundTrip > 0 && !task.Sleep(ctx, w.roundTrip) { // the handshake of TCP
		return nil, ctx.Err()
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	if tcp, ok := conn.(*net.TCPConn); ok && w.speed() > 0 && w.speed() <= smallBuffersRate {
		err = errors.Join(tcp.SetReadBuffer(wireBuffer), tcp.SetWriteBuffer(wireBuffer))
	}
	c := w.wrap(conn, node)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cut {
		err = errCut
	}
	if err != nil {
		return nil, errors.Join(err, c.Conn.Close())
	}
	w.conns[c] = true
	return c, nil
}

// wrap gives the wire's speed and delay to a connection that a node has dialed.
func (w *wire) wrap(conn net.Conn, node int) *wireConn {
	if w.roundTrip > 0 {
		conn = withDelay(conn, w.roundTrip, w.speed())
	}
	return &wireConn{Conn: conn, wire: w, node: node, closed: make(chan struct{})}
}

// isFast reports whether the packets of a throttled wire are too brief for a timer each.
func (w *wire) isFast() bool { return float64(w.speed())*wireLead.Seconds() > wirePacket }

func (w *wire) speed() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rate
}

// setCut cuts or mends the wire. A cut closes all connections.
func (w *wire) setCut(cut bool) {
	w.mu.Lock()
	w.cut = cut
	all := slices.Collect(maps.Keys(w.conns))
	w.mu.Unlock()
	if cut {
		for _, c := range all {
			c.Close()
		}
	}
}

// reserve reserves the wire for n bytes that a node sends, and returns how long they take
// to pass.
func (w *wire) reserve(node, n int) time.Duration {
	if w.line != nil {
		return w.line.queue.reserve(node^w.side, n)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.rate == 0 {
		return 0
	}
	now := time.Now()
	if w.idle[node].Before(now) {
		w.idle[node] = now
	}
	w.idle[node] = w.idle[node].Add(time.Duration(n+wireOverhead) * time.Second / time.Duration(w.rate))
	return w.idle[node].Sub(now)
}

// idleFor reports whether a throttled wire has carried nothing for a while. Other wires, and those of a line, keep no
// account of that, and always count as idle.
func (w *wire) idleFor(d time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.idle[0]) >= d && time.Since(w.idle[1]) >= d
}

// wireConn is a connection through a wire.
type wireConn struct {
	net.Conn
	wire   *wire
	node   int // the node that has dialed
	once   sync.Once
	closed chan struct{}

	mu       sync.Mutex
	deadline [2]time.Time
}

// Directions of a connection, as seen by the node that has dialed.
const (
	outward = 0
	inward  = 1
)

// hold waits until n bytes have passed.
func (c *wireConn) hold(direction, n int) error {
	wait := c.wire.reserve(c.node^direction, n)
	if c.wire.isFast() {
		wait -= wireLead
	}
	if wait <= 0 {
		return nil
	}
	c.mu.Lock()
	deadline := c.deadline[direction]
	c.mu.Unlock()
	late := false
	if left := time.Until(deadline); !deadline.IsZero() && left < wait {
		wait, late = left, true
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		if late {
			return os.ErrDeadlineExceeded
		}
		return nil
	case <-c.closed:
		return net.ErrClosed
	}
}

func (c *wireConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b[:min(len(b), wirePacket)])
	if n > 0 {
		err = errors.Join(err, c.hold(inward, n))
	}
	return n, err
}

func (c *wireConn) Write(b []byte) (n int, err error) {
	for len(b) > 0 {
		part := b[:min(len(b), wirePacket)]
		if err := c.hold(outward, len(part)); err != nil {
			return n, err
		}
		k, err := c.Conn.Write(part)
		n += k
		if err != nil {
			return n, err
		}
		b = b[k:]
	}
	return n, nil
}

func (c *wireConn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

func (c *wireConn) SetReadDeadline(t time.Time) error {
	c.setDeadline(inward, t)
	return c.Conn.SetReadDeadline(t)
}

func (c *wireConn) SetWriteDeadline(t time.Time) error {
	c.setDeadline(outward, t)
	return c.Conn.SetWriteDeadline(t)
}

func (c *wireConn) setDeadline(direction int, t time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline[direction] = t
}

func (c *wireConn) Close() error {
	c.once.Do(func() {
		close(c.closed)
		c.wire.mu.Lock()
		delete(c.wire.conns, c)
		c.wire.mu.Unlock()
	})
	return c.Conn.Close()
}

// parseThrottle parses a value such as e1-e3=2kbps.
func parseThrottle(text string) (link string, rate int64, err error) {
	link, speed, found := strings.Cut(text, "=")
	if !found {
		return "", 0, OptionError{fmt.Errorf("--throttle %q: write it like e1-e3=2kbps", text)}
	}
	rate, err = parseRate(speed)
	return link, rate, err
}

// parseRate parses bits per second, and returns bytes per second.
func parseRate(text string) (int64, error) {
	number := strings.ToLower(text)
	scale := 1.0
	for _, unit := range []struct {
		name  string
		scale float64
	}{{"kbps", 1e3}, {"mbps", 1e6}, {"gbps", 1e9}, {"bps", 1}} {
		if cut, found := strings.CutSuffix(number, unit.name); found {
			number, scale = cut, unit.scale
			break
		}
	}
	bits, err := strconv.ParseFloat(number, 64)
	if bits *= scale; err != nil || !(bits >= 400 && bits <= 1e12) { // also refuses nan
		return 0, OptionError{fmt.Errorf("speed %q: write it like 2kbps or 10mbps, from 400 bps on", text)}
	}
	return int64(bits / 8), nil
}
