package mesh

// Outrun returns the pulls whose logs have grown since they began. After a delivery by stick, they would go on
// with commits that are here. The shell ends each one, and calls [Core.PullAborted].
func (c *Core) Outrun() (ids []uint64) {
	for _, p := range c.pulls.open {
		if p.hasGrown() {
			ids = append(ids, p.id)
		}
	}
	return ids
}

func (p *pull) hasGrown() bool {
	for i, l := range p.logs {
		if l.held > p.ranges[i].After {
			return true
		}
	}
	return false
}

// PullAborted reports a pull that has ended through no fault of its source. What is still missing is pulled anew.
func (c *Core) PullAborted(now Time, id uint64) {
	defer c.begin(now)()
	if p := c.pulls.find(id); p != nil {
		c.closePull(p)
	}
}
