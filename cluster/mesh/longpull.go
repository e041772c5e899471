package mesh

import (
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/bandwidth"
)

const (
	// switchTime is what it costs to go on with a pull at another neighbor.
	switchTime = time.Second
	// newLinkTime is the rest of a pull that is worth a new link with a long round trip.
	newLinkTime = 30 * time.Second
)

// leaveThinSource ends the pulls from a neighbor for which other holders should need less than half the time. One
// that has not been measured is taken for fast, so each is tried once.
func (c *Core) leaveThinSource(from *node) {
	for _, p := range slices.Clone(c.pulls.open) {
		if p.from != from {
			continue
		}
		switch here, elsewhere := c.timesLeft(p); {
		case here > 2*(elsewhere+switchTime):
			p.cancel(&c.out)
			c.closePull(p)
		case here > newLinkTime:
			c.seekSource(from)
		}
	}
}

// timesLeft predicts the rest of a pull, and what that would take with the help of the best other holders.
func (c *Core) timesLeft(p *pull) (here, elsewhere time.Duration) {
	transfer := func(n *node, commits uint64) time.Duration {
		link := c.source(n)
		return link.Time(c.pulls.bytesOf(commits)) - link.RoundTrip
	}
	for _, l := range p.logs {
		rest := max(p.from.holding(l), l.held) - l.held
		here += transfer(p.from, rest)
		if other := c.best(l, p.from); other != nil && (c.source(p.from).Far() || !c.source(other).Far()) {
			offered := min(rest, other.holding(l)-l.held)
			elsewhere += transfer(other, offered)
			rest -= offered
		}
		elsewhere += transfer(p.from, rest)
	}
	return here, elsewhere
}

// seekSource dials a node at a third site, which may be a faster source. Nobody else would: a slow path leads there
// already. That path must be wide, so the dial and its link burden no line.
func (c *Core) seekSource(from *node) {
	if !from.link.slow() || c.dialing(forPull) != nil {
		return
	}
	beside := c.graph().From(from.place).Near
	for _, n := range c.table.nodes[1:] {
		unlinked := n.link == nil && n.dial.way == notDialing && n.known && n.record != nil && len(n.record.Addresses) > 0
		tried := n.soughtAt != 0 && c.now.Sub(n.soughtAt) < rateAge
		if !unlinked || tried || beside.Has(n.place) || otherSite(c.self(), n) {
			continue
		}
		if c.PathTo(n.id).Rate >= bandwidth.Wide {
			n.soughtAt = c.now
			c.startDial(n, forPull)
			return
		}
	}
}
