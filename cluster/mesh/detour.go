package mesh

import "slices"

// A traffic shaper lets a lone packet pass at once, so a notice over a slow link can arrive
// before the relay's copy. A pull over that link would then hold the log for up to a minute,
// although the relay has the commits a moment later. These two rules prevent that.

// relayWait is the time that a log waits for a relay to offer its next commit.
type relayWait struct {
	sequence uint64
	until    Time
}

// awaitsRelay reports whether a pull over a slow link should wait, because a fast path leads
// to the same neighbor. It waits for at most pullTime.
func (c *Core) awaitsRelay(l *log, from *node) bool {
	if !from.link.slow() || !c.routes().Near.Has(from.place) {
		return false
	}
	if l.relay.sequence != l.held+1 {
		l.relay = relayWait{l.held + 1, c.now.Add(pullTime)}
	}
	return c.now < l.relay.until
}

// overtaken reports whether a pull uses a slow link although fast neighbors now offer all its logs.
func (c *Core) overtaken(p *pull) bool {
	return p.from.link.slow() && !slices.ContainsFunc(p.logs, func(l *log) bool {
		other := c.best(l, p.from)
		return other == nil || other.link.slow()
	})
}
