package mesh

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Path says how a stream gets to a node. Costs are measured ones: an acknowledgement that is
// merely late does not raise them, so a cut link does not prolong deadlines.
type Path struct {
	Next      format.NodeID // first node on the fastest path; zero: there is none
	Cost      time.Duration // of that path
	Linked    bool          // the node is a neighbor
	LinkCost  time.Duration // of the own link with it
	Distant   bool          // the node lies behind a slow line; a link that is late for a moment is none
	Site      string        // that the node has last stated, even if no path leads there; "": none
	OtherSite bool          // this node states one, too, and not the same
	// Rate is the bytes a second that a slow path is known to carry to the node; 0 if unknown, or if it is not slow.
	Rate int64
}

// PathTo returns the path to a node.
func (c *Core) PathTo(id format.NodeID) (p Path) {
	n := c.table.byID[id]
	if n == nil {
		return p
	}
	if n.link != nil {
		p.Linked, p.LinkCost = true, c.measuredCost(n.link)
	}
	p.Distant = c.behindLine(n)
	p.Site, p.OtherSite = n.stated.site, otherSite(c.self(), n)
	routes := c.routes()
	if hops := routes.To(n.place); len(hops) > 0 {
		next := c.table.nodes[hops[0]]
		p.Next, p.Cost = next.id, c.measuredCost(next.link)+routes.Cost[n.place]-routes.Cost[next.place]
		if p.Distant || p.Cost >= slowCost {
			p.Rate = c.pathRate(hops)
		}
	}
	return p
}

// measuredCost is the cost of a link as its slower end measures it.
func (c *Core) measuredCost(l *link) time.Duration {
	if !l.slowThere {
		return l.usual
	}
	cost := max(l.usual, slowCost)
	if r := l.node.record; r != nil {
		step, _ := r.link(c.cfg.Self)
		cost = max(cost, step.Cost())
	}
	return cost
}
