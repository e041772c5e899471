package lab

import (
	"bytes"
	"errors"
	"io"
	"net"
	"sync"
	"time"
)

const (
	// maxInFlight bounds the memory of one direction of a connection. It carries 100 Mbit/s at [maxDelay].
	maxInFlight = 16 << 20
	// lingerTime is how long the last bytes of a closed connection wait for a reader.
	lingerTime = 5 * time.Second
)

// delayedConn is a connection whose bytes, and whose end, arrive late in both directions.
type delayedConn struct {
	net.Conn          // only the two flights read and write it
	in, out  net.Conn // pipes from and to the flights, which keep the deadlines
}

// withDelay adds a round trip to a connection. rate is that of its wire, or 0.
func withDelay(conn net.Conn, roundTrip time.Duration, rate int64) net.Conn {
	in, arrived := net.Pipe()
	out, sent := net.Pipe()
	var flights sync.WaitGroup
	flights.Go(func() {
		newFlight(roundTrip/2, rate).carry(conn, arrived)
		arrived.Close()
	})
	go func() {
		newFlight(roundTrip/2, rate).carry(sent, conn)
		sent.Close()
		flights.Wait()
		conn.Close()
	}()
	return &delayedConn{conn, in, out}
}

func (c *delayedConn) Read(b []byte) (int, error)  { return c.in.Read(b) }
func (c *delayedConn) Write(b []byte) (int, error) { return c.out.Write(b) }

func (c *delayedConn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

func (c *delayedConn) SetReadDeadline(t time.Time) error {
	c.in.SetReadDeadline(t) // unlike a socket, a pipe refuses this once its far end is closed
	return nil
}

func (c *delayedConn) SetWriteDeadline(t time.Time) error {
	c.out.SetWriteDeadline(t) // the same
	return nil
}

// Close returns at once. What was written still arrives.
func (c *delayedConn) Close() error {
	// The deadlines end the flights. They fail only if those have ended already.
	c.Conn.SetReadDeadline(time.Now())
	c.Conn.SetWriteDeadline(time.Now().Add(lingerTime))
	return errors.Join(c.in.Close(), c.out.Close())
}

// flight holds the bytes that are under way in one direction.
type flight struct {
	delay time.Duration
	room  int

	mu      sync.Mutex
	changed sync.Cond
	packets []packet
	size    int
	ended   bool
}

// packet without data is the end of the stream.
type packet struct {
	data []byte
	due  time.Time
}

// size counts a header, so that tiny packets are bounded too.
func (p packet) size() int { return len(p.data) + wireOverhead }

func newFlight(delay time.Duration, rate int64) *flight {
	f := &flight{delay: delay, room: maxInFlight}
	f.changed.L = &f.mu
	if rate > 0 { // more room than the wire can fill would hide its low speed
		filled := float64(rate) * (delay + wireLead).Seconds()
		f.room = int(min(2*filled+wireBuffer, maxInFlight))
	}
	return f
}

// carry copies until either side ends. The caller must then close from.
func (f *flight) carry(from io.Reader, to io.Writer) {
	go f.fill(from)
	defer f.end()
	for {
		p := f.take()
		<-time.After(time.Until(p.due))
		if len(p.data) == 0 {
			return
		}
		if _, err := to.Write(p.data); err != nil {
			return
		}
	}
}

func (f *flight) fill(from io.Reader) {
	// Whole packets, because the wire counts a header for each. Few, so that the room stays evenly filled.
	packets := min(1+f.room/(8*wirePacket), 24)
	buffer := make([]byte, packets*wirePacket)
	for f.awaitRoom() {
		n, err := from.Read(buffer)
		if n > 0 {
			f.put(bytes.Clone(buffer[:n]))
		}
		if err != nil {
			f.put(nil)
			return
		}
	}
}

// awaitRoom returns false if nobody takes packets any more.
func (f *flight) awaitRoom() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for f.size >= f.room && !f.ended {
		f.changed.Wait()
	}
	return !f.ended
}

func (f *flight) put(data []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	p := packet{data, time.Now().Add(f.delay)}
	f.packets = append(f.packets, p)
	f.size += p.size()
	f.changed.Broadcast()
}

func (f *flight) take() packet {
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(f.packets) == 0 {
		f.changed.Wait()
	}
	p := f.packets[0]
	f.packets[0] = packet{} // frees its data
	f.packets = f.packets[1:]
	f.size -= p.size()
	f.changed.Broadcast()
	return p
}

func (f *flight) end() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ended = true
	f.changed.Broadcast()
}
