package mesh

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
)

// One link joins two stated sites, however fast it is. A site may be cut in two, so the rule holds for its
// components: nodes that state one site, and reach one another without leaving it.

// joint says how this node's component is joined to a node of another stated site.
type joint uint8

const (
	notOtherSite joint = iota // the node states this site, or one of the two states none
	unlinked                  // no link leads to its site
	linkedToSite              // one does, but not to its component
	linkedToComponent
)

// across is the state of a node of another stated site.
type across struct {
	joint    joint
	since    Time
	dials    int // as the dialer of this site, since then
	probedAt Time
}

// home is this node's component.
type home struct {
	nodes     []*node        // nil while no node states another site
	changedAt Time           // of their number
	paths     *routing.Paths // for which it was computed
}

// component returns the component of a node that states a site.
func (c *Core) component(of *node) []*node {
	nodes := []*node{of}
	var found events.Set
	found.Add(of.place)
	for i := 0; i < len(nodes); i++ {
		for _, n := range c.table.nodes {
			if !found.Has(n.place) && sameSite(of, n) && c.table.linkCost(nodes[i].place, n.place) < routing.Far {
				found.Add(n.place)
				nodes = append(nodes, n)
			}
		}
	}
	return nodes
}

// followJoints brings home and the joints up to date.
func (c *Core) followJoints() {
	if c.home.paths == c.routes() {
		return
	}
	before := len(c.home.nodes)
	c.home.nodes, c.home.paths = nil, c.routes()
	if slices.ContainsFunc(c.table.nodes, func(n *node) bool { return otherSite(c.self(), n) }) {
		c.home.nodes = c.component(c.self())
	}
	if len(c.home.nodes) != before {
		c.home.changedAt = c.now
	}
	sites, nodes := c.linkedToHome()
	for _, n := range c.table.nodes[1:] {
		now := unlinked
		switch {
		case !otherSite(c.self(), n):
			now = notOtherSite
		case nodes.Has(n.place):
			now = linkedToComponent
		case slices.Contains(sites, n.stated.site):
			now = linkedToSite
		}
		if now != n.across.joint {
			n.across = across{joint: now, since: c.now}
		}
	}
}

// linkedToHome returns the other sites to which links lead from home, and the nodes of the components at their ends.
func (c *Core) linkedToHome() (sites []string, nodes events.Set) {
	for _, near := range c.home.nodes {
		for _, far := range c.table.nodes {
			if !otherSite(near, far) || nodes.Has(far.place) || !c.claimsLink(near, far) {
				continue
			}
			sites = append(sites, far.stated.site)
			for _, n := range c.component(far) {
				nodes.Add(n.place)
			}
		}
	}
	return sites, nodes
}

// claimsLink reports whether a node says that it has a link to another, whose record may still be crossing the line.
func (c *Core) claimsLink(from, to *node) bool {
	if from == c.self() {
		return to.link != nil
	}
	if from.record == nil {
		return false
	}
	_, listed := from.record.link(to.id)
	return listed
}

// trimStated closes each own link to another stated site if a better one joins the same components.
func (c *Core) trimStated() {
	for _, n := range c.table.nodes[1:] {
		l := n.link
		if l == nil || !otherSite(c.self(), n) || c.siteEntry(n) == nil { // it may have taken its statement back
			continue
		}
		if c.now.Sub(l.since) >= surplusAge && c.hasBetterStatedLink(n) {
			c.giveUp(l, "another link joins the same sites")
		}
	}
}

// hasBetterStatedLink prefers a fast link to a slow one, and then the lower IDs. It takes the cost of the own link
// from the records, too, so that all nodes choose alike.
func (c *Core) hasBetterStatedLink(to *node) bool {
	ownCost := c.LinkCost(c.cfg.Self, to.id)
	if ownCost == routing.Far {
		return false
	}
	there := c.component(to)
	for _, a := range c.component(c.self()) {
		for _, b := range there {
			if c.table.linkCost(a.place, b.place) == routing.Far {
				continue
			}
			order := cmp.Or(
				trueFirst(c.LinkCost(a.id, b.id) < slowCost, ownCost < slowCost),
				cmp.Compare(pairKey(a, b), pairKey(c.self(), to)),
			)
			if order < 0 {
				return true
			}
		}
	}
	return false
}
