package memnet

import (
	"net"
	"slices"
	"sync"
	"time"
)

// packetSize is the bytes that cross a line at once.
const packetSize = 1400

// Line is a path with a delay and a rate. Its queue has no limit, and nothing like TCP holds a writer back, so it
// shows how much a protocol itself puts in flight. It is safe for concurrent use.
type Line struct {
	mu        sync.Mutex
	roundTrip time.Duration
	rate      int
	free      [2]time.Time // when each direction has sent all
	carried   int
}

// NewLine returns a line that carries so many bytes a second each way.
func NewLine(roundTrip time.Duration, rate int) *Line { return &Line{roundTrip: roundTrip, rate: rate} }

// Set changes the line for all that is written from now on.
func (l *Line) Set(roundTrip time.Duration, rate int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.roundTrip, l.rate = roundTrip, rate
}

// Stall holds back all that is written within span, as a radio link or a busy router does.
func (l *Line) Stall(span time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for direction, free := range l.free {
		l.free[direction] = time.Now().Add(max(span, time.Until(free)))
	}
}

// Carry leads a connection of a [Network] across the line, in both directions.
func (l *Line) Carry(dialed net.Conn) {
	c := dialed.(*conn)
	for direction, s := range []*stream{c.out, c.in} {
		s.update(func() { s.cross = func(bytes int) time.Time { return l.cross(direction, bytes) } })
	}
}

// Queue returns how long a packet would wait now, in the busier direction.
func (l *Line) Queue() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(0, time.Until(l.free[0]), time.Until(l.free[1]))
}

// Carried returns the bytes that were written in both directions.
func (l *Line) Carried() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.carried
}

// Pipe returns the ends of a new connection across the line.
func (l *Line) Pipe() (near, far net.Conn) {
	up, down := newStream(), newStream()
	address := &net.TCPAddr{}
	near = &conn{local: address, remote: address, in: down, out: up}
	l.Carry(near)
	return near, &conn{local: address, remote: address, in: up, out: down}
}

// cross queues a packet, and returns when it arrives.
func (l *Line) cross(direction, bytes int) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	wait := max(0, time.Until(l.free[direction]))
	l.free[direction] = time.Now().Add(wait + time.Duration(bytes)*time.Second/time.Duration(l.rate))
	l.carried += bytes
	return l.free[direction].Add(l.roundTrip / 2)
}

// packet is on its way across a line.
type packet struct {
	data []byte
	due  time.Time
}

// send puts bytes on the stream's line. The caller holds mu.
func (s *stream) send(b []byte) {
	for data := range slices.Chunk(slices.Clone(b), packetSize) {
		s.crossing = append(s.crossing, packet{data, s.cross(len(data))})
	}
}

// land makes the packets readable that are due, and returns until when a reader may sleep. The caller holds mu.
func (s *stream) land() (until time.Time) {
	for len(s.crossing) > 0 && expired(s.crossing[0].due) {
		s.unread.Write(s.crossing[0].data)
		s.crossing = s.crossing[1:]
	}
	if len(s.crossing) > 0 && (s.readDeadline.IsZero() || s.crossing[0].due.Before(s.readDeadline)) {
		return s.crossing[0].due
	}
	return s.readDeadline
}
