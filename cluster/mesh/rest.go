package mesh

import "time"

// Only timers of several seconds run in a mesh in which nothing happens. So its cores need fewer ticks. Waking up is
// most of what an idle node costs.

// maxRest is the longest time without a tick. Heartbeats, dials and the end of a silent link do not wait for it.
const maxRest = time.Second

// NextTick returns when the shell must call [Core.Tick] again. Any input may bring that time forward.
func (c *Core) NextTick() Time { return max(c.ticks.last.Add(TickEvery), c.ticks.restEnd) }

// planRest returns until when the core needs no tick, unless there is an input.
func (c *Core) planRest() Time {
	if len(c.pulls.wanted) > 0 || len(c.pulls.open) > 0 || c.own.linksDue || c.table.pathsOld {
		return c.now
	}
	end := c.now.Add(maxRest)
	for _, n := range c.table.nodes[1:] {
		end = min(end, c.restOf(n))
		if n.link != nil {
			end = min(end, c.silentAt(n.link))
		}
	}
	return end
}

// restOf returns until when a node needs no tick.
func (c *Core) restOf(n *node) Time {
	mayBeDead := n.alive.lostAt != 0 && n.alive.seen && !n.alive.dead
	switch {
	case n.dial.way != notDialing || mayBeDead:
		return c.now
	case n.link != nil && n.link.flight.number != 0: // late ticks must not look like a slow link
		return c.now
	case n.link != nil && c.cfg.Self.Compare(n.id) < 0: // this side sends the heartbeats
		return n.link.beatAt
	case n.across.joint == linkedToComponent: // it is not dialled
	case n.link == nil && n.record != nil && n.known && len(n.record.Addresses) > 0:
		return n.dial.at
	}
	return c.now.Add(maxRest)
}
