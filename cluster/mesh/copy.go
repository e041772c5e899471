package mesh

import (
	"encoding/binary"
	"slices"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage/format"
)

// A node learns what it lacks from its neighbors, but those may be copying, too. So a node that copies tells all
// others how many commits it is going to hold.

// Copy is what a copying node tells the others.
type Copy struct {
	Goal  uint64 // the commits that it is going to hold, as far as it knows
	First bool   // it has never been whole, so what it holds proves nothing
}

// Holding is what a node knows about how much of the wiki it holds.
type Holding struct {
	Held uint64 // commits of all logs
	// Rumored is how many commits more a reachable node is going to hold.
	Rumored uint64
	// Confirmed means that a neighbor has listed all its logs, and that this neighbor has been whole, or that no
	// node has. [Core.Lacking] then counts all that is missing.
	Confirmed bool
	// Copiers are the reachable nodes that are copying.
	Copiers []format.NodeID
}

// SetCopy tells all nodes of this node's copy. The zero Copy means that it has ended.
func (c *Core) SetCopy(now Time, copy Copy) {
	defer c.begin(now)()
	var value []byte
	if copy != (Copy{}) {
		value = binary.AppendUvarint([]byte{0}, copy.Goal)
	}
	if copy.First {
		value[0] = 1
	}
	c.put(replicated.KindCopy, "", value)
}

// Holding describes how much of the wiki is here.
func (c *Core) Holding() Holding {
	var h Holding
	for _, l := range c.vector.logs {
		h.Held += l.held
	}
	listed, wholeExists := false, false
	for _, n := range c.table.nodes[1:] {
		copy := c.copyOf(n)
		if copy != (Copy{}) && c.lists(n) {
			h.Copiers = append(h.Copiers, n.id)
			h.Rumored = max(h.Rumored, copy.Goal-min(copy.Goal, h.Held))
		}
		if n.link != nil && n.link.listing.done {
			listed = true
			h.Confirmed = h.Confirmed || !copy.First
		}
		wholeExists = wholeExists || n.record != nil && !(copy.First && c.lists(n))
	}
	h.Confirmed = h.Confirmed || listed && !wholeExists
	return h
}

func (c *Core) copyEntry(n *node) *replicated.Entry {
	return c.table.entries.Get(replicated.Ref{Owner: n.id, Kind: replicated.KindCopy})
}

// copyOf returns what counts as the copy of a node; see [Core.noteCopy].
func (c *Core) copyOf(n *node) Copy {
	if n.link != nil && n.link.listing.ended != (Copy{}) {
		return n.link.listing.ended
	}
	return parseCopy(c.copyEntry(n))
}

// noteCopy follows a change of a node's copy. The news of its end can overtake that of the commits which have
// ended it, and then this node would seem to lack nothing. So a neighbor's copy counts until it has listed its
// logs again.
func (c *Core) noteCopy(n *node, before Copy) {
	now := parseCopy(c.copyEntry(n))
	hasEnded := before.First && !now.First || before.Goal > 0 && now.Goal == 0
	if l := n.link; l != nil && hasEnded {
		l.listing = listing{ended: before}
		l.queue.beat, l.waits = true, true
	}
}

func parseCopy(e *replicated.Entry) Copy {
	if e == nil || len(e.Value) < 2 {
		return Copy{}
	}
	goal, _ := binary.Uvarint(e.Value[1:])
	return Copy{Goal: goal, First: e.Value[0]&1 != 0}
}

// listing follows the first comparison of a link, or that after a copy, until the neighbor has told how far it holds each log.
type listing struct {
	done     bool
	expected [][6]byte // the origins of which it has logs; nil: it has not named them yet
	told     map[[6]byte]bool
	ended    Copy // the neighbor's copy, after which it lists them again
}

func (l *listing) expect(origins []originSum) {
	if l.done {
		return
	}
	l.expected = make([][6]byte, len(origins))
	for i, o := range origins {
		l.expected[i] = o.id
	}
	l.check()
}

func (l *listing) heard(origin [6]byte) {
	if l.done {
		return
	}
	if l.told == nil {
		l.told = map[[6]byte]bool{}
	}
	l.told[origin] = true
	l.check()
}

func (l *listing) check() {
	if l.expected != nil && !slices.ContainsFunc(l.expected, func(origin [6]byte) bool { return !l.told[origin] }) {
		l.finish()
	}
}

func (l *listing) finish() { *l = listing{done: true} }
