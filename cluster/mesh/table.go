package mesh

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/storage/format"
)

// node is what this core knows of a node. Its place in table.nodes never changes.
type node struct {
	id      format.NodeID
	place   int
	known   bool // messages about it are read
	sponsor format.NodeID
	// entry is its record in the map, and record the same decoded. Both are nil if there is
	// none, or if an operator removed the node.
	entry  *replicated.Entry
	record *Record
	// legacy says that record comes from disk in format 1. Then entry has no value, and is not in the map.
	legacy bool
	// recordAt is when the record arrived, and recordFrom the neighbor that sent it, or nil.
	recordAt   Time
	recordFrom *node
	link       *link
	met        bool // there was a link
	doubtedAt  Time // from the gauge of the last link
	dial       dial
	soughtAt   Time // when a long pull last dialled it
	distance   distance
	stated     statement
	across     across
	alive      alive
	readmitAt  Time // when its admission by this node counts as lost; 0: none is missing
	// lagsAt is since when it lacks commits that are here, and leadsAt the opposite; 0: it does not.
	lagsAt, leadsAt Time
	faults          int // since faultsAt: messages that no honest node sends
	faultsAt        Time

	holds []uint64 // by number of a log: how far it is known to hold it
	told  []uint64 // likewise: up to where it was notified, or left open in a copy
	// heldBefore has the logs of which it held more than this node when a new link reset holds. See Core.Behind.
	heldBefore map[*log]uint64
}

// table holds the nodes, and the map of their entries.
type table struct {
	nodes    []*node // by place; this node is the first
	byID     map[format.NodeID]*node
	byShort  map[events.ShortID]*node
	admitted map[format.NodeID]bool
	banned   map[format.NodeID]bool
	entries  *replicated.Map
	asked    map[replicated.Short]bool // entries that a neighbor was asked for since askedAt
	askedAt  Time
	paths    *routing.Paths // from here; nil: an own link has changed
	pathsOld bool           // another record has changed; the next tick computes them again

	removed    map[format.NodeID]*removal
	removalsAt Time // when tickRemovals looked last
}

func (t *table) init() {
	t.byID, t.byShort = map[format.NodeID]*node{}, map[events.ShortID]*node{}
	t.admitted, t.banned = map[format.NodeID]bool{}, map[format.NodeID]bool{}
	t.removed = map[format.NodeID]*removal{}
	t.entries, t.asked = replicated.New(stable), map[replicated.Short]bool{}
}

func (c *Core) self() *node { return c.table.nodes[0] }

// addNode returns the state of a node, or nil if there are too many.
func (c *Core) addNode(id format.NodeID) *node {
	t := &c.table
	if n := t.byID[id]; n != nil {
		return n
	}
	if len(t.nodes) >= MaxNodes {
		c.alarm(Alarm{Kind: AlarmFull, Text: "the mesh has the most nodes that it can have"})
		return nil
	}
	n := &node{id: id, place: len(t.nodes), known: len(t.nodes) == 0}
	t.nodes = append(t.nodes, n)
	t.byID[id], t.byShort[events.ShortOf(id)] = n, n
	t.paths = nil
	return n
}

// know makes messages about a node count from now on.
func (c *Core) know(id format.NodeID) {
	if c.table.banned[id] {
		return
	}
	if n := c.addNode(id); n != nil && !n.known {
		n.known = true
		c.persistNode(n)
	}
}

// persistNode keeps a node and its record for the next start.
func (c *Core) persistNode(n *node) {
	value := []byte{}
	if n.entry != nil && !n.legacy {
		value = n.entry.Append(nil)
	}
	c.persist("known/"+n.id.String(), value, false)
}

func (c *Core) persist(key string, value []byte, sync bool) {
	c.out.Persist = append(c.out.Persist, Persist{key, value, sync})
}

func (c *Core) admit(m Member) {
	t := &c.table
	if t.admitted[m.Node] {
		return
	}
	t.admitted[m.Node] = true
	delete(t.banned, m.Node)
	if n := t.byID[m.Node]; n == nil && c.unseen(m.Sponsor) >= maxUnseen {
		c.drop(nil, DropFull) // its record still makes it known, when it has a link
		return
	}
	c.know(m.Node)
	if n := t.byID[m.Node]; n != nil {
		n.sponsor = m.Sponsor
	}
}

