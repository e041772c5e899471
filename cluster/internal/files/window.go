package files

import (
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/budget"
)

// The sizes of a window and its pieces, in bytes.
const (
	minPiece      = 256 // and the first window on a thin line
	maxThinWindow = 64 << 10

	minWindow      = 4 << 10
	firstWindow    = 8 << 10
	maxFirstWindow = 64 << 10 // whatever an earlier transfer has measured
	maxWindow      = budget.FilePieces

	// A link that holds longPipe gets a window of several round trips. Of so many packets one is often lost, and all
	// behind it wait until TCP has repeated it. On a smaller link, such a window would make the queue drop notices.
	longPipe = 128 << 10

	// A window is divided into at most windowPieces, of at least splitPiece: a request costs 150 bytes.
	windowPieces = 16
	splitPiece   = 1 << 10
)

const (
	// queueTime is for how long pieces may wait in the line's queue, besides the time of one piece. A page
	// waits behind them, or is dropped if the queue is short.
	queueTime = 40 * time.Millisecond
	// thinTime is how long a window takes on a thin line. Shorter ones would mostly carry headers.
	thinTime = 1200 * time.Millisecond
	// maxRepairTime bounds what a window adds for lost packets beyond one round trip, because a deep queue may take all of it.
	maxRepairTime = 400 * time.Millisecond
	// lateTime allows for a packet that TCP repeats after a timeout.
	lateTime = 250 * time.Millisecond
	// swampTime is the least delay of a piece for which the rest of its window is given up.
	swampTime = 3 * time.Second
	// growthGain is the round trips that a window holds while its rate grows. It stays ahead of TCP, which doubles.
	growthGain = 3
	// A window that meets no queue grows by one part in probeShare with each round trip.
	probeShare = 8
	// For lossyTrips after a loss, that of a long pipe holds lossGain. If TCP ran dry, its next burst would lose more.
	lossGain   = 5
	lossyTrips = 16

	// The round trip is measured again at most every remeasureTime, and may exceed that of the link by maxExtraTrip.
	remeasureTime = 10 * time.Second
	maxExtraTrip  = 400 * time.Millisecond
)

// window decides how much may be requested from a neighbor: the bandwidth-delay product, and a short queue. It
// samples the rate as TCP's BBR does. It reads no clock.
type window struct {
	thin        bool
	size        int // bytes
	maxRequests int
	bytes       int // in flight
	requests    int
	// swamped says that the line has slowed down under a large window. A new connection is quicker than waiting.
	swamped bool

	linkTrip    time.Duration
	extraTrip   time.Duration // that other traffic or a busy neighbor adds
	remeasuring bool          // the window drains, and then one short piece shows the round trip
	remeasureAt time.Time
	lossyUntil  time.Time

	nextAt   time.Time // when the next request may leave
	last     delivery
	roundEnd int64    // a round ends with a piece that was requested after so many bytes had arrived
	rates    [6]int64 // the best of each round, the running one first
	bursts   [2]int64 // the best rate from one piece to the next, in this round and the last
	peak     int64    // the best rate since the round trip was measured
}

// delivery is the state of a window after a piece has arrived.
type delivery struct {
	bytes     int64 // of all pieces so far
	at        time.Time
	requested time.Time
}

// request is a piece in flight.
type request struct {
	length int
	lone   bool // it measures the round trip
	sent   time.Time
	before delivery
}

func newWindow(link routing.Source, maxRequests int) window {
	w := window{thin: link.Thin(), size: minPiece, maxRequests: maxRequests, linkTrip: link.RoundTrip}
	if !w.thin {
		w.size = min(max(bytesIn(link.In.Bytes, w.span(true)), firstWindow), maxFirstWindow)
	}
	return w
}

func bytesIn(rate int64, d time.Duration) int { return int(min(float64(rate)*d.Seconds(), maxWindow)) }

// span returns how long the bytes of a full window should take.
func (w *window) span(growing bool) time.Duration {
	trip := w.linkTrip + w.extraTrip
	steady := trip + trip/windowPieces + queueTime
	switch {
	case w.thin:
		return max(steady, thinTime)
	case w.isLong() && w.last.at.Before(w.lossyUntil): // so the queue is short, and the rest waits at the sender
		steady = lossGain*trip + queueTime
	case w.isLong():
		steady = trip + max(trip, min(3*trip, maxRepairTime)) + queueTime
	}
	if growing {
		return max(steady, growthGain*trip+queueTime)
	}
	return steady
}

func (w *window) isLong() bool { return bytesIn(w.rate(), w.linkTrip+w.extraTrip) >= longPipe }

// rate returns the best rate of the last rounds.
func (w *window) rate() int64 { return slices.Max(w.rates[:]) }

// pieceLength returns the most that one request should ask for.
func (w *window) pieceLength() int {
	if w.remeasuring {
		return minPiece
	}
	pieces := max(1, min(w.size/splitPiece, windowPieces, w.maxRequests))
	return min(w.size/pieces, pullconn.MaxPiece)
}

// isFull reports whether enough bytes are in flight to fill the line.
func (w *window) isFull() bool { return w.bytes+w.pieceLength() > w.size }

