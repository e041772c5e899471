package mesh

import "time"

// The bounds of Linux for the retransmission timeout, and the largest segment.
const (
	minTimeout = 200 * time.Millisecond
	maxTimeout = 2 * time.Minute
	maxSegment = 1500
)

// tcpSender is one direction of a connection across a line. It repeats the oldest segment whose acknowledgement is
// late, although that only waits in the queue (RFC 6298). So a line that slows down gets more load than before.
type tcpSender struct {
	smoothed, variation time.Duration // of the round trip
	acked               Time          // when all that was sent will be acknowledged
}

// repeatLate plans the repetitions of a segment that has just left. They end when open reports false.
func (w *world) repeatLate(s *tcpSender, p *wirePair, from *simNode, bytes int, arrival Time, open func() bool) {
	acked := max(arrival, p.line.send(w.now, p.other(from), tcpAck)).Add(p.latency)
	timeout := min(s.smoothed+max(4*s.variation, minTimeout), maxTimeout)
	for at := max(w.now, s.acked).Add(timeout); at < acked; at = at.Add(timeout) {
		w.at(at, func() {
			if open() {
				p.line.repeated++
				p.line.send(w.now, from, min(bytes, maxSegment))
				p.line.send(w.now, p.other(from), tcpAck)
			}
		})
		timeout = min(2*timeout, maxTimeout)
	}
	took := acked.Sub(w.now)
	s.variation += ((s.smoothed - took).Abs() - s.variation) / 4
	s.smoothed += (took - s.smoothed) / 8
	s.acked = max(s.acked, acked)
}

// newConnection returns both directions of a connection whose handshake has measured a round trip.
func newConnection(roundTrip time.Duration) [2]tcpSender {
	s := tcpSender{smoothed: roundTrip, variation: roundTrip / 2}
	return [2]tcpSender{s, s}
}
