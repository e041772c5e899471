package mesh

import (
	"cmp"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/bandwidth"
)

// The cost of a link mixes delay and bandwidth: a satellite costs as much as a line of 2,000 bit/s. So both are also
// measured apart. Bulk traffic and the choice of voters go by these figures; costs, routes and sites never do.

const (
	// The round trip is the least of two periods, each of which has lasted for periodTime and for periodFrames.
	periodTime   = time.Minute
	periodFrames = 8

	// A link with a round trip between these two gets a rate test. A shorter one tells nothing that the cost does not.
	minTestedTrip = 20 * time.Millisecond
	maxTestedTrip = 1500 * time.Millisecond
	// A rate test sends padding that doubles while it adds at most quickPadding to the round trip, so a thin line fails
	// before it is held up. The longest frame fits TCP's first window. It is repeated, to drain a shaper's burst.
	firstPadding = 250
	lastPadding  = 8000
	lastFrames   = 3
	quickPadding = lastPadding * time.Second / bandwidth.Wide
	// minTestPause and maxTestPause bound the time until a test that has failed is repeated.
	minTestPause = 10 * time.Second
	maxTestPause = time.Hour
	// An idle line stays quiet. So a test begins only within newLinkTests of the link's start or a doubt, within
	// commitTests of a commit, or when it is overdue by maxTestPause. See retry for a link that has been wide.
	newLinkTests = time.Minute
	commitTests  = 5 * time.Second
	// thinnestLine is the bytes a second of the slowest line that a mesh is made for.
	thinnestLine = 250

	// congestedTime is the delay of a frame, beyond the round trip, that refutes a wide link.
	congestedTime = 2 * time.Second
	// rateAge is for how long the rate of a transfer keeps others away from a link.
	rateAge = 10 * time.Minute
)

// gauge holds the round trip and the rates of a link.
type gauge struct {
	least, leastBefore time.Duration // round trips of this period and of the last one; 0: none
	periodAt           Time
	frames             int // in this period

	out       bandwidth.Rate // as the last rate test found it
	test      rateTest
	testUntil Time // until when one may begin
	doubtedAt Time // when this link, or the last one to its neighbor, ceased to count as wide; 0: none has

	in   bandwidth.Rate // as transfers to this node found it
	inAt Time
}

// rateTest is the state of the next or running test.
type rateTest struct {
	at      Time // when it may begin
	idleAt  Time // the same without a commit, on a link that has been wide
	pause   time.Duration
	padding int  // of the next frame; 0 stands for firstPadding
	passed  int  // frames with lastPadding
	missed  bool // the last frame was late, perhaps because TCP had to repeat a packet
}

// roundTrip returns the time of a frame that meets no queue, or 0 if none was acknowledged yet.
func (g *gauge) roundTrip() time.Duration {
	return min(g.least, cmp.Or(g.leastBefore, g.least))
}

// isLongAndWide reports whether the link is worth more frames to save a round trip. A short link may have been found
// wide, too: it seemed long, and was tested, while a node was busy.
func (g *gauge) isLongAndWide() bool { return g.out.IsWide() && g.roundTrip() >= minTestedTrip }

// acknowledged notes how long a frame took.
func (g *gauge) acknowledged(now Time, took time.Duration) {
	transferring := g.in.IsKnown() && now.Sub(g.inAt) < periodTime // its queue is no part of the round trip
	if g.frames >= periodFrames && now.Sub(g.periodAt) >= periodTime && !transferring {
		g.leastBefore, g.least = g.least, 0
		g.periodAt, g.frames = now, 0
	}
	g.least = min(took, cmp.Or(g.least, took))
	g.frames++
}

// doubt forgets that the link was wide.
func (g *gauge) doubt(now Time) {
	if g.in.IsWide() {
		g.in = bandwidth.Rate{}
	}
	if g.out.IsWide() {
		g.out = bandwidth.Rate{}
		g.doubtedAt = now
		g.allowTests(now, newLinkTests)
	}
}