// hasRoom reports whether another piece may be requested.
func (w *window) hasRoom() bool {
	return w.requests == 0 || !w.remeasuring && !w.isFull() && w.requests < w.maxRequests
}

// reserve takes room for a piece, until release.
func (w *window) reserve(length int) request {
	if w.requests == 0 { // idle time is no part of a sample
		w.last = delivery{bytes: w.last.bytes}
	}
	w.bytes += length
	w.requests++
	return request{length: length, lone: w.remeasuring}
}

func (w *window) release(r request) {
	w.bytes -= r.length
	w.requests--
}

// pace returns how long a request must wait, so that a window is spread over a round trip. After a lost packet, all
// pieces arrive at once. If their successors left at once, too, they would overflow the queue again.
func (w *window) pace(now time.Time, r request) time.Duration {
	if w.thin || w.rate() == 0 || w.isGrowing() || w.isLong() {
		return 0
	}
	wait := max(w.nextAt.Sub(now), 0)
	w.nextAt = now.Add(wait + w.linkTrip*time.Duration(min(r.length, w.size))/time.Duration(w.size))
	return wait.Truncate(time.Millisecond) // timers are no finer
}

// sending notes that a request leaves, which may be long after reserve.
func (w *window) sending(now time.Time, r *request) {
	if w.last.at.IsZero() {
		w.last.at, w.last.requested = now, now
	}
	r.sent, r.before = now, w.last
}

// refused notes that the neighbor answers fewer requests at once than are in flight.
func (w *window) refused() { w.maxRequests = max(1, min(w.maxRequests, w.requests-1)) }

// arrived adapts the window to a piece that has come.
func (w *window) arrived(now time.Time, r request) {
	took := now.Sub(r.sent)
	gap := now.Sub(w.last.at)
	if w.isLong() && gap > w.linkTrip*3/4 && took > 2*w.linkTrip { // TCP has repeated a packet
		w.lossyUntil = now.Add(lossyTrips * w.linkTrip)
	}
	burst := bandwidth.Of(int64(r.length), gap).Bytes
	w.last = delivery{bytes: w.last.bytes + int64(r.length), at: now, requested: r.sent}
	if r.lone {
		w.extraTrip = min(max(took-w.linkTrip, 0), maxExtraTrip)
		w.remeasuring, w.remeasureAt, w.peak = false, now.Add(remeasureTime), 0
		return
	}
	w.swamped = w.bytes > 2*longPipe && took > max(swampTime, 3*w.span(true))
	w.sample(now, r)
	rate := w.rate()
	w.bursts[0] = max(w.bursts[0], burst)
	target := w.target()
	if !w.thin && took < w.span(false)-queueTime/2 {
		// No queue has formed, so the rate may be only that of the window itself, as after a pause of TCP.
		target = max(target, min(w.size+r.length/probeShare, target+target/4))
	}
	w.resize(target, r.length, took)

	// A longer round trip looks like a queue, and would shrink the window to nothing.
	w.peak = max(w.peak, rate)
	collapsing := took > w.span(false) && (rate < w.peak/4 || w.size == minWindow)
	if !w.thin && now.After(w.remeasureAt) && (collapsing || w.extraTrip > queueTime/2) {
		w.remeasuring = true
	}
}

// sample notes the rate at which pieces have arrived while one was in flight.
func (w *window) sample(now time.Time, r request) {
	// After a lost packet, many pieces arrive at once. They cannot have been quicker than their requests.
	elapsed := max(now.Sub(r.before.at), r.sent.Sub(r.before.requested))
	rate := bandwidth.Of(w.last.bytes-r.before.bytes, elapsed).Bytes
	if r.before.bytes >= w.roundEnd {
		w.roundEnd = w.last.bytes
		copy(w.rates[1:], w.rates[:])
		w.rates[0] = 0
		w.bursts = [2]int64{0, w.bursts[0]}
	}
	w.rates[0] = max(w.rates[0], rate)
	if w.thin || now.Sub(r.sent) > 4*w.span(true)+lateTime { // higher rates were a shaper's burst, or are over
		for i := range w.rates {
			w.rates[i] = rate
		}
	}
}

// target returns the size that suits the rate.
func (w *window) target() int {
	steady := bytesIn(w.rate(), w.span(false))
	if !w.isGrowing() {
		return steady
	}
	// Pieces that follow one another show what the line can carry, a round trip before a queue would.
	capacity := bytesIn(slices.Max(w.bursts[:]), w.span(false))
	return max(steady, min(bytesIn(w.rate(), w.span(true)), capacity))
}

// isGrowing reports whether this round or the last one was quicker than all before.
func (w *window) isGrowing() bool {
	return bandwidth.Grew(slices.Max(w.rates[2:]), max(w.rates[0], w.rates[1]))
}

// resize moves the size toward a target. It grows only in proportion to what has arrived, and shrinks only for a queue.
func (w *window) resize(target, arrived int, took time.Duration) {
	least, most, growth := minWindow, maxWindow, (growthGain-1)*arrived
	if w.thin {
		least, most, growth = minPiece, maxThinWindow, arrived
	}
	if target > w.size || took > w.span(false) {
		w.size = max(least, min(target, w.size+growth, most))
	}
}
