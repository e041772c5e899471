package mesh

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// own is the state of this node's entries.
type own struct {
	incarnation uint64
	record      Record
	started     bool
	hasStated   bool              // a site, in an earlier run
	kept        map[string][]byte // removed nodes, as a start finds them on disk
	signedAt    Time
	row         int  // records that were signed soon after one another, up to 2
	linksDue    bool // a link has come or gone since the record was signed
	costsDue    bool // only a cost has changed
	slowDue     bool // the record is wrong about whether a link is slow
	renewed     int  // incarnations since the start, because others knew a newer one

	ratesAt       Time // when the rates of the links were last stated
	ratesLookedAt Time
}

// setSelf begins a new incarnation. It is stored before anybody hears of it.
func (c *Core) setSelf(self Self) error {
	o := &c.own
	if len(self.Name) > events.MaxName || len(self.Version) > events.MaxVersion || len(self.Addresses) > events.MaxAddresses ||
		slices.ContainsFunc(self.Addresses, func(a string) bool { return len(a) > events.MaxAddress }) {
		return fmt.Errorf("mesh: own record is too long")
	}
	o.record, o.started = self.Record, true
	c.renew(max(o.incarnation+1, self.UnixMillis))
	c.obeyForgotten()
	return nil
}

// renew states all own entries under a new incarnation.
func (c *Core) renew(incarnation uint64) {
	o := &c.own
	before := c.table.entries.Of(c.cfg.Self)
	o.incarnation = incarnation
	c.persist("self", binary.BigEndian.AppendUint64(nil, incarnation), true)
	c.signRecord()
	for _, key := range slices.Sorted(maps.Keys(o.kept)) {
		c.put(replicated.KindForgotten, key, o.kept[key])
	}
	o.kept = nil
	for _, e := range before {
		if e.Kind != replicated.KindNode && e.Value != nil {
			c.put(e.Kind, e.Key, e.Value)
		}
	}
	c.withdrawStatement()
}

// Set states a fact of this node, or takes it back if value is nil. All nodes get it. It holds
// until the node stops.
func (c *Core) Set(now Time, kind replicated.Kind, key string, value []byte) error {
	defer c.begin(now)()
	if len(key) > replicated.MaxKey || len(value) > replicated.MaxValue {
		return fmt.Errorf("mesh: entry with a key of %d bytes and a value of %d: too long", len(key), len(value))
	}
	ref := replicated.Ref{Owner: c.cfg.Self, Kind: kind, Key: key}
	if value != nil && !c.table.entries.HasRoom(ref) {
		c.renew(c.own.incarnation + 1) // a new incarnation has no deleted entries
	}
	if value != nil && !c.table.entries.HasRoom(ref) {
		return fmt.Errorf("mesh: this node has %d entries, which is the limit", replicated.MaxEntries)
	}
	c.put(kind, key, value)
	return nil
}

// List returns the entries of a kind, by owner and key. It leaves out nodes that no path leads to.
func (c *Core) List(kind replicated.Kind) (all []*replicated.Entry) {
	for _, id := range c.table.entries.Owners() {
		if n := c.table.byID[id]; n != nil && c.lists(n) {
			all = append(all, c.table.entries.Of(id, kind)...)
		}
	}
	return slices.DeleteFunc(all, func(e *replicated.Entry) bool { return e.Value == nil })
}

// Stated returns the value of a node's entry with the empty key, or nil. Unlike [Core.List], it also has the last word
// of a node that cannot be reached.
func (c *Core) Stated(node format.NodeID, kind replicated.Kind) []byte {
	if e := c.Statement(node, kind); e != nil {
		return e.Value
	}
	return nil
}

// Statement returns the entry whose value [Core.Stated] returns, or nil.
func (c *Core) Statement(node format.NodeID, kind replicated.Kind) *replicated.Entry {
	return c.table.entries.Get(replicated.Ref{Owner: node, Kind: kind})
}

// lists reports whether a path leads to a node. The shell asks after each record that arrives, and all nodes sign
// one when a node comes or goes. So outdated paths are only computed again for a node that is further away.
func (c *Core) lists(n *node) bool {
	if n == c.self() || c.table.paths == nil && c.table.isWithinTwoLinks(n) {
		return true
	}
	return c.routes().Cost[n.place] < routing.Far
}

