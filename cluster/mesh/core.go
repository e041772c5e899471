package mesh

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// Time is a reading of a monotonic clock, in nanoseconds since any fixed moment.
type Time int64

// Add returns t plus d.
func (t Time) Add(d time.Duration) Time { return t + Time(d) }

// Sub returns the time from u to t.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// Config configures a Core. All fields are required.
type Config struct {
	Self format.NodeID
	Seed [2]uint64
	// Sign signs a message as this node. Verify checks a signature. Both are pure functions.
	Sign   func(message []byte) [events.SignatureSize]byte
	Verify func(id format.NodeID, message []byte, sig *[events.SignatureSize]byte) bool
}

// Self is what this node says of itself. Its links are added by the core.
type Self struct {
	Record
	// UnixMillis is the wall clock. It keeps incarnations rising when stored state was lost.
	UnixMillis uint64
}

// Head is one entry of the version vector: everything up to Sequence of Log is visible here.
type Head struct {
	Log      format.LogID
	Sequence uint64
	Tip      format.Hash // of the last commit
	Closed   bool        // the log has forked; what follows is in branches
}

// Member is a node that a commit has admitted, and the owner of that commit.
type Member struct{ Node, Sponsor format.NodeID }

// Restored is what a start finds on disk.
type Restored struct {
	State    []Persist
	Admitted []Member
	Banned   []format.NodeID
	Vector   []Head
}

// Split ends a forked log at Kept. What followed there is now the branch Into.
type Split struct{ Kept, Into Head }

// Entry is a commit that became durable and visible here.
type Entry struct {
	Log      format.LogID
	Sequence uint64
	Hash     format.Hash
	Page     string // for people
	Own      bool   // it was saved here
	// Content is the commit in the form that travels inside notices, or nil if it is too long.
	Content []byte
	Split   *Split // how the log fell into branches just before, or nil
}

// LinkInfo is what the shell knows of a new link.
type LinkInfo struct {
	RTT     time.Duration // from the handshake
	Address string        // of the neighbor, for people
	// Handshake is how long the link took to come up. After a long one, it begins as a slow link.
	Handshake time.Duration
}

// Core is the state of one node's mesh.
type Core struct {
	cfg Config
	rng *rand.Rand
	now Time
	out Outputs

	table   table
	own     own
	vector  vector
	pulls   pulls
	stories stories
	traces  traces
	site    site
	home    home
	probes  probes
	patient pause // misses counts the unanswered dials
	ticks   ticks

	lagAt      Time // when tickLag looked last
	appendedAt Time // of the last commit
	drops      map[DropKey]uint64
	raised     map[Alarm]bool
	count      Counters
	watching   bool
}

// New returns a core that knows only its own node.
func New(cfg Config) (*Core, error) {
	if cfg.Self.IsZero() || cfg.Sign == nil || cfg.Verify == nil {
		return nil, errors.New("mesh: config without Self, Sign or Verify")
	}
	c := &Core{cfg: cfg, rng: rand.New(rand.NewPCG(cfg.Seed[0], cfg.Seed[1])), drops: map[DropKey]uint64{}, raised: map[Alarm]bool{}}
	c.site.size = 1
	c.table.init()
	c.vector.init()
	c.stories.init()
	c.pulls.init()
	c.addNode(cfg.Self)
	c.table.admitted[cfg.Self] = true
	return c, nil
}

// Restore takes over what a start finds on disk. It is called once, before SetSelf.
func (c *Core) Restore(now Time, r Restored) {
	c.now = now
	for _, id := range r.Banned {
		c.ban(id)
	}
	for _, p := range r.State {
		c.restoreState(p)
	}
	for _, m := range r.Admitted {
		c.admit(m)
	}
	for _, h := range r.Vector {
		c.restoreHead(h)
	}
}

// SetSelf begins a new incarnation with this record.
func (c *Core) SetSelf(now Time, self Self) error {
	defer c.begin(now)()
	return c.setSelf(self)
}

// Tick lets time pass. The shell calls it every TickEvery, or only at [Core.NextTick].
func (c *Core) Tick(now Time) {
	end := c.begin(now)
	c.ticks.ticked(c.now)
	if c.table.pathsOld {
		c.table.paths, c.table.pathsOld = nil, false
	}
	c.tickLinks()
	c.tickPulls()
	c.tickAlive()
	c.tickSite()
	c.tickStatements()
	c.tickDial()
	c.tickLag()
	c.tickReadmit()
	c.tickRemovals()
	end()
	c.ticks.restEnd = c.planRest()
}

// Introduce reports whether a link with a node may stand: it is known, or its introduction makes
// it known. See [Core.Introduction].
func (c *Core) Introduce(now Time, id format.NodeID, introduction ...*replicated.Entry) bool {
	defer c.begin(now)()
	for _, e := range introduction {
		c.learn(e, nil)
	}
	n := c.table.byID[id]
	return n != nil && n.known
}

// LinkUp reports a connection to a neighbor that has proved its key.
func (c *Core) LinkUp(now Time, peer format.NodeID, info LinkInfo) {
	defer c.begin(now)()
	c.linkUp(peer, info)
	c.tickSite()
	c.tickDial()
}

// LinkDown reports that a connection has ended.
func (c *Core) LinkDown(now Time, peer format.NodeID) {
	defer c.begin(now)()
	if n := c.table.byID[peer]; n != nil && n.link != nil {
		c.linkDown(n.link)
	}
}

// DialAnswered reports that a Dial has got its TCP connection, and how long that took.
func (c *Core) DialAnswered(now Time, peer format.NodeID, took time.Duration) {
	defer c.begin(now)()
	c.dialAnswered(peer, took)
}

