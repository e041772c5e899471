package mesh

// Behind reports whether a node is known to hold commits that are missing here. That stays so while the node is
// away and when it returns, until the commits are here, or a comparison shows that it has lost them.
func (c *Core) Behind() bool {
	for _, n := range c.table.nodes[1:] {
		if n.record == nil {
			continue
		}
		if c.lead(n) > 0 {
			return true
		}
		for l, sequence := range n.heldBefore {
			if !l.closed && sequence > l.held {
				return true
			}
		}
	}
	return false
}

// keepLead remembers what a node holds that is missing here.
func (c *Core) keepLead(n *node) {
	for _, l := range c.vector.logs {
		if n.holding(l) <= l.held {
			continue
		}
		if n.heldBefore == nil {
			n.heldBefore = map[*log]uint64{}
		}
		n.heldBefore[l] = n.holding(l)
	}
}