// ListHash changes whenever [Core.List] would return other values, for any kind but that of records.
func (c *Core) ListHash() uint64 {
	sum := c.table.entries.Digest()
	for _, n := range c.table.nodes {
		if c.lists(n) {
			sum += binary.BigEndian.Uint64(n.id[:])
		}
	}
	return sum
}

// learnOwn hears of an own entry. If it is newer than what this node has, it was restored from
// a backup, or another process uses its key.
func (c *Core) learnOwn(e *replicated.Entry) {
	o := &c.own
	if !o.started || !c.table.entries.Wants(e) || !c.cfg.Verify(e.Owner, e.SignedBytes(nil), &e.Sig) {
		return
	}
	if o.renewed++; o.renewed >= 4 {
		c.alarm(Alarm{Kind: AlarmTwin, Node: c.cfg.Self, Text: "another process uses this node's key"})
	}
	c.renew(e.Incarnation + 1)
}

// put states an own entry and sends it to all neighbors.
func (c *Core) put(kind replicated.Kind, key string, value []byte) *replicated.Entry {
	e := &replicated.Entry{Owner: c.cfg.Self, Incarnation: c.own.incarnation, Kind: kind, Key: key, Version: 1, Value: value}
	if old := c.table.entries.Get(e.Ref()); old != nil && old.Incarnation == e.Incarnation {
		e.Version = old.Version + 1
	}
	e.Sig = c.cfg.Sign(e.SignedBytes(nil))
	c.table.entries.Put(e)
	c.noteStatement(c.self(), e)
	c.spread(e, nil)
	return e
}

// signSoon signs the own record again if links have changed: at most once a second, while many
// links come and go once in 4 s, for links that become slow or fast once in 10 s, and for other costs once a minute.
func (c *Core) signSoon() {
	o := &c.own
	since := c.now.Sub(o.signedAt)
	if o.started && (o.linksDue && since >= signEvery<<o.row || o.slowDue && since >= signCalm || o.costsDue && since >= signCosts) {
		if o.row++; since > signCalm {
			o.row = 0
		}
		o.row = min(o.row, 2)
		c.signRecord()
	}
}

func (c *Core) signRecord() {
	o := &c.own
	o.signedAt, o.linksDue, o.costsDue, o.slowDue = c.now, false, false, false
	r := o.record
	r.Links = nil
	for _, n := range c.table.nodes {
		if n.link != nil && n.known {
			n.link.signed = events.StepOf(n.link.cost)
			r.Links = append(r.Links, LinkCost{events.ShortOf(n.id), n.link.signed})
		}
	}
	slices.SortFunc(r.Links, func(a, b LinkCost) int { return cmp.Compare(string(a.To[:]), string(b.To[:])) })
	self := c.self()
	self.record, self.recordAt = &r, c.now
	self.entry = c.put(replicated.KindNode, "", r.Append(nil))
}

// linksChanged notes that the own record and all paths are outdated.
func (c *Core) linksChanged() {
	c.own.linksDue = true
	c.table.paths = nil
}

// spread sends an entry to those neighbors that have no fast link to its owner. Of the owner's
// neighbors, only the one with the lowest ID passes it on to a node.
func (c *Core) spread(e *replicated.Entry, from *link) {
	owner := c.table.byID[e.Owner]
	if owner == nil {
		return
	}
	var others []*node // that have a lower ID and a fast link to the owner
	if owner != c.self() && owner.record != nil {
		for _, m := range c.table.nodes[1:] {
			if m.id.Compare(c.cfg.Self) < 0 && owner.record.fast(m) && m.record.fast(owner) {
				others = append(others, m)
			}
		}
	}
	for _, n := range c.table.nodes[1:] {
		if n.link == nil || n.link == from || n == owner || owner != c.self() && owner.record.fast(n) ||
			slices.ContainsFunc(others, func(m *node) bool { return m != n && m.record.fast(n) }) {
			continue
		}
		n.link.queueEntry(c, e)
	}
}

// fast reports whether a record lists a fast link to a node. The record may be nil.
func (r *Record) fast(to *node) bool {
	if r == nil {
		return false
	}
	step, up := r.link(to.id)
	return up && step.Cost() < slowCost
}
