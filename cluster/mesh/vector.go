package mesh

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// log is what this core knows of one log.
type log struct {
	number int // in vector.logs
	id     format.LogID
	origin *origin
	held   uint64 // highest sequence that is visible here
	tip    format.Hash
	sum    uint64 // of this head in the hash of the vector
	closed bool   // it ends in a fork

	event   events.Event // newest one whose commit is here
	content []byte       // that commit, if it is short
	next    events.Event // newest one that notices have announced
	heard   *node        // who sent next first
	carrier *node        // who last sent a commit inside a notice
	open    events.Set   // nodes that must be notified when its commit is here
	ready   bool         // it is, and they were not notified yet

	pull    uint64 // the open pull that asks for it; 0 = none
	relay   relayWait
	tried   events.Set
	retryAt Time
	storing Time // until then, a commit that came inside a notice is being stored
	digAt   Time
	// cancelledBytes is the most that a cancelled pull has brought since the last complete one. The shell stores
	// those commits while the next pull runs.
	cancelledBytes int64
	stalled        time.Duration // for how long a neighbor has had more, without progress
}

// origin is one node's part of the vector.
type origin struct {
	id     format.NodeID
	logs   []*log // by nonce
	sum    uint64
	forked bool // it signed two commits for one place; others are asked for its logs
}

// vector holds how far each log is here.
type vector struct {
	logs    []*log
	byID    map[format.LogID]*log
	origins []*origin // by id
	sum     uint64
	own     *log
	vouched map[format.NodeID]bool // owners of logs that are no members → whether vouched commits are missing
}

func (v *vector) init() { v.byID = map[format.LogID]*log{} }

func (v *vector) origin(id format.NodeID) (o *origin, at int) {
	at, found := slices.BinarySearchFunc(v.origins, id, func(o *origin, id format.NodeID) int { return o.id.Compare(id) })
	if found {
		return v.origins[at], at
	}
	return nil, at
}

// log returns the state of a log, or nil if there are too many.
func (c *Core) log(id format.LogID) *log {
	v := &c.vector
	if l := v.byID[id]; l != nil {
		return l
	}
	if len(v.logs) >= MaxLogs {
		c.alarm(Alarm{Kind: AlarmFull, Text: "there are too many logs; new ones are not taken"})
		return nil
	}
	o, at := v.origin(id.Node)
	if o == nil {
		o = &origin{id: id.Node}
		v.origins = slices.Insert(v.origins, at, o)
	}
	l := &log{number: len(v.logs), id: id, origin: o}
	v.logs = append(v.logs, l)
	v.byID[id] = l
	at, _ = slices.BinarySearchFunc(o.logs, id.Nonce, func(l *log, n uint64) int { return cmp.Compare(l.id.Nonce, n) })
	o.logs = slices.Insert(o.logs, at, l)
	return l
}

func (c *Core) setHeld(l *log, sequence uint64, tip format.Hash) {
	sum := uint64(0)
	if sequence > 0 {
		b, _ := l.id.AppendBinary([]byte("erwik head 2\x00"))
		hash := sha256.Sum256(append(binary.BigEndian.AppendUint64(b, sequence), tip[:]...))
		sum = binary.BigEndian.Uint64(hash[:])
	}
	l.origin.sum += sum - l.sum
	c.vector.sum += sum - l.sum
	l.held, l.tip, l.sum = sequence, tip, sum
	l.stalled = 0
}

func (c *Core) restoreHead(h Head) {
	l := c.log(h.Log)
	if l == nil {
		return
	}
	if h.Closed {
		l.closed, l.origin.forked = true, true
	}
	if h.Sequence > l.held {
		c.setHeld(l, h.Sequence, h.Tip)
	}
}

// split makes a log into branches.
func (c *Core) split(s *Split) {
	l, into := c.log(s.Kept.Log), c.log(s.Into.Log)
	if l == nil || into == nil {
		return
	}
	c.setHeld(l, s.Kept.Sequence, s.Kept.Tip)
	c.setHeld(into, s.Into.Sequence, s.Into.Tip)
	l.closed, into.closed, l.origin.forked = true, s.Into.Closed, true
	c.alarm(Alarm{Kind: AlarmFork, Node: l.id.Node, Log: l.id, Text: fmt.Sprintf("it signed two commits for sequence %d", s.Kept.Sequence+1)})
}

func (n *node) holding(l *log) uint64 {
	if l.number < len(n.holds) {
		return n.holds[l.number]
	}
	return 0
}

// holdsUpTo notes that a node is known to hold a log up to a sequence.
func (n *node) holdsUpTo(l *log, sequence uint64) {
	for len(n.holds) <= l.number {
		n.holds = append(n.holds, 0)
	}
	n.holds[l.number] = max(n.holds[l.number], sequence)
}

func (n *node) toldOf(l *log) uint64 {
	if l.number < len(n.told) {
		return n.told[l.number]
	}
	return 0
}

func (n *node) setTold(l *log, sequence uint64) {
	for len(n.told) <= l.number {
		n.told = append(n.told, 0)
	}
	n.told[l.number] = sequence
}

// appended notifies others of commits that have just become visible here.
func (c *Core) appended(entries []Entry) {
	var grown []*log
	for i := range entries {
		e := &entries[i]
		l := c.log(e.Log)
		if l == nil {
			continue
		}
		if e.Split != nil {
			c.split(e.Split)
		}
		if e.Sequence != l.held+1 {
			c.drop(nil, DropGap)
			c.alarm(Alarm{Kind: AlarmState, Log: e.Log, Text: "a commit was stored out of order"})
			continue
		}
		if !e.Own && l == c.vector.own {
			c.alarm(Alarm{Kind: AlarmTwin, Node: c.cfg.Self, Log: l.id, Text: "another process writes this node's log"})
		}
		c.setHeld(l, e.Sequence, e.Hash)
		l.storing = 0
		c.stored(l, e)
		if !slices.Contains(grown, l) {
			grown = append(grown, l)
		}
	}
	for _, l := range grown {
		c.pass(l)
	}
}

// stored notes one commit and its way here.
func (c *Core) stored(l *log, e *Entry) {
	s := story{hash: e.Hash, own: e.Own, at: c.now}
	if !e.Own {
		s.pulled = c.pulls.source(l)
		s.byPull = s.pulled != nil
	}
	shown := events.NewCommit(e.Log, e.Sequence, e.Hash, e.Page)
	known := l.next.Commit.Sequence == e.Sequence && l.next.Commit.Hash == e.Hash
	if known {
		shown = l.next
	}
	if !e.Own && l.next.Commit.Sequence >= e.Sequence { // perhaps a notice of a later commit came before this one was stored
		s.heard = l.heard
		if c.traces.byHash[e.Hash] == nil {
			s.announcer = l.next.Commit.Hash
		}
		if s.pulled == nil {
			s.pulled = cmp.Or(l.carrier, l.heard)
		}
	}
	if known || e.Own {
		l.event, l.content, l.ready = shown, e.Content, true
	}
	if e.Own {
		c.vector.own = l
	}
	c.stories.add(s)
	if c.watching {
		if known {
			for _, n := range c.table.nodes {
				if n.record != nil && !l.open.Has(n.place) {
					shown.Exclude = append(shown.Exclude, n.id)
				}
			}
		}
		if e.Own {
			shown.Sig = c.cfg.Sign(shown.SignedBytes(nil))
		}
		c.out.Events = append(c.out.Events, shown)
	}
}