// unseen counts the nodes of a sponsor to which no path has led yet. They are few, so that one
// member can't fill the mesh with nodes that do not exist.
func (c *Core) unseen(sponsor format.NodeID) (count int) {
	for _, n := range c.table.nodes[1:] {
		if n.known && n.sponsor == sponsor && !n.alive.seen && n.link == nil {
			count++
		}
	}
	return count
}

// ban takes a node out. What others hold of its logs is pulled on, so that all nodes end with
// the same commits.
func (c *Core) ban(id format.NodeID) {
	t := &c.table
	if id == c.cfg.Self || t.banned[id] {
		return
	}
	t.banned[id] = true
	delete(t.admitted, id)
	n := t.byID[id]
	if n == nil {
		return
	}
	name := c.nameOf(n)
	if n.link != nil {
		c.giveUp(n.link, "the node was banned")
	}
	t.entries.Remove(id)
	c.dropRemoval(id)
	c.setDistant(n, false)
	c.setStatement(n, "")
	n.entry, n.record, n.known, n.dial = nil, nil, false, dial{}
	t.paths = nil
	c.persist("known/"+id.String(), nil, false)
	c.alarm(Alarm{Kind: AlarmBanned, Node: id, Text: name + " is banned"})
}

// accepts reports whether an entry is read: its owner is known, or a known node is its sponsor.
func (c *Core) accepts(e *replicated.Entry) bool {
	t := &c.table
	if t.banned[e.Owner] {
		return false
	}
	if n := t.byID[e.Owner]; n != nil && n.known {
		return true
	}
	if e.Kind != replicated.KindNode || e.Key != "" || e.Value == nil {
		return false
	}
	r, err := parseRecord(e.Value)
	if err != nil {
		return false
	}
	sponsor := t.byID[r.Sponsor]
	return sponsor != nil && sponsor.known && r.Sponsor != e.Owner && (c.unseen(r.Sponsor) < maxUnseen || c.linked(e.Owner, r)) &&
		c.cfg.Verify(r.Sponsor, AdmissionBytes(e.Owner), &r.Admission)
}

// linked reports whether another node also lists one of the links in a record.
func (c *Core) linked(owner format.NodeID, r *Record) bool {
	return slices.ContainsFunc(r.Links, func(l LinkCost) bool {
		n := c.table.byShort[l.To]
		if n == nil || n.record == nil {
			return false
		}
		_, up := n.record.link(owner)
		return up
	})
}

// learn takes an entry from a neighbor, or nil, and passes it on if it is news.
func (c *Core) learn(e *replicated.Entry, from *link) {
	t := &c.table
	sender := (*node)(nil)
	if from != nil {
		sender = from.node
	}
	if e.Owner == c.cfg.Self {
		c.learnOwn(e)
		return
	}
	if !t.entries.Wants(e) {
		if from != nil && t.entries.Get(e.Ref()) != nil {
			from.said[e.Ref()] = e
		}
		return
	}
	if !c.accepts(e) {
		c.drop(sender, DropUnknown)
		return
	}
	if from != nil && !c.mayCheck(from) {
		return
	}
	if !c.cfg.Verify(e.Owner, e.SignedBytes(nil), &e.Sig) {
		c.drop(sender, DropSignature)
		return
	}
	var r *Record
	if e.Kind == replicated.KindNode && e.Key == "" && e.Value != nil {
		var err error
		if r, err = parseRecord(e.Value); err != nil {
			c.drop(sender, DropFrame)
			return
		}
	}
	n, before := c.addNode(e.Owner), t.entries.Get(e.Ref())
	if n == nil || !t.entries.Put(e) {
		c.drop(sender, DropFull)
		return
	}
	if e.Kind == replicated.KindCopy {
		c.noteCopy(n, parseCopy(before))
	}
	c.noteStatement(n, e)
	n.known = true
	if from != nil {
		from.said[e.Ref()] = e
	}
	if r != nil {
		n.recordAt, n.recordFrom = c.now, sender
		c.setRecord(n, e, r)
	}
	if e.Kind == replicated.KindForgotten {
		c.obeyForgotten()
	}
	c.spread(e, from)
}

