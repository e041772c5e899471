package mesh

import (
	"cmp"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/storage/format"
)

// This file answers questions about round trips and rates: of own links from their gauges, of others from the map.

// NoteRate reports the rate at which a transfer from a neighbor arrives.
func (c *Core) NoteRate(now Time, peer format.NodeID, sample bandwidth.Rate) {
	defer c.begin(now)()
	n := c.table.byID[peer]
	if n == nil || n.link == nil {
		return
	}
	g := &n.link.gauge
	g.in, g.inAt = g.recentIn(c.now).With(sample), c.now
	c.leaveThinSource(n)
}

// recentIn returns the rate of transfers. An old one counts as a lower bound, so that the link is tried again.
func (g *gauge) recentIn(now Time) bandwidth.Rate {
	in := g.in
	if in.IsKnown() && now.Sub(g.inAt) > rateAge {
		in.AtLeast = true
	}
	return in
}

// Sources describes the links to all neighbors for transfers.
func (c *Core) Sources() (all []routing.Source) {
	for _, n := range c.table.nodes[1:] {
		if n.link != nil {
			all = append(all, c.source(n))
		}
	}
	return all
}

func (c *Core) source(n *node) routing.Source {
	g := &n.link.gauge
	s := routing.Source{
		Node:      n.id,
		RoundTrip: cmp.Or(g.roundTrip(), n.link.rtt),
		Slow:      n.link.slow(),
		OtherSite: otherSite(c.self(), n),
		In:        g.recentIn(c.now),
		Out:       g.out,
		Testing:   !g.out.IsKnown() && (g.frames == 0 || g.testDue(c.now)),
	}
	if !s.In.IsExact() && !s.In.IsWide() && g.out.IsWide() { // until a transfer shows otherwise
		s.In = g.out
	}
	return s
}

// Between returns the round trip of the link between two nodes, and whether both have found it wide. The round trip
// is 0 unless both have stated it.
func (c *Core) Between(a, b format.NodeID) (roundTrip time.Duration, wide bool) {
	x, y := c.table.byID[a], c.table.byID[b]
	if x == nil || y == nil {
		return 0, false
	}
	there, back := c.measuredBy(x, y), c.measuredBy(y, x)
	return min(there.roundTrip, back.roundTrip), there.out.IsWide() && back.out.IsWide()
}

// RoundTripTo returns the round trip of the fastest path to another node, without the time that frames spend in queues.
// It reports false if no path leads there.
func (c *Core) RoundTripTo(id format.NodeID) (sum time.Duration, reachable bool) {
	n := c.table.byID[id]
	if n == nil {
		return 0, false
	}
	hops := c.routes().To(n.place)
	from := c.self()
	for _, place := range hops {
		to := c.table.nodes[place]
		estimate := 2 * min(c.LinkCost(from.id, to.id), time.Hour) // for a new link
		sum += cmp.Or(c.measuredBy(from, to).roundTrip, c.measuredBy(to, from).roundTrip, estimate)
		from = to
	}
	return sum, len(hops) > 0
}

// rateTo returns the best figure for what one node can send to another.
func (c *Core) rateTo(from, to *node) bandwidth.Rate {
	tested, seen := c.measuredBy(from, to).out, c.measuredBy(to, from).in
	if seen.IsExact() {
		return seen
	}
	return tested.With(seen)
}

// pathRate returns the bytes a second that the thinnest link of a path is known to carry. It is 0 if a slow one is
// not measured.
func (c *Core) pathRate(hops []int) int64 {
	var rates []int64
	from := c.self()
	for _, place := range hops {
		to := c.table.nodes[place]
		rate := c.measuredBy(from, to).out
		// Only the sender can find a link wide: the receiver's word that it no longer is would have to cross it.
		if seen := c.measuredBy(to, from).in; !rate.IsKnown() && seen.IsExact() && !seen.IsWide() {
			rate = seen
		}
		slow := c.LinkCost(from.id, to.id) >= slowCost || from == c.self() && to.link.slow()
		if slow || rate.IsKnown() {
			rates = append(rates, rate.Bytes)
		}
		from = to
	}
	if len(rates) == 0 {
		return 0
	}
	return slices.Min(rates)
}

// Backlog returns the commits that neighbors have and this node lacks. Its time is 0 while no pull has shown a rate.
func (c *Core) Backlog() api.Backlog {
	b := api.Backlog{Commits: c.Lacking()}
	var rate bandwidth.Rate
	for _, n := range c.table.nodes[1:] {
		if n.link != nil && c.pullsFrom(n) {
			rate.Bytes += n.link.gauge.in.Bytes
		}
	}
	b.Time = rate.Time(c.pulls.bytesOf(b.Commits)).Seconds()
	return b
}