func (g *gauge) allowTests(now Time, span time.Duration) {
	g.testUntil = max(g.testUntil, now.Add(span))
}

// testDue reports whether a rate test runs, or should.
func (g *gauge) testDue(now Time) bool {
	trip := g.roundTrip()
	if g.out.IsWide() || now < g.test.at || trip < minTestedTrip {
		return false
	}
	if g.doubtedAt != 0 && now >= g.test.idleAt { // a long round trip may date from the congestion, too
		return true
	}
	running := g.test.padding > 0 || g.test.missed
	allowed := running || now < g.testUntil || now.Sub(max(g.test.at, g.testUntil)) > maxTestPause
	return allowed && trip <= maxTestedTrip
}

// tested notes by how much its padding has delayed a frame of the rate test.
func (g *gauge) tested(now Time, padding int, delay time.Duration) {
	t := &g.test
	switch {
	case g.roundTrip() > maxTestedTrip: // the congestion lasts, and longer frames would only add to it
		*t = g.retry(now, padding, g.roundTrip())
	case delay <= quickPadding && padding < lastPadding:
		t.padding, t.missed = 2*padding, false
	case delay <= quickPadding && t.passed+1 < lastFrames:
		t.passed, t.missed = t.passed+1, false
	case delay <= quickPadding:
		g.out = bandwidth.Rate{Bytes: bandwidth.Wide, AtLeast: true}
		*t = rateTest{at: now.Add(minTestPause)}
	case !t.missed && delay < congestedTime:
		t.missed = true
	default:
		g.out = bandwidth.Of(int64(padding), delay)
		g.out.AtLeast = true // other traffic, in either direction, may have caused the delay
		*t = g.retry(now, padding, delay)
	}
}

// retry plans the next rate test, after one has failed because its padding was late by delay.
//
// Pauses double, so that a thin line is soon left alone. But a link that has been wide may just be congested, and git
// may stand still until it is found wide again. So its pause grows only to a twentieth of the time since the doubt,
// and it is tested even while idle, at some 40 bytes a second. That favours congestion, which already delays the
// first 250 bytes: the next test follows after 20 s. A line that has fallen to 64 kbit/s takes 2,000 bytes or more to
// fail, and then stays idle for minutes.
func (g *gauge) retry(now Time, padding int, delay time.Duration) rateTest {
	onThinnestLine := time.Duration(padding) * time.Second / thinnestLine
	pause := max(2*g.test.pause, testShare*delay)
	if g.doubtedAt != 0 {
		occupied := min(delay, onThinnestLine) // the rest was a stall
		pause = min(pause, max(now.Sub(g.doubtedAt)/testShare, testShare*occupied))
	}
	pause = min(max(pause, minTestPause), maxTestPause)
	return rateTest{at: now.Add(pause), idleAt: now.Add(testShare * onThinnestLine), pause: pause}
}

// testPadding returns the padding with which the next frame tests the rate of a link, or 0. The link's own tests go
// first. One link is tested at a time, because several may share a line.
func (c *Core) testPadding(l *link) int {
	judging := l.guesses > 0 || l.sluggishAt != 0 && !l.slow()
	if judging || !l.gauge.testDue(c.now) {
		return 0
	}
	if slices.ContainsFunc(c.table.nodes, func(n *node) bool { return n.link != nil && n.link.flight.testsRate > 0 }) {
		return 0
	}
	return cmp.Or(l.gauge.test.padding, firstPadding)
}

// tickGauge begins a rate test that is due, and notices a line that has slowed down.
func (c *Core) tickGauge(l *link) {
	l.gauge.allowTests(c.appendedAt, commitTests)
	switch {
	case l.flight.number == 0:
		l.waits = l.waits || c.testPadding(l) > 0
	case c.waited(l.flight.sent) >= l.gauge.roundTrip()+congestedTime:
		l.gauge.doubt(c.now)
	}
}
