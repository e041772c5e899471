package mesh

import (
	"cmp"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/routing"
)

// A node has one probe at a time. Pauses keep all probes of a site far below what a slow line carries. A refused or
// unanswered probe says nothing about a line, and only a slow one makes its node distant.

const (
	// probeAnswerTime ends a probe before the kernel repeats its SYN, which it does after a second.
	probeAnswerTime = 900 * time.Millisecond
	// A handshake on a fast link takes at most probeHandshakeTime and probeRoundTrips.
	probeHandshakeTime = time.Second
	probeRoundTrips    = 6
	// sponsorTime is how long the records of a mesh take over a fast link.
	sponsorTime = 2 * time.Second

	// After a miss, a whole site probes once in dialMost. For briskTime after a cut it does so once in briskPause,
	// and each node tries all others within briskRound.
	briskTime  = time.Minute
	briskPause = 2 * time.Second
	briskRound = 30 * time.Second
	// cutTime is how long silence is taken for a cut. It may also be a line that dials keep full.
	cutTime = 15 * time.Minute
	// calmFactor prolongs that pause if all nodes were tried and none was cut off, or if a slow link leads out of the site.
	calmFactor = 3
	// searchPause is the first pause of a lone node that looks for its site. It doubles with each miss.
	searchPause     = 100 * time.Millisecond
	searchDoublings = 7
	// While a slow path exists, a site probes distant nodes once in distantPause. That doubles distantDoublings times.
	distantPause     = 10 * time.Minute
	distantDoublings = 1
	// A node that was near may only have been busy. So the pause is no longer than it has been away, or partedPause.
	partedPause = time.Minute
)

// probes holds the pauses between probes.
type probes struct {
	usual, distant pause
	missedAt       Time
	cutAt          Time // when a fast link last fell silent
	hurryAt        Time // before then, the loss of a node shortens no pause: one that flaps must not keep a line full
}

type pause struct {
	until  Time
	misses int
}

// probe starts a probe of one of some nodes, if it is time.
func (c *Core) probe(due []*node) {
	if patient := c.dialing(patiently); c.dialing(probing) != nil || patient != nil && patient.dial.answeredAt != 0 {
		return
	}
	var next *node
	for _, n := range due {
		if n.dial.way != notDialing || !c.mayProbe(n) {
			continue
		}
		if next == nil || c.probeOrder(n, next) < 0 {
			next = n
		}
	}
	if next == nil {
		return
	}
	if next.hopeless() { // even a link would prove nothing: the shaper may let a handshake pass
		c.postponeDistant()
		c.probes.distant.misses++
	}
	next.distance.checked = next.distance.checked || c.mayShareLine(next)
	c.startDial(next, probing)
}

func (c *Core) probeOrder(a, b *node) int {
	near := c.routes().Near
	return cmp.Or(
		trueFirst(!a.hopeless(), !b.hopeless()),
		trueFirst(a.hopeless() && c.mayBeBusy(a), b.hopeless() && c.mayBeBusy(b)),
		cmp.Compare(a.dial.failures, b.dial.failures),
		trueFirst(near.Has(a.place), near.Has(b.place)),
		c.likelier(a, b),
	)
}

// mayProbe reports whether the pause for a node is over. One to which a fast path has just appeared has none.
func (c *Core) mayProbe(n *node) bool {
	switch {
	case n.distance.nearSince != 0 && c.probes.missedAt < n.distance.nearSince:
		return true
	case n.distance.nearSince == 0 && c.justMet(n) && !c.isOlderMember(n): // the link with the sponsor will show whether it is near
		return false
	case c.mayShareLine(n):
		return true
	case n.hopeless():
		return c.now >= c.probes.distant.until
	}
	return c.now >= c.probes.usual.until
}

// mayShareLine reports whether the path to a node begins with one slow link and ends with another, and no probe has
// checked that. Both links may cross the same line: a node behind NAT is found by nobody, and may have looked for
// its site before that had started.
func (c *Core) mayShareLine(n *node) bool {
	d, paths := &n.distance, c.routes()
	if d.checked || !d.distant || paths.Cost[n.place] == routing.Far {
		return false
	}
	last := paths.Before[n.place]
	if last == paths.Self || c.table.linkCost(last, n.place) < slowCost {
		return false
	}
	first := last
	for paths.Before[first] != paths.Self {
		first = paths.Before[first]
	}
	return c.table.linkCost(paths.Self, first) >= slowCost
}

