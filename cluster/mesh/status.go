package mesh

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage/format"
)

// NodeState is the state of a node as this one sees it.
type NodeState string

// The states of a node.
const (
	StateSelf        NodeState = "self"
	StateAlive       NodeState = "alive"
	StateUnreachable NodeState = "unreachable" // for a moment
	StateDead        NodeState = "dead"
	StateCarried     NodeState = "carried" // only sticks reach it; the shell knows that, not the core
)

// NodeInfo is an item of network/nodes.
type NodeInfo struct {
	ID         format.NodeID `json:"id"`
	Name       string        `json:"name"` // "e1", or "e1~abcd" if two nodes have the name
	Address    string        `json:"address"`
	State      NodeState     `json:"state"`
	Version    string        `json:"version"`
	MergeRules uint64        `json:"merge_rules"`
	RTT        float64       `json:"rtt_ms"` // of the own link; 0 without one
	Via        string        `json:"via"`    // the first node on the path, if there is no own link
}

// LinkRow is an item of network/links: one direction of a link, as From measures it.
type LinkRow api.Link

// RouteInfo is an item of network/routes.
type RouteInfo api.Route

// NeighborInfo is an item of status.neighbors.
type NeighborInfo struct {
	ID     format.NodeID `json:"id"`
	Name   string        `json:"name"`
	State  string        `json:"state"` // "up" or "slow"
	RTT    float64       `json:"rtt_ms"`
	Speed  int64         `json:"bytes_per_s"` // as transfers measured it; 0 = unknown
	Behind uint64        `json:"behind_commits"`
	// BehindFor is for how many seconds it has lacked commits that are here.
	BehindFor float64 `json:"behind_s"`
}

func millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// NodeName returns the name of a node for people.
func (c *Core) NodeName(id format.NodeID) string {
	if n := c.table.byID[id]; n != nil {
		return c.nameOf(n)
	}
	return id.Short()
}

func (c *Core) nameOf(n *node) string {
	if n.record == nil || n.record.Name == "" {
		return n.id.Short()
	}
	for _, m := range c.table.nodes {
		if m != n && m.record != nil && m.record.Name == n.record.Name {
			return n.record.Name + "~" + n.id.Short()
		}
	}
	return n.record.Name
}

// EventRecord returns the record of a node in the form of events, or nil.
func (c *Core) EventRecord(id format.NodeID) *events.Record {
	n := c.table.byID[id]
	if n == nil || n.record == nil {
		return nil
	}
	r := n.record
	return &events.Record{ID: id, Name: r.Name, Addresses: r.Addresses, Incarnation: n.entry.Incarnation, Version: r.Version, MergeRules: r.MergeRules}
}

// Entries returns all entries of the map, and Known all nodes whose messages are read. The
// answer to a join holds both.
func (c *Core) Entries() (all []*replicated.Entry) {
	for _, id := range c.table.entries.Owners() {
		all = append(all, c.table.entries.Of(id)...)
	}
	return all
}

// Known returns the nodes whose messages are read.
func (c *Core) Known() (all []format.NodeID) {
	for _, n := range c.table.nodes {
		if n.known {
			all = append(all, n.id)
		}
	}
	return all
}

func (c *Core) stateOf(n *node) NodeState {
	switch {
	case n == c.self():
		return StateSelf
	case c.routes().Cost[n.place] < routing.Far:
		return StateAlive
	case n.alive.dead:
		return StateDead
	}
	return StateUnreachable
}

// shown returns all nodes with a record, by name.
func (c *Core) shown() (all []*node) {
	for _, n := range c.table.nodes {
		if n.record != nil {
			all = append(all, n)
		}
	}
	slices.SortFunc(all, func(a, b *node) int { return cmp.Compare(c.nameOf(a), c.nameOf(b)) })
	return all
}

// Nodes is network/nodes.
func (c *Core) Nodes() []NodeInfo {
	all := []NodeInfo{}
	for _, n := range c.shown() {
		info := NodeInfo{ID: n.id, Name: c.nameOf(n), State: c.stateOf(n), Version: n.record.Version, MergeRules: n.record.MergeRules}
		if len(n.record.Addresses) > 0 {
			info.Address = n.record.Addresses[0]
		}
		if n.link != nil {
			info.RTT = millis(n.link.rtt)
		}
		if path := c.routes().To(n.place); len(path) > 1 {
			info.Via = c.nameOf(c.table.nodes[path[0]])
		}
		all = append(all, info)
	}
	return all
}