// DialVerified reports that a Dial has finished its TLS handshake.
func (c *Core) DialVerified(now Time, peer format.NodeID) {
	defer c.begin(now)()
	if n := c.table.byID[peer]; n != nil {
		n.dial.verified = n.dial.way != notDialing
	}
}

// DialFailed answers a Dial that brought no link.
func (c *Core) DialFailed(now Time, peer format.NodeID) {
	defer c.begin(now)()
	c.dialFailed(peer)
}

// Refused reports that a node has refused this one as a stranger. It may have been restored from an
// old backup, so it gets the introduction again.
func (c *Core) Refused(peer format.NodeID) {
	if n := c.table.byID[peer]; n != nil {
		n.met = false
	}
}

// Receive takes one frame of a neighbor. It does not keep the slice.
func (c *Core) Receive(now Time, peer format.NodeID, frame []byte) {
	defer c.begin(now)()
	c.receive(peer, frame)
}

// Appended reports commits that became durable and visible here, in the order of their logs.
// Neighbors hear of them in this call.
func (c *Core) Appended(now Time, entries ...Entry) {
	defer c.begin(now)()
	c.appendedAt = c.now
	c.appended(entries)
}

// PullProgress reports bytes of an open pull.
func (c *Core) PullProgress(now Time, id uint64, bytes int) {
	defer c.begin(now)()
	c.pullProgress(id, bytes)
}

// PullDone ends a pull: bytes on the wire, and the time from the request to the last byte. What
// it brought was Appended before. It may be less than was asked for.
func (c *Core) PullDone(now Time, id uint64, bytes int, took time.Duration) {
	defer c.begin(now)()
	c.pullDone(id, bytes, took)
}

// PullFailed reports that a pull broke off.
func (c *Core) PullFailed(now Time, id uint64) {
	defer c.begin(now)()
	c.pullFailed(id)
}

// Admit reports that a commit has made a node a member.
func (c *Core) Admit(now Time, m Member) {
	defer c.begin(now)()
	c.admit(m)
}

// Full returns an error if this node can't let another one in now.
func (c *Core) Full(id format.NodeID) error {
	if n := c.table.byID[id]; n != nil && n.known {
		return nil
	}
	if len(c.table.nodes) >= MaxNodes {
		return fmt.Errorf("the mesh is full: it has had %d nodes", MaxNodes)
	}
	if c.unseen(c.cfg.Self) >= maxUnseen {
		return fmt.Errorf("%d nodes joined through this one and were never connected. Join through another node, or try again", maxUnseen)
	}
	return nil
}

// Ban reports that a commit has banned a node.
func (c *Core) Ban(now Time, node format.NodeID) {
	defer c.begin(now)()
	c.ban(node)
}

// Learn takes what the answer to a join holds: the nodes that the sponsor knows, and entries
// of the map. It must be durable before the join counts.
func (c *Core) Learn(now Time, known []format.NodeID, entries ...*replicated.Entry) {
	defer c.begin(now)()
	for _, id := range known {
		c.know(id)
	}
	for _, e := range entries {
		c.know(e.Owner)
		c.learn(e, nil)
	}
}

// Blame counts what the shell had to refuse of a neighbor.
func (c *Core) Blame(now Time, peer format.NodeID, reason Drop) {
	defer c.begin(now)()
	c.drop(c.table.byID[peer], reason)
}

// Heard reports that a neighbor sends bytes on another connection, or takes a response there. On a slow link, its
// frames may wait behind a long one. The shell must not report its own requests: those show nothing about the neighbor.
func (c *Core) Heard(now Time, peer format.NodeID) {
	defer c.begin(now)()
	if n := c.table.byID[peer]; n != nil && n.link != nil {
		n.link.heard = c.now
		if n.link.slow() { // one response can take minutes
			n.link.lag.progressed(c.now)
		}
	}
}

// Forget removes a node from the lists of all nodes, until it comes back with a new
// incarnation. It returns false if the node is unknown or is this one.
func (c *Core) Forget(now Time, node format.NodeID) bool {
	defer c.begin(now)()
	return c.forget(node)
}

// Watch turns Outputs.Events on or off.
func (c *Core) Watch(on bool) { c.watching = on }

// begin sets the time of an input. The function that it returns ends the input.
func (c *Core) begin(now Time) (end func()) {
	c.now = max(c.now, now)
	c.ticks.restEnd = min(c.ticks.restEnd, c.now)
	return func() {
		c.signSoon()
		c.dispatch()
		for _, n := range c.table.nodes {
			if n.link != nil && n.link.waits {
				c.pump(n.link)
			}
		}
	}
}

// drop counts what is not used, and names a neighbor that breaks the rules again and again.
func (c *Core) drop(from *node, reason Drop) {
	key := DropKey{Reason: reason}
	if from != nil {
		key.Peer = from.id
	}
	c.drops[key]++
	switch reason {
	case DropFrame, DropSignature, DropFlood, DropPull, DropCommit:
		if from == nil {
			return
		}
		if c.now.Sub(from.faultsAt) > time.Minute {
			from.faultsAt, from.faults = c.now, 0
		}
		if from.faults++; from.faults == maxFaults || reason == DropPull || reason == DropCommit {
			c.alarm(Alarm{Kind: AlarmHostile, Node: from.id, Text: c.nameOf(from) + " breaks the rules again and again: " + string(reason)})
		}
	}
}

// alarm raises an alarm, each text once.
func (c *Core) alarm(a Alarm) {
	if !c.raised[a] && len(c.raised) < maxQueue {
		c.raised[a] = true
		c.out.Alarms = append(c.out.Alarms, a)
	}
}

func (c *Core) between(least, most time.Duration) time.Duration {
	return least + time.Duration(c.rng.Int64N(int64(max(most-least, 1))))
}