// isOlderMember reports whether a node is new here only because this one has just joined, and whether the sponsor has
// had the time to show all paths, none of them slow.
func (c *Core) isOlderMember(n *node) bool {
	sponsor := c.table.byID[c.own.record.Sponsor]
	if sponsor == nil || sponsor.link == nil || sponsor.link.slow() || c.site.lined {
		return false
	}
	shownAt := sponsor.link.since.Add(sponsorTime)
	return n.distance.metAt < shownAt && c.now >= shownAt
}

// superviseProbe ends a probe that is unanswered or slow. Time in which this node was late does not count.
func (c *Core) superviseProbe(n *node) {
	d := &n.dial
	if d.answeredAt == 0 {
		if c.waited(d.at) >= probeAnswerTime {
			c.missed(n)
			c.abandon(n)
		}
		return
	}
	slowAnswer := d.rtt >= slowCost
	slowHandshake := c.waited(d.answeredAt) >= probeHandshakeTime+probeRoundTrips*d.rtt
	if !slowAnswer && !slowHandshake {
		return
	}
	if c.routes().Near.Has(n.place) { // the slow link is its own, beside a fast path
		d.way = freely
		return
	}
	c.probes.usual.misses = max(c.probes.usual.misses, searchDoublings)
	c.missed(n)
	c.foundSlow(n)
	if d.verified && !c.site.lined && c.dialing(patiently) == nil { // a burst has paid for most of a link, and none exists
		d.way = patiently
		return
	}
	c.abandon(n)
}

// probeFailed notes a refusal. One that came at once has cost nothing, unless it has crossed a slow line.
func (c *Core) probeFailed(n *node) {
	if n.distance.distant || c.waited(n.dial.at) >= slowCost {
		c.missed(n)
	}
}

// missed begins the pause after a probe. That for hopeless nodes has begun with the probe.
func (c *Core) missed(n *node) {
	c.probes.missedAt = c.now
	if n.hopeless() {
		return
	}
	length := c.usualPause()
	c.probes.usual.until = c.now.Add(c.between(length/2, length*3/2))
	c.probes.usual.misses++
}

func (c *Core) usualPause() time.Duration {
	s, p := &c.site, &c.probes
	length := time.Duration(s.size) * dialMost
	if s.lined || s.size+s.unreachable > 2 && !c.isCut() && !c.hasUntried() {
		length *= calmFactor
	}
	if s.size == 1 && !s.lined && p.usual.misses < searchDoublings && c.hasUntried() {
		length = searchPause << p.usual.misses
	}
	if p.cutAt != 0 && c.now.Sub(p.cutAt) < briskTime {
		others := time.Duration(max(s.distant+s.unreachable, 1))
		length = min(length, time.Duration(s.size)*briskPause, briskRound/others-probeAnswerTime)
	}
	return max(length, searchPause)
}

// hasUntried reports whether a node outside the site has not been dialled since it was lost.
func (c *Core) hasUntried() bool {
	return slices.ContainsFunc(c.table.nodes[1:], func(n *node) bool {
		return n.record != nil && !n.distance.reachable && n.dial.way == notDialing && n.dial.failures == 0 && !n.hopeless()
	})
}

// isCut reports whether a node outside the site was lost by a recent cut. Stopped ones dial when they start.
func (c *Core) isCut() bool {
	if c.now.Sub(c.probes.cutAt) >= cutTime {
		return false
	}
	return slices.ContainsFunc(c.table.nodes[1:], func(n *node) bool { return n.distance.cut && n.distance.nearSince == 0 })
}

// postponeDistant begins a pause before the next probe of a hopeless node.
func (c *Core) postponeDistant() {
	each := dialMost
	if c.site.lined {
		each = distantPause
	}
	p := &c.probes.distant
	each <<= min(p.misses, distantDoublings)
	for _, n := range c.table.nodes[1:] {
		if c.mayBeBusy(n) {
			each = min(each, max(c.now.Sub(n.distance.settledAt), partedPause))
		}
	}
	length := time.Duration(c.site.size) * each
	p.until = c.now.Add(c.between(length/2, length*3/2))
}

// mayBeBusy reports whether a distant node was near a short while ago.
func (c *Core) mayBeBusy(n *node) bool {
	d := &n.distance
	return d.distant && d.settledAt != 0 && c.now.Sub(d.settledAt) < distantPause
}

// siteChanged adapts the pauses. If a line has come or gone, it is about to be busy.
func (p *probes) siteChanged(c *Core, before site) {
	if c.site.size < before.size && !c.site.lined && c.now >= p.hurryAt { // the others may be behind a cut now
		p.hurryAt = c.now.Add(briskTime)
		p.usual.misses = 0
		p.usual.until = min(p.usual.until, c.now.Add(c.usualPause()))
	}
	if c.site.lined != before.lined || c.site.size > 1 && before.size == 1 {
		p.distant.misses = 0
		c.postponeDistant()
	}
}
