package mesh

import "github.com/erwik/erwik/storage/format"

// SetVouched names the nodes that are no members, but whose logs belong to the wiki up to vouched tips, and those of
// them of which commits are missing here. Their logs are compared and pulled; nothing else about them is read.
func (c *Core) SetVouched(now Time, nodes, incomplete []format.NodeID) {
	defer c.begin(now)()
	before := c.vector.vouched
	c.vector.vouched = make(map[format.NodeID]bool, len(nodes))
	for _, id := range nodes {
		c.vector.vouched[id] = false
	}
	for _, id := range incomplete {
		c.vector.vouched[id] = true
		if !before[id] {
			c.compareSoon() // what neighbors have said of its logs was dropped
		}
	}
	for _, l := range c.vector.logs {
		if before[l.id.Node] && c.endsHere(l.id.Node) {
			c.forgetLeads(l)
		}
	}
}

// takesLogsOf reports whether missing commits of a node are pulled.
func (c *Core) takesLogsOf(id format.NodeID) bool {
	return c.table.admitted[id] || c.table.banned[id] || c.vector.vouched[id]
}

// comparesLogsOf reports whether it is read how far neighbors hold the logs of a node.
func (c *Core) comparesLogsOf(id format.NodeID) bool {
	_, vouched := c.vector.vouched[id]
	return vouched || c.table.banned[id] || c.isKnown(id)
}

func (c *Core) isKnown(id format.NodeID) bool {
	n := c.table.byID[id]
	return n != nil && n.known
}

// endsHere reports whether all that is vouched for of a node is here. A neighbor can hold more,
// from another backup. That is not missing here: the store would refuse it. The admission of a known node is only late.
func (c *Core) endsHere(id format.NodeID) bool {
	_, vouched := c.vector.vouched[id]
	return vouched && !c.takesLogsOf(id) && !c.isKnown(id)
}

// forgetLeads forgets that other nodes hold more of a log than this one.
func (c *Core) forgetLeads(l *log) {
	for _, n := range c.table.nodes {
		if n.holding(l) > l.held {
			n.holds[l.number] = l.held
		}
		delete(n.heldBefore, l)
	}
}

// compareSoon sends a heartbeat on each link, which starts a comparison.
func (c *Core) compareSoon() {
	for _, n := range c.table.nodes {
		if n.link != nil {
			n.link.queue.beat, n.link.waits = true, true
		}
	}
}
