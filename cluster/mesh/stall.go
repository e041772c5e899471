package mesh

import (
	"slices"
	"time"
)

// Replication is stalled if commits are missing at one end of a working link, and none arrive.
// The core only measures this, for operators.

// tickStalls adds time to the logs of which a neighbor has more.
func (c *Core) tickStalls(passed time.Duration) {
	for _, l := range c.vector.logs {
		if !l.closed && c.lacks(l) {
			l.stalled += passed
		}
	}
}

// delivering notes that a pull from a neighbor makes progress. Its other logs wait their turn.
func (c *Core) delivering(n *node) {
	for _, l := range c.vector.logs {
		if n.holding(l) > l.held {
			l.stalled = 0
		}
	}
}

// stalledIn returns the longest stall of the logs of which a neighbor has more.
func (c *Core) stalledIn(n *node) (longest time.Duration) {
	for _, l := range c.vector.logs {
		if !l.closed && n.holding(l) > l.held {
			longest = max(longest, l.stalled)
		}
	}
	return longest
}

// stalledOut returns for how long comparisons have shown a neighbor stuck behind this node.
func (c *Core) stalledOut(n *node) time.Duration {
	w := &n.link.lag
	if w.confirmedAt == 0 || c.now.Sub(w.confirmedAt) > 2*n.link.beatEvery() || c.lag(n) == 0 {
		return 0
	}
	return c.now.Sub(w.since)
}

// mayIgnoreOrigin reports whether a neighbor on a fast link is not known to hold any commit of some origin. If it does
// not know that origin, it is as silent about it as about one that is equal. Only its own list of origins tells the
// two apart, and it sends that in answer to a heartbeat. So this node then sends heartbeats, whatever its ID.
func (c *Core) mayIgnoreOrigin(n *node) bool {
	if n.lagsAt == 0 || c.now.Sub(n.lagsAt) < beatEvery || n.link.slow() {
		return false
	}
	holdsSome := func(l *log) bool { return n.holding(l) > 0 }
	return slices.ContainsFunc(c.vector.origins, func(o *origin) bool {
		return o.sum != 0 && !slices.ContainsFunc(o.logs, holdsSome)
	})
}

// lagWatch follows what comparisons say about the commits that a neighbor lacks. node.holds would
// not do: it is a lower bound, and stays behind while the neighbor pulls from others.
type lagWatch struct {
	seen        map[lagKey]lagSighting
	progressAt  Time
	since       Time // the neighbor has been stuck from here ...
	confirmedAt Time // ... to here; 0: it is not known to be stuck
}

// lagKey is an origin or a log, because each end of a comparison sees only one of them.
type lagKey struct {
	origin *origin
	log    *log
}

// lagState is what the neighbor has: the hash of an origin's logs, or the sequence of a log.
type lagState struct {
	sum      [6]byte
	sequence uint64
}

type lagSighting struct {
	state lagState
	first Time
}

// observe notes a state of the neighbor that differs from the own one.
func (w *lagWatch) observe(now Time, key lagKey, state lagState) {
	before, seen := w.seen[key]
	if seen && before.state == state {
		if since := max(before.first, w.progressAt); w.confirmedAt != now || since < w.since {
			w.since, w.confirmedAt = since, now
		}
		return
	}
	if seen {
		w.progressed(now)
	}
	if w.seen == nil {
		w.seen = map[lagKey]lagSighting{}
	}
	w.seen[key] = lagSighting{state, now}
}

func (w *lagWatch) progressed(now Time) { w.progressAt, w.confirmedAt = now, 0 }
