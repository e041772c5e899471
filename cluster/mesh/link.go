package mesh

import (
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// slowCost is the cost from which on a link is slow.
const slowCost = routing.Slow

// link is the connection to a neighbor.
type link struct {
	node       *node
	since      Time
	heard      Time // when the neighbor last said anything
	rtt        time.Duration
	handshake  time.Duration
	guesses    int           // further measurements that may correct the round trip at once
	joinsSites bool          // no fast path to the neighbor was certain before
	unproven   int           // frames of padding that must pass first
	sluggishAt Time          // when the first of the latest sluggish answers came; 0: the last was quick
	speed      int64         // bytes a second, as pulls measured it; 0 = unknown
	usual      time.Duration // measured time for a notice and the pull of 1 KiB
	slowThere  bool          // the neighbor measures a slow link
	toldSlow   bool          // the last heartbeat said so of this end
	cost       time.Duration // the same, or how long an acknowledgement is late
	// signed is the cost that the own record names.
	signed events.Step

	number  uint64 // of the last frame that wants an acknowledgement
	ackDue  uint64
	flight  flight
	overdue flight // the oldest one that was taken for lost
	waits   bool   // something is queued, or an acknowledgement is due
	beatAt  Time   // when the next heartbeat is due
	sentAt  Time   // when the last frame left
	retest  retest
	tail    tailProbe
	gauge   gauge
	queue   queue
	said    map[replicated.Ref]*replicated.Entry // what came from the neighbor
	quota   quota
	lag     lagWatch
	listing listing
}

// has reports whether the neighbor has sent an entry, or a newer one.
func (l *link) has(e *replicated.Entry) bool {
	said := l.said[e.Ref()]
	return said != nil && !e.Newer(said)
}

// flight is the frame that is not acknowledged yet. Its number is 0 if there is none.
type flight struct {
	number  uint64
	sent    Time
	notices []*notice
	padded  bool // it has padding, to test the link
	// testsRate is the padding of a rate test. Such a frame has no say in the cost.
	testsRate int
}

// slow reports whether one end measures a slow link.
func (l *link) slow() bool { return l.measuresSlow() || l.slowThere }

// thin reports whether a link is slow, and not merely for its delay.
func (l *link) thin() bool { return l.slow() && !l.gauge.out.IsWide() }

func (l *link) measuresSlow() bool { return l.usual >= slowCost }

// beatEvery is the time between two heartbeats of the link.
func (l *link) beatEvery() time.Duration {
	if l.slow() {
		return beatSlow
	}
	return beatEvery
}

// flightTime is how long a frame may be on its way before it counts as lost.
func (l *link) flightTime() time.Duration {
	switch {
	case l.slow():
		return beatSlow
	case l.flight.padded || l.sluggishAt != 0:
		return 2 * beatEvery
	}
	return beatEvery
}

// patience is how long a neighbor may be silent. Until the link is measured, its handshake decides.
func (l *link) patience() time.Duration {
	if l.slow() || l.guesses > 0 && l.handshake >= slowCost {
		return silence * beatSlow
	}
	return silence * beatEvery
}

func (c *Core) linkUp(peer format.NodeID, info LinkInfo) {
	refuse := func(reason string) { c.out.Close = append(c.out.Close, Close{Peer: peer, Reason: reason}) }
	if peer == c.cfg.Self {
		c.alarm(Alarm{Kind: AlarmTwin, Node: peer, Text: "a connection with this node's own key: " + info.Address})
		refuse("own key")
		return
	}
	if c.table.admitted[peer] { // it exists, even if its sponsor had too many unseen nodes when it was admitted
		c.know(peer)
	}
	n := c.table.byID[peer]
	if n == nil || !n.known {
		refuse("the node is unknown")
		return
	}
	old := n.link
	if old != nil {
		c.linkDown(old)
	}
	l := &link{node: n, since: c.now, heard: c.now, handshake: info.Handshake, rtt: max(info.RTT, time.Millisecond), number: c.rng.Uint64N(1 << 20), said: map[replicated.Ref]*replicated.Entry{}}
	if l.guesses = 1; info.RTT == 0 {
		l.guesses = 2
	}
	c.judgeHandshake(l)
	l.gauge.allowTests(c.now, newLinkTests)
	l.gauge.doubtedAt = n.doubtedAt
	l.queue.init()
	l.measure()
	c.dialEnded(n)
	n.link, n.met, n.distance.cut = l, true, false
	c.keepLead(n)
	n.holds = nil // it may have lost commits
	n.alive.seen, n.alive.lostAt = true, 0
	l.queue.beat, l.waits = true, true
	l.queueEntry(c, c.self().entry)
	c.introduceSite(l)
	if copying := c.copyEntry(c.self()); copying != nil && copying.Value != nil {
		l.queue.add(copying.Ref())
	}
	c.linksChanged()
}

// linkDown ends a link. What waited there finds other ways.
func (c *Core) linkDown(l *link) {
	n := l.node
	if n.link != l {
		return
	}
	n.link = nil
	l.gauge.doubt(c.now)
	n.doubtedAt = l.gauge.doubtedAt
	if l.slow() {
		c.postponeDistant()
	}
	n.distance.nearSince = c.since(0, n.distance.nearSince != 0)
	n.dial.soon(c.now.Add(c.between(gatherTime, time.Second)))
	c.linksChanged()
	c.pullsBroken(n)
	c.reroute(l)
}

// reroute finds other ways for the notices that wait for a link, or are on their way.
func (c *Core) reroute(l *link) {
	for _, w := range slices.Concat(l.flight.notices, l.queue.notices) {
		open := w.open
		open.Add(l.node.place)
		for v := range open.All() {
			c.table.nodes[v].setTold(w.log, 0)
		}
		c.notify(w.log, open, false)
	}
}

// giveUp ends a link that the shell still has.
func (c *Core) giveUp(l *link, reason string) {
	c.out.Close = append(c.out.Close, Close{Peer: l.node.id, Reason: reason})
	c.linkDown(l)
}

// silentAt returns when a link is given up, unless the neighbor is heard before.
func (c *Core) silentAt(l *link) Time { return l.heard.Add(max(l.patience(), c.statedPatience(l))) }

func (c *Core) tickLinks() {
	for _, n := range c.table.nodes[1:] {
		l := n.link
		if l == nil {
			continue
		}
		if c.now > c.silentAt(l) {
			c.fellSilent(l)
			c.giveUp(l, "no word for "+c.now.Sub(l.heard).Round(time.Second).String())
			continue
		}
		c.tickGauge(l)
		c.probeTail(l)
		if l.flight.number != 0 {
			late := c.now.Sub(l.flight.sent)
			if late > 2*l.rtt+time.Second {
				c.measured(l, c.waited(l.flight.sent))
			}
			if late > l.flightTime() {
				l.giveUpFlight(c.now)
			}
		}
		// One side sends heartbeats, and the other acknowledges them. If they don't arrive, the
		// other side sends some, too.
		due := c.cfg.Self.Compare(n.id) < 0 && c.now >= l.beatAt || l.toldSlow != l.measuresSlow()
		// Only the sender measures the link, so the other side sends one a minute: or else a cost
		// from a busy moment would stay, and keep the node from becoming a voter.
		idle := c.now.Sub(max(l.beatAt, l.since))
		due = due || !l.slow() && idle >= signCosts
		// For the same reason it sends them while it alone finds the link slow.
		due = due || l.measuresSlow() && !l.slowThere && idle >= signCalm
		due = due || c.now >= l.beatAt && c.mayIgnoreOrigin(n)
		if !due && c.now.Sub(l.sentAt) < l.beatEvery()*3/2 {
			continue
		}
		l.beatAt = c.now.Add(l.beatEvery())
		if l.flight.number != 0 { // the neighbor must hear something, although a frame is on its way
			c.send(l, 0, c.beatFor(l).append(nil))
		} else {
			l.queue.beat, l.waits = true, true
		}
	}
}

func (c *Core) receive(peer format.NodeID, b []byte) {
	n := c.table.byID[peer]
	if n == nil || n.link == nil {
		c.drop(n, DropNoLink)
		return
	}
	l := n.link
	if !c.mayRead(l, len(b)) {
		return
	}
	f, err := parseFrame(b)
	if err != nil {
		c.drop(n, DropFrame)
		return
	}
	if l.heard == l.since {
		c.firstHeard(l)
	}
	l.heard = c.now
	c.acknowledged(l, f.ack)
	if f.number != 0 {
		l.ackDue, l.waits = f.number, true
	}
	for _, item := range f.items {
		switch item := item.(type) {
		case *beat:
			c.receiveBeat(l, item)
		case same:
			if uint64(item) == c.vector.sum {
				c.holdsAll(n)
			}
		case *noticeItem:
			c.receiveNotice(l, item)
		case []*replicated.Entry:
			for _, e := range item {
				c.learn(e, l)
			}
		case replicated.Summary:
			c.receiveSummary(l, item)
		case offer:
			c.receiveOffer(l, item)
		case []replicated.Short:
			for _, e := range c.table.entries.Named(item) {
				delete(l.said, e.Ref()) // it has lost the entry, as by a ban that was taken back
				l.queue.add(e.Ref())
				l.waits = true
			}
		case []originSum:
			c.receiveOrigins(l, item)
		case *logsItem:
			c.receiveLogs(l, item)
		}
		if n.link != l {
			return
		}
	}
	c.noteSpread()
}

// quota counts what a neighbor has sent in the current second.
type quota struct {
	second        Time
	checks, bytes int
}

func (c *Core) quotaOf(l *link) *quota {
	if second := c.now - c.now%Time(time.Second); l.quota.second != second {
		l.quota = quota{second: second}
	}
	return &l.quota
}

func (c *Core) mayRead(l *link, bytes int) bool {
	q := c.quotaOf(l)
	q.bytes += bytes
	return c.within(l, q.bytes, maxBytes)
}

// mayCheck reports whether another signature of a neighbor may be checked now.
func (c *Core) mayCheck(l *link) bool {
	q := c.quotaOf(l)
	q.checks++
	return c.within(l, q.checks, maxChecks)
}

func (c *Core) within(l *link, n, most int) bool {
	if n <= most {
		return true
	}
	c.drop(l.node, DropFlood)
	return false
}