// setRecord stores the record of another node.
func (c *Core) setRecord(n *node, e *replicated.Entry, r *Record) {
	if n.entry == nil {
		n.distance.metAt = c.now
	}
	isNew := n.record == nil || n.entry.Incarnation != e.Incarnation
	n.entry, n.record, n.sponsor, n.legacy = e, r, r.Sponsor, false
	c.table.pathsOld = true
	c.persistNode(n)
	c.obeyForgotten()
	if n.record == nil || !isNew {
		return
	}
	c.dropRemoval(n.id)
	if n.link == nil {
		n.dial.soon(c.now)
	}
	if c.watching {
		c.out.Events = append(c.out.Events, events.NewNeighbor(c.cfg.Self, c.EventRecord(n.id)))
	}
}

func (c *Core) restoreState(p Persist) {
	switch kind, key, _ := strings.Cut(p.Key, "/"); {
	case kind == "self" && len(p.Value) == 8:
		c.own.incarnation = binary.BigEndian.Uint64(p.Value)
		return
	case kind == "own":
		if c.own.kept == nil {
			c.own.kept = map[string][]byte{}
		}
		c.own.kept[key] = p.Value
		return
	case kind == "gone":
		c.restoreRemoval(key, p.Value)
		return
	case kind == "node":
		if c.restoreLegacy(p.Value) {
			return
		}
	case kind == "known" && c.restoreDistant(key), kind == "known" && c.restoreStatement(key, p.Value):
		return
	case kind == "known":
		id, err := format.ParseNodeID(key)
		if err != nil || c.table.banned[id] {
			return
		}
		n := c.addNode(id)
		if n == nil || len(p.Value) == 0 {
			if n != nil {
				n.known = true
			}
			return
		}
		n.known = true
		r := wire.NewReader(p.Value)
		if e := replicated.Read(&r); r.Done() == nil && e.Owner == id {
			if record, err := parseRecord(e.Value); err == nil && c.table.entries.Put(e) {
				n.entry, n.record, n.sponsor, n.legacy, n.recordAt = e, record, record.Sponsor, false, c.now
				return
			}
		}
	}
	c.drop(nil, DropState)
	c.alarm(Alarm{Kind: AlarmState, Text: "stored state " + p.Key + " does not decode; neighbors send it again"})
}

// routes returns the paths from this node.
func (c *Core) routes() *routing.Paths {
	t := &c.table
	if t.paths == nil {
		t.paths = c.graph().From(0)
	}
	return t.paths
}

// graph returns the own links, and those that the records of both ends list.
func (c *Core) graph() *routing.Graph {
	t := &c.table
	g := routing.NewGraph(len(t.nodes))
	for _, a := range t.nodes[1:] {
		if a.link != nil && a.known {
			g.Link(0, a.place, a.link.routingCost())
		}
		if a.record == nil {
			continue
		}
		for _, l := range a.record.Links {
			b := t.byShort[l.To]
			if b == nil || b.record == nil || b.place == 0 || b.place >= a.place {
				continue
			}
			if back, up := b.record.link(a.id); up { // both ends must list it; the higher cost counts
				g.Link(a.place, b.place, max(l.Step, back).Cost())
			}
		}
	}
	return g
}

// linkCost returns the cost that graph gives to the link between two places, or routing.Far. It is for questions
// that come up at every tick, for which a whole graph would be too expensive.
func (t *table) linkCost(from, to int) time.Duration {
	a, b := t.nodes[max(from, to)], t.nodes[min(from, to)]
	if b.place == 0 {
		if a.link == nil || !a.known {
			return routing.Far
		}
		return a.link.routingCost()
	}
	if a.record == nil || b.record == nil {
		return routing.Far
	}
	forth, listed := a.record.link(b.id)
	back, listedBack := b.record.link(a.id)
	if !listed || !listedBack {
		return routing.Far
	}
	return max(forth, back).Cost()
}

// isWithinTwoLinks reports whether another node is a neighbor, or has a link to one.
func (t *table) isWithinTwoLinks(n *node) bool {
	if t.linkCost(0, n.place) < routing.Far {
		return true
	}
	return slices.ContainsFunc(t.nodes[1:], func(via *node) bool {
		return t.linkCost(0, via.place) < routing.Far && t.linkCost(via.place, n.place) < routing.Far
	})
}

// routingCost counts a link as slow if either end finds it so.
func (l *link) routingCost() time.Duration {
	if l.slowThere {
		return max(l.cost, slowCost)
	}
	return l.cost
}
