package mesh

import (
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage/format"
)

// The node at which an operator removes another states that in an entry. Every node that obeys the entry stores the
// removal. It states it itself only if no reachable node does, so that the map does not hold a copy from each node.

// restateAfter is how long a stored removal may lack an entry. Each node adds up to twice as much at random, so that
// mostly one states it.
const restateAfter = 5 * time.Second

// removalSuffix ends the key of a stored removal.
const removalSuffix = "/incarnation"

// removal is the stored fact that a node was removed, and has not come back.
type removal struct {
	incarnation uint64 // of the record that was hidden
	restateAt   Time   // 0 while a reachable node states it
}

// forget removes a node by an entry of this one.
func (c *Core) forget(id format.NodeID) bool {
	n := c.table.byID[id]
	if n == nil || n == c.self() || n.record == nil {
		return false
	}
	value := binary.BigEndian.AppendUint64(nil, n.entry.Incarnation)
	c.put(replicated.KindForgotten, id.String(), value)
	c.persist("own/"+id.String(), value, true)
	c.obeyForgotten()
	return true
}

// Forgotten reports whether an operator has removed a node, and it has not come back.
func (c *Core) Forgotten(id format.NodeID) bool {
	n := c.table.byID[id]
	return n != nil && n.entry != nil && n.record == nil
}

// parseRemoval returns the node that an entry removes, and the last incarnation for which that holds.
func parseRemoval(e *replicated.Entry) (id format.NodeID, upTo uint64, ok bool) {
	id, err := format.ParseNodeID(e.Key)
	if err != nil || len(e.Value) != 8 {
		return id, 0, false
	}
	return id, binary.BigEndian.Uint64(e.Value), true
}

// obeyForgotten hides the records of removed nodes, whoever removed them. If this node was removed although it
// runs, it comes back with a new incarnation.
func (c *Core) obeyForgotten() {
	t, removed := &c.table, uint64(0)
	for _, owner := range t.entries.Owners() {
		for _, e := range t.entries.Of(owner, replicated.KindForgotten) {
			id, upTo, ok := parseRemoval(e)
			if !ok {
				continue
			}
			if id == c.cfg.Self && upTo <= c.own.incarnation { // a later one is forged
				removed = max(removed, upTo)
			}
			c.hide(id, upTo)
		}
	}
	for _, id := range c.removedNodes() {
		c.hide(id, t.removed[id].incarnation)
	}
	if c.own.started && removed >= c.own.incarnation {
		c.renew(removed + 1)
	}
}

func (c *Core) removedNodes() []format.NodeID {
	return slices.SortedFunc(maps.Keys(c.table.removed), format.NodeID.Compare)
}

// hide takes a node off the lists, unless its incarnation is above upTo. It stores the incarnation of the record, not
// upTo: a forged entry could hide the node for ever, also after the ban of its owner.
func (c *Core) hide(id format.NodeID, upTo uint64) {
	t := &c.table
	n := t.byID[id]
	if n == nil || n.record == nil || n == c.self() || n.entry.Incarnation > upTo {
		return
	}
	if n.link != nil {
		c.giveUp(n.link, "an operator removed the node")
	}
	n.record, n.alive, t.paths = nil, alive{}, nil
	stored := t.removed[id]
	if stored == nil || stored.incarnation < n.entry.Incarnation {
		t.removed[id] = &removal{incarnation: n.entry.Incarnation}
		c.persist(removalKey(id), binary.BigEndian.AppendUint64(nil, n.entry.Incarnation), true)
	}
}

func removalKey(id format.NodeID) string { return "gone/" + id.String() + removalSuffix }

// dropRemoval ends the removal of a node that has come back, or is banned.
func (c *Core) dropRemoval(id format.NodeID) {
	if c.table.removed[id] != nil {
		delete(c.table.removed, id)
		c.persist(removalKey(id), nil, false)
	}
}

// restoreRemoval ignores the keys of format 1, which deleted the record of a forgotten node.
func (c *Core) restoreRemoval(key string, value []byte) {
	text, found := strings.CutSuffix(key, removalSuffix)
	id, err := format.ParseNodeID(text)
	if found && err == nil && len(value) == 8 && !c.table.banned[id] {
		c.table.removed[id] = &removal{incarnation: binary.BigEndian.Uint64(value)}
	}
}

// tickRemovals states the stored removals that no reachable node states. Nodes that join later and
// the quorum know only those in the map.
func (c *Core) tickRemovals() {
	t := &c.table
	if len(t.removed) == 0 || !c.own.started || c.now.Sub(t.removalsAt) < time.Second {
		return
	}
	t.removalsAt = c.now
	stated := map[format.NodeID]uint64{}
	for _, e := range c.List(replicated.KindForgotten) {
		if id, upTo, ok := parseRemoval(e); ok {
			stated[id] = max(stated[id], upTo)
		}
	}
	for _, id := range c.removedNodes() {
		switch r := t.removed[id]; {
		case stated[id] >= r.incarnation:
			r.restateAt = 0
		case r.restateAt == 0:
			r.restateAt = c.now.Add(c.between(restateAfter, 3*restateAfter))
		case c.now >= r.restateAt:
			r.restateAt = 0
			c.put(replicated.KindForgotten, id.String(), binary.BigEndian.AppendUint64(nil, r.incarnation))
		}
	}
}