// Links is network/links.
func (c *Core) Links() []LinkRow {
	all := []LinkRow{}
	for _, a := range c.shown() {
		for _, l := range a.record.Links {
			b := c.table.byShort[l.To]
			if b == nil || b.record == nil {
				continue
			}
			row := LinkRow{From: c.nameOf(a), To: c.nameOf(b), State: "half", Cost: millis(l.Step.Cost()), Age: c.now.Sub(a.recordAt).Seconds()}
			rate := c.rateTo(a, b)
			row.Speed, row.SpeedAtLeast = rate.Bytes, rate.AtLeast
			row.RTT = millis(cmp.Or(c.measuredBy(a, b).roundTrip, c.measuredBy(b, a).roundTrip))
			if a.recordFrom != nil {
				row.Via = c.nameOf(a.recordFrom)
			}
			if _, up := b.record.link(a.id); up {
				row.State = "up"
			}
			all = append(all, row)
		}
	}
	slices.SortFunc(all, func(a, b LinkRow) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	return all
}

// Routes is network/routes.
func (c *Core) Routes() []RouteInfo {
	all := []RouteInfo{}
	for _, n := range c.shown() {
		if n == c.self() {
			continue
		}
		r := RouteInfo{To: c.nameOf(n), State: string(c.stateOf(n)), Path: []string{}}
		for _, hop := range c.routes().To(n.place) {
			r.Path = append(r.Path, c.nameOf(c.table.nodes[hop]))
			r.Age = max(r.Age, c.now.Sub(c.table.nodes[hop].recordAt).Seconds())
		}
		if len(r.Path) > 0 {
			r.Via, r.Cost = r.Path[0], millis(c.routes().Cost[n.place])
		}
		all = append(all, r)
	}
	return all
}

// Reachable returns all nodes that a path leads to, this one included.
func (c *Core) Reachable() (all []format.NodeID) {
	for _, n := range c.table.nodes {
		if n.record != nil && c.routes().Cost[n.place] < routing.Far {
			all = append(all, n.id)
		}
	}
	return all
}

// NextHop returns the first node on the fastest path to another one, or zero.
//
// Deprecated: use the field Next of [Core.PathTo].
func (c *Core) NextHop(to format.NodeID) (next format.NodeID) { return c.PathTo(to).Next }

// Distant reports whether only paths over slow links lead to some node.
func (c *Core) Distant() bool {
	for _, n := range c.table.nodes {
		if n.record != nil && c.routes().Cost[n.place] < routing.Far && !c.routes().Near.Has(n.place) && n != c.self() {
			return true
		}
	}
	return false
}

// LinkCost returns the cost of the link between two nodes, or routing.Far if there is none.
func (c *Core) LinkCost(a, b format.NodeID) time.Duration {
	x, y := c.table.byID[a], c.table.byID[b]
	if x == nil || y == nil || x.record == nil || y.record == nil {
		return routing.Far
	}
	there, up := x.record.link(b)
	back, both := y.record.link(a)
	if !up || !both {
		return routing.Far
	}
	return max(there.Cost(), back.Cost())
}

// Neighbors is status.neighbors.
func (c *Core) Neighbors() []NeighborInfo {
	all := []NeighborInfo{}
	for _, n := range c.shown() {
		if n.link == nil {
			continue
		}
		info := NeighborInfo{ID: n.id, Name: c.nameOf(n), State: "up", RTT: millis(n.link.rtt), Speed: cmp.Or(n.link.gauge.in.Bytes, n.link.speed), Behind: c.lag(n)}
		if info.Behind > 0 && n.lagsAt != 0 {
			info.BehindFor = c.now.Sub(n.lagsAt).Seconds()
		}
		if n.link.slow() {
			info.State = "slow"
		}
		all = append(all, info)
	}
	return all
}

// lag is how many commits a node is not known to hold.
func (c *Core) lag(n *node) (commits uint64) {
	for _, l := range c.vector.logs {
		commits += l.held - min(l.held, n.holding(l))
	}
	return commits
}

// Spread returns how many of all nodes are known to hold a commit.
func (c *Core) Spread(id format.LogID, sequence uint64) (have, of int) {
	l := c.vector.byID[id]
	for _, n := range c.table.nodes {
		if n.record == nil {
			continue
		}
		of++
		if l != nil && (n == c.self() && l.held >= sequence || n != c.self() && n.holding(l) >= sequence) {
			have++
		}
	}
	return have, of
}

// Untold returns how many nodes may hold a commit unknown to this one: they are reachable, but only neighbors tell.
func (c *Core) Untold(id format.LogID, sequence uint64) (count int) {
	for _, n := range c.table.nodes[1:] {
		if n.record != nil && n.link == nil && c.lists(n) && !c.Holds(n.id, id, sequence) {
			count++
		}
	}
	return count
}

// Holds reports whether another node is known to hold a commit.
func (c *Core) Holds(node format.NodeID, id format.LogID, sequence uint64) bool {
	n, l := c.table.byID[node], c.vector.byID[id]
	return n != nil && l != nil && n.holding(l) >= sequence
}

// VectorHash is equal on nodes that hold the same commits.
func (c *Core) VectorHash() uint64 { return c.vector.sum }

// TableHash is equal on nodes that have the same entries.
func (c *Core) TableHash() uint64 { return c.table.entries.Digest() }

// Drops counts what was not used.
func (c *Core) Drops() map[DropKey]uint64 { return maps.Clone(c.drops) }

// Counters returns totals since the start.
func (c *Core) Counters() Counters { return c.count }

// Lacking returns how many commits neighbors have that are missing here.
func (c *Core) Lacking() (commits uint64) {
	for _, l := range c.vector.logs {
		most := l.held
		for _, n := range c.table.nodes[1:] {
			if n.link != nil && !l.closed {
				most = max(most, n.holding(l))
			}
		}
		commits += most - l.held
	}
	return commits
}

// Slow reports whether there is a slow link to a node.
func (c *Core) Slow(id format.NodeID) bool {
	n := c.table.byID[id]
	return n != nil && n.link != nil && n.link.slow()
}

// Health is what this node knows of another one, for operators. Times are in seconds.
type Health struct {
	ID        format.NodeID
	Name      string
	State     NodeState
	Addresses []string
	Version   string
	Link      string // "up", "slow" or "down"
	Via       string // the first node on the path, without an own link
	RTT       float64
	GoneFor   float64 // since when no path leads to it
	Lacks     uint64  // commits that it is not known to hold
	LacksFor  float64
	Leads     uint64 // commits that it is known to hold, and that are missing here
	LeadsFor  float64
	Forked    bool // it signed two commits for one place of its log
	// StalledIn is for how long commits that it holds have not come closer, although a link was up.
	// StalledOut is for how long it has lacked commits of this node without storing any.
	StalledIn, StalledOut float64
}

// Health describes all other nodes, by name.
func (c *Core) Health() (all []Health) {
	for _, n := range c.shown() {
		if n == c.self() {
			continue
		}
		h := Health{ID: n.id, Name: c.nameOf(n), State: c.stateOf(n), Addresses: n.record.Addresses, Version: n.record.Version, Link: "down", Lacks: c.lag(n), Leads: c.lead(n)}
		if n.link != nil {
			h.Link, h.RTT = "up", n.link.rtt.Seconds()
			h.StalledIn, h.StalledOut = c.stalledIn(n).Seconds(), c.stalledOut(n).Seconds()
			if n.link.slow() {
				h.Link = "slow"
			}
		}
		if path := c.routes().To(n.place); len(path) > 1 {
			h.Via = c.nameOf(c.table.nodes[path[0]])
		}
		since := func(t Time) float64 {
			if t == 0 {
				return 0
			}
			return c.now.Sub(t).Seconds()
		}
		h.GoneFor, h.LacksFor, h.LeadsFor = since(n.alive.lostAt), since(n.lagsAt), since(n.leadsAt)
		if o, _ := c.vector.origin(n.id); o != nil {
			h.Forked = o.forked
		}
		all = append(all, h)
	}
	return all
}

// lead is how many commits a node holds that are missing here.
func (c *Core) lead(n *node) (commits uint64) {
	for _, l := range c.vector.logs {
		if !l.closed {
			commits += max(l.held, n.holding(l)) - l.held
		}
	}
	return commits
}

// tickLag notes since when nodes lack commits, once a second.
func (c *Core) tickLag() {
	if c.now.Sub(c.lagAt) < time.Second {
		return
	}
	c.tickStalls(min(c.now.Sub(c.lagAt), beatEvery)) // time in which this process was suspended does not count
	c.lagAt = c.now
	note := func(at *Time, commits uint64) {
		if commits == 0 {
			*at = 0
		} else if *at == 0 {
			*at = c.now
		}
	}
	for _, n := range c.table.nodes[1:] {
		note(&n.lagsAt, c.lag(n))
		note(&n.leadsAt, c.lead(n))
	}
}

// GraphInfo is network/graph.
type GraphInfo struct {
	Nodes []NodeInfo `json:"nodes"`
	Links []LinkRow  `json:"links"`
}

// Graph returns all nodes and links.
func (c *Core) Graph() GraphInfo { return GraphInfo{c.Nodes(), c.Links()} }
