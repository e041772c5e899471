package mesh

import (
	"cmp"
	"slices"
	"time"
)

// Statements say whom to dial without any guess: all nodes of the own site at once, and another site from one node.
// They can be wrong, and say nothing of firewalls. So where they do not lead to a link in time, probes and patient
// dials take over, as for nodes without a statement.

const (
	// statedTime is how long only one node of a site dials another site.
	statedTime = time.Minute
	// secondSiteWait lets the first site make the link on a fast line, before the second one tries.
	secondSiteWait = 2 * time.Second
)

// dialsWithinSite reports whether a node is dialled freely on the word of its operator. Such dials would keep a slow
// line full for ever, so a node that has turned out slow or silent must first be found on a fast path again.
func (c *Core) dialsWithinSite(n *node) bool {
	if !sameSite(c.self(), n) {
		return false
	}
	return n.distance.nearSince != 0 || !n.distance.distant && !n.stated.doubted
}

// superviseWithinSite ends a dial that takes longer than any does within a site.
func (c *Core) superviseWithinSite(n *node) {
	if c.waited(n.dial.at) >= provingTime && !c.routes().Near.Has(n.place) {
		n.stated.doubted = true
		c.abandon(n)
	}
}

// dialOtherSites takes the due nodes of other stated sites. It dials one of them if that is this node's task, and
// returns those that are left to patient dials, and to probes.
func (c *Core) dialOtherSites(due []*node) (patient, probed []*node) {
	var next *node
	for _, n := range due {
		waited := c.now.Sub(n.across.since)
		switch {
		case n.across.joint == linkedToComponent:
		case c.justMet(n) && waited >= c.gatherWait(): // a newcomer dials its sponsor, unless its site leads there
			patient = append(patient, n)
		case waited >= statedTime:
			patient = append(patient, n)
			if c.mayProbeAcross(n, waited) {
				probed = append(probed, n)
			}
		case c.wayAcross(n) == notDialing:
		case next == nil || c.acrossOrder(n, next) < 0:
			next = n
		}
	}
	if next != nil {
		next.across.dials++
		c.startDial(next, c.wayAcross(next))
	}
	return patient, probed
}

// mayProbeAcross makes probes rarer and rarer while a line works, so that a stopped node or a firewall costs it nothing.
func (c *Core) mayProbeAcross(n *node, waited time.Duration) bool {
	if n.across.joint == unlinked && !n.distance.reachable {
		return true
	}
	return c.now.Sub(n.across.probedAt) >= min((waited-statedTime)/2, distantPause)
}

// wayAcross returns how this node may dial a node of another stated site now.
//
// A slow line has room for one handshake. So the site with the lower name dials patiently. The other one has to
// try, too, because it may be behind NAT. It begins with probes, which end at once if the line is in use.
func (c *Core) wayAcross(n *node) way {
	if n.across.joint != unlinked || c.justMet(n) || c.isDialingSite(n) || c.dialerTo(n) != c.self() {
		return notDialing
	}
	waited := c.now.Sub(max(n.across.since, c.home.changedAt)) - c.gatherWait()
	first := c.self().stated.site < n.stated.site
	switch {
	case waited < 0 || !first && waited < secondSiteWait:
		return notDialing
	case !n.distance.reachable && !c.site.lined && (first || waited >= patientStep) && c.dialing(patiently) == nil:
		return patiently
	case n.distance.distant || c.behindLine(n) || c.dialing(probing) != nil || c.now.Sub(c.probes.missedAt) < briskPause:
		return notDialing
	}
	return probing
}

// gatherWait is the time in which the nodes of this site find one another, and learn who has which link.
func (c *Core) gatherWait() time.Duration {
	if slices.ContainsFunc(c.table.nodes[1:], func(n *node) bool { return n.record != nil && sameSite(c.self(), n) }) {
		return patientCalm
	}
	return 0
}

func (c *Core) isDialingSite(of *node) bool {
	return slices.ContainsFunc(c.table.nodes[1:], func(n *node) bool { return n.dial.way != notDialing && sameSite(of, n) })
}

// dialerTo returns the node of this site that dials the site of another: the end of the last link, or the lowest ID.
func (c *Core) dialerTo(far *node) *node {
	wasEnd := func(near *node) bool {
		return slices.ContainsFunc(c.table.nodes[1:], func(n *node) bool { return sameSite(far, n) && c.claimsLink(n, near) })
	}
	return slices.MinFunc(c.home.nodes, func(a, b *node) int {
		return cmp.Or(trueFirst(wasEnd(a), wasEnd(b)), a.id.Compare(b.id))
	})
}

// acrossOrder puts the far dialer first, so that two dials at once make one link.
func (c *Core) acrossOrder(a, b *node) int {
	return cmp.Or(
		cmp.Compare(a.across.dials, b.across.dials),
		trueFirst(c.claimsLink(a, c.self()), c.claimsLink(b, c.self())),
		a.id.Compare(b.id),
	)
}
