package mesh

import (
	"cmp"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
)

// One patient dial of one node makes the link across a slow line. Nobody negotiates who that is: all nodes of a site
// compute the same turn from the records, and the sites wait for different times.

const (
	// A site waits for patientCalm after a change, so that probes can find its nodes. It waits patientStep more for
	// each unreachable node with a lower ID than its own lowest, up to patientSteps; that is the time of a handshake.
	patientCalm  = 3 * time.Second
	patientStep  = 20 * time.Second
	patientSteps = 2
	// patientBeside is a further wait, and the pause after a failure, while a slow path exists. Records that would
	// show more paths may still be crossing it.
	patientBeside = 90 * time.Second
	// provingTime is how long a new link between two sites may take to turn out slow.
	provingTime = 8 * time.Second
	// patientTurn is how long one node tries, before the next one does.
	patientTurn = time.Minute
	// patientAnswerTime is how long a dial waits for its connection, at least.
	patientAnswerTime = 15 * time.Second
	// justLeftTime is for how long a node that has left the site is dialled last.
	justLeftTime = 3 * time.Minute
	// newcomerTime is how long a node that has just joined has for dialling its sponsor.
	newcomerTime = 30 * time.Second
)

// dialPatiently starts a patient dial to one of some nodes, if it is this node's turn.
func (c *Core) dialPatiently(due []*node) {
	if probed := c.dialing(probing); c.dialing(patiently) != nil || probed != nil && probed.dial.answeredAt != 0 {
		return
	}
	var next *node
	for _, n := range due {
		switch {
		case c.routes().Cost[n.place] < routing.Far:
		case c.justMet(n) && n.id == c.own.record.Sponsor:
			c.startDial(n, patiently)
			return
		case c.justMet(n):
		case next == nil || c.patientOrder(n, next) < 0:
			next = n
		}
	}
	if next != nil && c.now >= c.patient.until && c.hasTurn() {
		c.startDial(next, patiently)
	}
}

// patientOrder puts nodes last that have just left the site. Probes find them if they return, and one that hangs
// would answer the dial and then hold it.
func (c *Core) patientOrder(a, b *node) int {
	justLeft := func(n *node) bool { return n.distance.nearAt != 0 && c.now.Sub(n.distance.nearAt) < justLeftTime }
	return cmp.Or(
		cmp.Compare(a.dial.patient, b.dial.patient),
		trueFirst(!justLeft(a), !justLeft(b)),
		c.likelier(a, b),
	)
}

// justMet reports whether a node has become known a moment ago, and no path has led to it yet.
func (c *Core) justMet(n *node) bool {
	return !n.alive.seen && n.distance.metAt != 0 && c.now.Sub(n.distance.metAt) < newcomerTime
}

// hasTurn reports whether this node dials for its site. Nodes that had links with the unreachable ones come first.
func (c *Core) hasTurn() bool {
	paths := c.routes()
	var site, unreachable []*node
	for _, n := range c.table.nodes {
		switch {
		case n.record == nil:
		case paths.Near.Has(n.place):
			site = append(site, n)
		case paths.Cost[n.place] == routing.Far:
			unreachable = append(unreachable, n)
		}
	}
	if len(site) == 0 {
		return false
	}
	calm := c.now.Sub(c.site.changedAt) - c.patientWait(site, unreachable)
	if calm < 0 || c.site.grewAt != 0 && c.now.Sub(c.site.grewAt) < provingTime {
		return false
	}
	var hadLink events.Set
	for _, n := range unreachable {
		for _, l := range n.record.Links {
			if end := c.table.byShort[l.To]; end != nil {
				hadLink.Add(end.place)
			}
		}
	}
	slices.SortFunc(site, func(a, b *node) int {
		return cmp.Or(trueFirst(hadLink.Has(a.place), hadLink.Has(b.place)), a.id.Compare(b.id))
	})
	return site[int(calm/patientTurn)%len(site)] == c.self()
}

func (c *Core) patientWait(site, unreachable []*node) time.Duration {
	lowest := slices.MinFunc(site, func(a, b *node) int { return a.id.Compare(b.id) })
	lower := 0
	for _, n := range unreachable {
		if n.id.Compare(lowest.id) < 0 {
			lower++
		}
	}
	wait := patientCalm + time.Duration(min(lower, patientSteps))*patientStep
	if c.site.lined {
		wait += patientBeside
	}
	return wait
}

// supervisePatient ends a patient dial that is unanswered, or that another link has made unnecessary.
func (c *Core) supervisePatient(n *node) {
	d, paths := &n.dial, c.routes()
	switch {
	case c.site.lined && c.site.changedAt > d.at && !paths.Near.Has(n.place) && n.link == nil:
		c.abandon(n)
	case d.answeredAt != 0:
		if c.waited(d.answeredAt) >= provingTime && !paths.Near.Has(n.place) {
			c.foundSlow(n)
		}
	case paths.Cost[n.place] < routing.Far:
		c.abandon(n)
	case c.now.Sub(d.at) >= c.answerTime(n):
		c.patient.misses++
		c.patientFailed(n)
		c.abandon(n)
	}
}

func (c *Core) patientFailed(n *node) {
	n.dial.patient++
	if c.site.lined {
		c.patient.until = c.now.Add(patientBeside)
	}
}

// answerTime returns how long a patient dial waits for its connection. The kernel repeats a SYN less and less often,
// so short dials end a cut sooner, and long ones let a full queue drain.
func (c *Core) answerTime(n *node) time.Duration {
	switch {
	case !n.distance.distant && c.site.size+c.site.unreachable <= 2: // no probes add to the load
		return patientAnswerTime
	case c.patient.misses%2 == 1:
		return dialTime
	case c.isCut():
		return patientAnswerTime
	}
	return 2 * patientAnswerTime
}
