package mesh

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/storage/format"
)

// A node's site is itself and all nodes that fast links lead to. One slow line carries all links between two sites,
// so only one of them may exist.

const (
	// nearTime is how long a fast path must have existed to be believed. Old records show paths that are gone.
	nearTime = 5 * time.Second
	// settledTime is how long a fast path must have existed to be missed. A shaper may let a link seem fast at first.
	settledTime = time.Minute
	// distantTime is how long only slow paths must have led to a node. A cut link looks slow until it ends.
	distantTime = 20 * time.Second
	// surplusAge is how long a second link across a line stays, so that the records of all ends can arrive.
	surplusAge = 30 * time.Second
	// distantSuffix follows known/<id> in the stored note that a node is distant.
	distantSuffix = "/distant"
)

// site counts the nodes by how they can be reached.
type site struct {
	size        int // over fast links, with this node
	distant     int // over slow ones
	unreachable int
	lined       bool // a slow link leads out of the site; the record of its far end may not be here yet
	grewAt      Time
	changedAt   Time // of a count
	trimAt      Time
	sluggishAt  Time // when a fast link last answered slowly
}

// distance is what is known of the way to another node.
type distance struct {
	nearSince Time // a fast path has led to it, and no own link has ended; 0: none does
	nearAt    Time // when a fast path last did
	settledAt Time // when one last had for settledTime
	slowSince Time // only slow paths have; 0: that is not so
	reachable bool
	bornSlow  bool // no fast path has led to it since it was last unreachable
	distant   bool // it lies behind a slow line, whether or not it can be reached; this is stored
	cut       bool // a fast link to it fell silent, and nothing has shown a slow line since
	answers   bool // it has answered a dial
	checked   bool // since it was last unreachable, a probe has tried whether it shares this node's line
	metAt     Time // when its first record arrived; 0: that was before the start
}

// hopeless reports whether a probe would most likely just cross the slow line.
func (n *node) hopeless() bool {
	d := &n.distance
	return !d.cut && (d.distant || d.bornSlow && n.dial.failures > 0)
}

// tickSite follows the paths.
func (c *Core) tickSite() {
	before := c.site
	s := &c.site
	s.size, s.distant, s.unreachable = 1, 0, 0
	for _, n := range c.table.nodes[1:] {
		if n.record == nil && n.link == nil {
			continue
		}
		c.noteDistance(n)
		switch d := &n.distance; {
		case d.nearSince != 0:
			s.size++
		case d.reachable:
			s.distant++
		default:
			s.unreachable++
		}
	}
	s.lined = s.distant > 0 || s.unreachable > 0 && c.listsLine()
	if s.size > before.size {
		s.grewAt = c.now
	}
	if s.lined != before.lined || s.size != before.size || s.distant != before.distant || s.unreachable != before.unreachable {
		s.changedAt, c.patient.misses = c.now, 0
		c.probes.siteChanged(c, before)
	}
	if c.now >= s.trimAt {
		s.trimAt = c.now.Add(beatEvery)
		c.trimStated()
		c.trimLinks()
	}
}

// listsLine reports whether a node of this site lists a slow link to a node outside it.
func (c *Core) listsLine() bool {
	near := c.routes().Near
	for v := range near.All() {
		if r := c.table.nodes[v].record; r != nil && slices.ContainsFunc(r.Links, func(l LinkCost) bool {
			end := c.table.byShort[l.To]
			return l.Step.Cost() >= slowCost && end != nil && !near.Has(end.place)
		}) {
			return true
		}
	}
	return false
}

func (c *Core) noteDistance(n *node) {
	d, paths := &n.distance, c.routes()
	near, reachable := paths.Near.Has(n.place), paths.Cost[n.place] < routing.Far
	d.nearSince = c.since(d.nearSince, near)
	if c.trustedNear(n) {
		d.nearAt = c.now
	}
	if near && c.now.Sub(d.nearSince) >= settledTime {
		d.settledAt = c.now
	}
	d.slowSince = c.since(d.slowSince, reachable && !near)
	d.bornSlow = reachable && !near && (d.bornSlow || !d.reachable)
	d.reachable = reachable
	d.checked = d.checked && reachable
	if c.trustedNear(n) {
		c.setDistant(n, false)
	}
	if d.slowSince != 0 && c.now.Sub(d.slowSince) >= distantTime {
		c.setDistant(n, true)
	}
}

// since returns since when a condition holds, or 0.
func (c *Core) since(before Time, holds bool) Time {
	if !holds {
		return 0
	}
	return cmp.Or(before, c.now)
}

func (c *Core) trustedNear(n *node) bool {
	return n.distance.nearSince != 0 && c.now.Sub(n.distance.nearSince) >= nearTime
}

// behindLine reports whether a node lies behind a slow line, and not merely behind a link that is late for a moment.
func (c *Core) behindLine(n *node) bool {
	d := &n.distance
	return !c.routes().Near.Has(n.place) && (d.distant || d.bornSlow)
}

func (c *Core) setDistant(n *node, distant bool) {
	if n.distance.distant == distant {
		return
	}
	n.distance.distant = distant
	var value []byte
	if distant {
		value = []byte{1}
		c.postponeDistant()
	}
	c.persist("known/"+n.id.String()+distantSuffix, value, false)
}

// restoreDistant reads a stored note, and reports whether key, which follows known/, names one.
func (c *Core) restoreDistant(key string) bool {
	name, found := strings.CutSuffix(key, distantSuffix)
	if id, err := format.ParseNodeID(name); found && err == nil && !c.table.banned[id] {
		if n := c.addNode(id); n != nil {
			n.distance.distant = true
		}
	}
	return found
}

// foundSlow notes that a probe has crossed a slow line. So links that fell silent were not cut: they drowned.
func (c *Core) foundSlow(n *node) {
	c.setDistant(n, true)
	c.probes.cutAt = 0
	for _, other := range c.table.nodes[1:] {
		other.distance.cut = false
	}
}

// fellSilent notes that a link ends without a word. If all was quick until then, that is a cut, which may end any time.
func (c *Core) fellSilent(l *link) {
	sluggish := c.site.sluggishAt != 0 && c.now.Sub(c.site.sluggishAt) < briskTime
	if !l.slow() && !sluggish {
		l.node.distance.cut, c.probes.cutAt = true, c.now
		c.probes.usual.until = min(c.probes.usual.until, c.now.Add(briskPause))
	}
}

// trimLinks closes each own link across a line that a link between lower IDs crosses, too.
func (c *Core) trimLinks() {
	for _, n := range c.table.nodes[1:] {
		l := n.link
		if l == nil || !l.slow() || !n.distance.distant || n.distance.nearSince != 0 || c.now.Sub(l.since) < surplusAge {
			continue
		}
		if !sameSite(c.self(), n) && c.hasBetterLink(n) {
			c.giveUp(l, "another link crosses the same slow line")
		}
	}
}

func (c *Core) hasBetterLink(to *node) bool {
	graph, nodes := c.graph(), c.table.nodes
	here, there := c.routes().Near, graph.From(to.place).Near
	own := pairKey(c.self(), to)
	for a := range here.All() {
		for b := range there.All() {
			if graph.Cost(a, b) < routing.Far && pairKey(nodes[a], nodes[b]) < own {
				return true
			}
		}
	}
	return false
}

func pairKey(a, b *node) string {
	if b.id.Compare(a.id) < 0 {
		a, b = b, a
	}
	return string(a.id[:]) + string(b.id[:])
}
