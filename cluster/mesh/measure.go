package mesh

import (
	"slices"
	"time"
)

const (
	// A link between two sites begins with firstFrames of padding, because a shaper may have let its handshake pass
	// at once. It is slow if one takes firstFrameTime, which is more than a busy neighbor needs.
	firstFrames    = 3
	firstFrameTime = 2 * time.Second
	// sluggishTime is the round trip from which on two in a row make a link slow.
	sluggishTime = 2 * slowCost
	// A neighbor that lacks copyCommits commits is copying. A copy of quickCopy bytes a second is on no slow link.
	copyCommits = 64
	quickCopy   = 4 << 10
)

// measure computes the cost from what was measured.
func (l *link) measure() {
	speed := l.speed
	if speed == 0 {
		speed = 10 << 20
		if l.rtt >= slowCost {
			speed = 250
		}
	}
	l.usual = max(l.rtt/2+time.Duration(1024*int64(time.Second)/speed), time.Millisecond)
	l.cost = l.usual
}

// measured takes a new measurement into account, or that an acknowledgement is late.
func (c *Core) measured(l *link, late time.Duration) {
	before := l.cost
	l.measure()
	l.cost = max(l.cost, late)
	if l.cost >= 2*before || before >= 2*l.cost || (before >= slowCost) != (l.cost >= slowCost) {
		c.table.paths = nil
	}
	if before < slowCost && l.cost >= slowCost {
		c.reroute(l)
	}
	if signed := l.signed.Cost(); l.cost >= 2*signed || signed >= 2*l.cost {
		c.own.costsDue = true
		c.own.slowDue = c.own.slowDue || (signed >= slowCost) != (l.cost >= slowCost)
	}
}

// judgeHandshake lets a link begin as a slow one if its handshake was slow, or if its neighbor is known to be
// distant. Only a test makes it fast.
func (c *Core) judgeHandshake(l *link) {
	slow := c.discounted(l.handshake) >= slowCost
	switch {
	case slow || l.node.hopeless() && c.behindLine(l.node):
		l.rtt, l.guesses = max(l.rtt, l.handshake, slowCost), 0
		if l.handshake >= 2*slowCost {
			l.retest.at = c.now.Add(min(testShare*l.handshake, maxFirstPause))
		}
	case !c.trustedNear(l.node):
		l.joinsSites, l.unproven = true, firstFrames
	}
}

// firstHeard notes the first frame of a link. The neighbor has sent it at once, with padding if it joins two sites.
func (c *Core) firstHeard(l *link) {
	if took := c.waited(l.since); l.joinsSites && took >= firstFrameTime && !l.measuresSlow() {
		c.slowAtOnce(l, took)
		c.remeasure(l, false)
	}
}

func (c *Core) slowAtOnce(l *link, took time.Duration) {
	l.rtt, l.guesses, l.unproven = took, 0, 0
	l.gauge.doubt(c.now)
	l.retest.at = max(l.retest.at, c.now.Add(min(took, maxFirstPause)))
}

// acknowledged notes the answer to a frame, also to one that was taken for lost.
func (c *Core) acknowledged(l *link, number uint64) {
	switch number {
	case 0:
	case l.flight.number:
		l.overdue = flight{}
		c.answered(l, max(c.now.Sub(l.flight.sent), time.Microsecond))
	case l.overdue.number:
		overdue, wasSlow := l.overdue, l.measuresSlow()
		l.overdue = flight{}
		c.noteRoundTrip(l, overdue, c.now.Sub(overdue.sent))
		c.remeasure(l, wasSlow)
	}
}

// giveUpFlight lets the next frame leave. Comparing brings what the lost one held.
func (l *link) giveUpFlight(now Time) {
	if f := l.flight; f.testsRate > 0 {
		l.gauge.tested(now, f.testsRate, now.Sub(f.sent))
	}
	if l.overdue.number == 0 || l.flight.sent.Sub(l.overdue.sent) > silence*beatSlow {
		l.overdue = flight{number: l.flight.number, sent: l.flight.sent, padded: l.flight.padded}
	}
	l.flight, l.waits = flight{}, true // it was lost
}

// answered notes how long the frame in flight and its acknowledgement took.
func (c *Core) answered(l *link, took time.Duration) {
	f, wasSlow := l.flight, l.measuresSlow()
	l.flight, l.waits = flight{}, true
	l.gauge.acknowledged(c.now, took)
	if f.testsRate > 0 {
		l.gauge.tested(c.now, f.testsRate, c.discounted(took)-l.gauge.roundTrip())
	} else {
		c.noteRoundTrip(l, f, took)
	}
	c.remeasure(l, wasSlow)
}

func (c *Core) remeasure(l *link, wasSlow bool) {
	c.measured(l, 0)
	if wasSlow != l.measuresSlow() { // sites may have parted or merged
		c.linksChanged()
	}
}

func (c *Core) noteRoundTrip(l *link, f flight, whole time.Duration) {
	took := c.discounted(whole)
	switch {
	case took < whole/2: // this node was late, not the link
		l.queue.test = l.queue.test || f.padded && l.measuresSlow()
	case took > l.rtt && !l.measuresSlow() && c.carriesCopy(l):
		return
	case f.padded && l.measuresSlow():
		c.noteTest(l, took)
	case f.padded && took >= firstFrameTime, l.twiceSluggish(f, took):
		c.slowAtOnce(l, took)
	case l.guesses > 0: // the first answers may be late because a machine is busy
		if l.guesses--; l.rtt == time.Millisecond || took < l.rtt {
			l.rtt = min(took, max(l.rtt, slowCost-1))
		}
	case l.measuresSlow() && took < slowCost:
		// A short frame may pass a slow link quickly. A test shows whether the link is quick.
		l.queue.test = l.queue.test || c.now >= l.retest.at
	case took < l.rtt:
		l.rtt = took
	case !f.padded:
		l.rtt += (took - l.rtt) / 8
	}
	switch {
	case took < sluggishTime:
		l.sluggishAt = 0
	case l.sluggishAt == 0:
		l.sluggishAt = c.now
		if !l.slow() {
			c.site.sluggishAt = c.now
		}
	}
}

// carriesCopy reports whether frames wait behind a copy, which fills the queue of any link. The end that pulls knows
// whether that is quick; if it is not, that end finds the link slow for both.
func (c *Core) carriesCopy(l *link) bool {
	quick := func(p *pull) bool {
		return p.from == l.node && float64(p.bytes) >= quickCopy*c.now.Sub(p.began).Seconds() && p.bytes > 0
	}
	return c.lag(l.node) >= copyCommits || slices.ContainsFunc(c.pulls.open, quick)
}

// twiceSluggish reports whether a frame that left after a sluggish answer got one, too. After a short cut, all
// answers come late but at once.
func (l *link) twiceSluggish(f flight, took time.Duration) bool {
	return !l.measuresSlow() && took >= sluggishTime && l.sluggishAt != 0 && f.sent >= l.sluggishAt
}

func (c *Core) noteTest(l *link, took time.Duration) {
	if !l.retest.answered(c.now, took) {
		l.queue.test = true
		return
	}
	l.rtt = took
	if took < slowCost {
		l.speed = 0
	}
}
