package mesh

import (
	"github.com/erwik/erwik/events"
)

// receiveNotice takes one copy of an event. Its commit may be here already, on its way, or
// inside the notice.
func (c *Core) receiveNotice(from *link, item *noticeItem) {
	c.count.NoticesReceived++
	e := &item.event
	owner := c.table.byID[e.Origin]
	if e.Type != events.TypeCommit || owner == nil || !owner.known {
		c.drop(from.node, DropUnknown)
		return
	}
	l := c.log(e.Commit.Log)
	if l == nil {
		c.drop(from.node, DropFull)
		return
	}
	if !(l.event.Sig == e.Sig && l.event.Commit == e.Commit || l.next.Sig == e.Sig && l.next.Commit == e.Commit) {
		if !c.mayCheck(from) {
			return
		}
		if !c.cfg.Verify(e.Origin, e.SignedBytes(nil), &e.Sig) {
			c.drop(from.node, DropSignature)
			return
		}
	}
	at := e.Commit.Sequence
	if at == l.held && e.Commit.Hash != l.tip || at > l.held && at == l.next.Commit.Sequence && e.Commit.Hash != l.next.Commit.Hash {
		c.forked(from.node, l)
		return
	}
	from.node.holdsUpTo(l, at)
	c.traceNotice(from.node, c.self(), item, at <= l.held)
	open := c.openIn(item, from)
	if at <= l.held {
		c.drop(from.node, DropLate)
		c.stories.discarded(e.Commit.Hash, from.node)
		if at == l.event.Commit.Sequence {
			c.notify(l, open, false)
		}
		return
	}
	if l == c.vector.own {
		c.alarm(Alarm{Kind: AlarmTwin, Node: c.cfg.Self, Log: l.id, Text: "another process writes this node's log"})
	}
	if at > l.next.Commit.Sequence {
		l.next, l.heard = *e, from.node
	}
	l.open.AddAll(&open)
	if len(item.content) > 0 && l.held == at-1 && l.pull == 0 && c.now >= l.storing {
		l.storing = c.now.Add(pullTime)
		l.carrier = from.node
		content := append([]byte(nil), item.content...)
		c.out.Store = append(c.out.Store, Carried{From: from.node.id, Log: l.id, Sequence: at, Hash: e.Commit.Hash, Content: content})
	}
	c.want(l)
}

// openIn returns the nodes that a copy leaves to this one.
func (c *Core) openIn(item *noticeItem, from *link) (open events.Set) {
	if len(item.exclude.Except) == 0 {
		return open
	}
	sum := item.event.Checksum()
	for _, n := range c.table.nodes[1:] {
		if n.known && n != from.node && !item.exclude.Excludes(events.Tag(n.id, sum)) {
			open.Add(n.place)
		}
	}
	return open
}

// pass tells others of a log that has grown here: of own commits everybody, of others those
// that notices have left open. What only a comparison has brought is told to neighbors.
func (c *Core) pass(l *log) {
	if l.ready {
		l.ready = false
		open, from := l.open, l.heard
		l.open, l.heard = events.Set{}, nil
		if l == c.vector.own {
			for _, n := range c.table.nodes[1:] {
				if n.known {
					open.Add(n.place)
				}
			}
		}
		c.notify(l, open, l == c.vector.own)
		if from != nil && from.link != nil {
			c.queueHave(from.link, l, true)
		}
	}
	if l.event.Commit.Sequence < l.held {
		c.announce(l)
	}
	c.want(l)
}

// announce tells neighbors how far a log is here, unless they are known to hold as much.
func (c *Core) announce(l *log) {
	for _, n := range c.table.nodes[1:] {
		if n.link != nil && n.holding(l) < l.held && (!n.link.slow() || !c.routes().Near.Has(n.place)) {
			c.queueHave(n.link, l, false)
		}
	}
}

// notify sends the newest event of a log towards some nodes, to each once. The origin also
// notifies neighbors behind slow links itself, in case a relay fails.
func (c *Core) notify(l *log, open events.Set, origin bool) {
	at := l.event.Commit.Sequence
	for v := range open.All() {
		n := c.table.nodes[v]
		if v == 0 || n.id == l.id.Node || n.toldOf(l) >= at || n.holding(l) >= at {
			open.Remove(v)
			continue
		}
		n.setTold(l, at)
	}
	if open.Empty() {
		return
	}
	copies, lost := c.routes().Plan(open)
	var sent events.Set
	for _, p := range copies {
		p.Open.AddAll(&lost)
		sent.Add(p.To)
		c.queueNotice(c.table.nodes[p.To].link, l, p.Open)
	}
	for _, n := range c.table.nodes[1:] {
		if origin && n.link != nil && n.link.slow() && open.Has(n.place) && !sent.Has(n.place) {
			c.queueNotice(n.link, l, lost)
		}
	}
}

// forked reports two commits in one place of a log, and looks where they part.
func (c *Core) forked(from *node, l *log) {
	c.drop(from, DropFork)
	c.alarm(Alarm{Kind: AlarmFork, Node: l.id.Node, Log: l.id, Text: "it signed two commits for one place"})
	if !l.closed && c.now >= l.digAt {
		l.digAt = c.now.Add(beatEvery)
		c.out.Dig = append(c.out.Dig, Dig{From: from.id, Log: l.id})
	}
}
