package mesh

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// write is a commit on its way to the disk.
type write struct {
	commit *simCommit
	own    bool
}

type simNode struct {
	w     *world
	index int
	id    format.NodeID
	name  string

	up     bool
	life   int // counts starts
	core   *Core
	disk   *disk        // what is synced
	mem    *disk        // with what is not synced yet
	log    format.LogID // own log of this life
	links  map[format.NodeID]*simNode
	digs   map[format.LogID]bool
	skew   time.Duration // of the wall clock
	most   uint64        // highest incarnation that its disk may know of
	left   bool          // for good
	clone  bool          // has another's key
	lies   bool
	hidden bool // behind NAT: it dials, but cannot be dialed
	off    bool // while it is down, its machine does not even refuse dials
	hangs  bool // while it is down, its kernel keeps its connections, and accepts new ones
	site   int
	states string // as its site, or ""
	dials  map[format.NodeID]*simDial
	writes []write // not synced yet, in order
	syncAt Time
	state  []Persist // not synced yet, in order
	pulls  map[uint64]bool
	out    Outputs
	backup *disk
	alarms []Alarm
	seen   []events.Event
}

func (w *world) addNode(name string) *simNode {
	n := &simNode{w: w, index: len(w.nodes), name: name, disk: newDisk(), links: map[format.NodeID]*simNode{}}
	for i := range 4 {
		binary.BigEndian.PutUint64(n.id[8*i:], w.rng.Uint64())
	}
	w.nodes = append(w.nodes, n)
	if w.byName[name] == nil {
		w.byName[name] = n
	}
	for i := range w.pairs {
		w.pairs[i] = append(w.pairs[i], &wirePair{a: w.nodes[i], b: n})
	}
	row := make([]*wirePair, len(w.nodes))
	for i := range w.nodes[:n.index] {
		row[i] = w.pairs[i][n.index]
	}
	w.pairs = append(w.pairs, row)
	return n
}

// start brings a node up with what its disk has.
func (n *simNode) start() {
	w := n.w
	n.up = true
	n.life++
	n.log = format.LogID{}
	n.writes, n.syncAt, n.pulls = nil, 0, map[uint64]bool{}
	n.mem, n.digs = n.disk.clone(), map[format.LogID]bool{}
	n.dials, n.off, n.hangs = map[format.NodeID]*simDial{}, false, false
	clear(n.links)
	if w.clocks && w.chance(0.5) {
		n.skew = w.between(-24*time.Hour, 24*time.Hour)
	}
	core, err := New(Config{Self: n.id, Seed: [2]uint64{w.rng.Uint64(), w.rng.Uint64()},
		Sign:   func(m []byte) [events.SignatureSize]byte { return fakeSig(n.id, m) },
		Verify: fakeVerify})
	if err != nil {
		w.fail("new: %v", err)
		return
	}
	n.core = core
	core.Watch(w.watch)
	r := Restored{Banned: n.disk.banned}
	for _, m := range n.disk.admitted {
		if !slices.Contains(r.Banned, m.Node) {
			r.Admitted = append(r.Admitted, m)
		}
	}
	for _, key := range sortedKeys(n.disk.state) {
		r.State = append(r.State, Persist{Key: key, Value: n.disk.state[key]})
	}
	for _, id := range n.disk.order {
		r.Vector = append(r.Vector, n.disk.logs[id].head())
	}
	core.Restore(w.now, r)
	if err := core.SetSelf(w.now, Self{Record: Record{Name: n.name, Addresses: []string{n.name + ":8000"}, Version: "sim", Sponsor: n.disk.sponsor, Admission: n.disk.admission}, UnixMillis: w.wall(n)}); err != nil {
		w.fail("set self: %v", err)
	}
	if n.states != "" {
		if err := core.Set(w.now, replicated.KindSite, "", []byte(n.states)); err != nil {
			w.fail("state the site: %v", err)
		}
	}
	if own := core.own.incarnation; own <= n.most {
		w.fail("%s starts with incarnation %d, and had %d", n.name, own, n.most)
	} else {
		n.most = own
	}
	w.flush(n)
	n.tick(n.life)
}

func sortedKeys(m map[string][]byte) []string {
	var keys []string
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

func (n *simNode) tick(life int) {
	w := n.w
	w.in(w.tickEvery, func() {
		if n.up && n.life == life {
			if w.now >= n.core.NextTick() {
				n.core.Tick(w.now)
			}
			w.flush(n)
			if !w.unchecked {
				n.checkTable()
			}
			n.tick(life)
		}
	})
}

// crash stops a node. Of what was not synced, a random part is on the disk.
func (n *simNode) crash() {
	if !n.up {
		return
	}
	w := n.w
	n.up = false
	if len(n.writes) > 0 {
		for _, wr := range n.writes[:w.rng.IntN(len(n.writes)+1)] {
			n.disk.add(wr.commit)
		}
		n.writes = nil
	}
	n.disk.keep(n.state[:w.rng.IntN(len(n.state)+1)])
	n.state = nil
	for _, m := range w.nodes {
		if m != n {
			p := w.pair(n, m)
			if p.cut() || n.hangs {
				w.down(p) // nobody hears of it
			} else {
				w.reset(p, n)
			}
		}
	}
}

// syncState makes the values of the core durable.
func (n *simNode) syncState() {
	n.disk.keep(n.state)
	n.state = nil
}

// restore puts an older copy of the disk back.
func (n *simNode) restore() {
	w := n.w
	n.crash()
	old := n.disk
	n.disk, n.most = n.backup.clone(), 0
	w.losing(old)
}

// losing marks what only a disk that is gone had.
func (w *world) losing(old *disk) {
	for _, c := range w.made {
		if old.has[c] && !slices.ContainsFunc(w.nodes, func(m *simNode) bool { return m.disk.has[c] && !m.left }) {
			c.lost = true
		}
	}
}

// ban makes a commit that bans a node. It leaves the mesh for good.
func (n *simNode) ban(m *simNode) {
	if n == m || !n.up || !n.disk.joined || slices.Contains(n.disk.banned, n.id) || n.disk.sponsor == m.id {
		return
	}
	if c := n.save(zeroID); c != nil {
		c.bans = m.id
		n.w.banned[m.id] = true
		m.left = true
		n.w.losing(m.disk)
		if n.w.chance(0.5) {
			n.w.in(n.w.between(0, 20*time.Second), func() { n.unban(m) })
		}
	}
}

// unban makes a commit that takes the ban back.
func (n *simNode) unban(m *simNode) {
	if c := n.save(zeroID); c != nil {
		c.unbans = m.id
		m.left = false
		m.comeBack()
	}
}

// save makes a commit here. It returns nil if the node is down.
func (n *simNode) save(admits format.NodeID) *simCommit {
	w := n.w
	if !n.up {
		return nil
	}
	if n.log.IsZero() {
		n.log = format.LogID{Node: n.id, Nonce: w.rng.Uint64()}
	}
	l := n.mem.logs[n.log]
	c := &simCommit{place: place{n.log, l.held() + 1}, previous: l.tip(), size: 200 + w.rng.IntN(400), admits: admits, maker: n.index}
	binary.BigEndian.PutUint64(c.hash[:], w.rng.Uint64())
	if old := w.commits[c.place]; old != nil && !w.forkers[n.id] {
		onDisk := slices.ContainsFunc(w.nodes, func(m *simNode) bool { return m.disk.has[old] })
		if onDisk || old.acked != 0 {
			w.fail("sequence %d of a log of %s is used twice", c.sequence, n.name)
		}
	}
	w.commits[c.place] = c
	w.made = append(w.made, c)
	n.write(c, true)
	return c
}

// write puts a commit into the store. It reports false if it follows nothing there.
func (n *simNode) write(c *simCommit, own bool) bool {
	w, life := n.w, n.life
	at, ok := n.mem.add(c)
	if !ok {
		return false
	}
	if at.split != nil && at.split.Kept.Log == n.log {
		n.log = format.LogID{} // never write there again
	}
	n.writes = append(n.writes, write{c, own})
	entry := Entry{Log: at.log, Sequence: at.sequence, Hash: c.hash, Page: "APageOfTwentyLetters", Own: own, Split: at.split, Content: make([]byte, c.size)}
	n.syncAt = max(n.syncAt, w.now.Add(w.between(50*time.Microsecond, 400*time.Microsecond)))
	w.at(n.syncAt, func() {
		if !n.up || n.life != life {
			return
		}
		n.writes = n.writes[1:]
		n.syncState() // of the same database
		if again, ok := n.disk.add(c); !ok || again.log != at.log || again.sequence != at.sequence {
			w.fail("%s stored sequence %d of a log elsewhere than it said", n.name, c.sequence)
			return
		}
		if own {
			c.acked = w.now
		}
		if w.stored != nil {
			w.stored(n, c)
		}
		if !c.admits.IsZero() && !slices.Contains(n.disk.banned, c.admits) {
			n.core.Admit(w.now, Member{c.admits, c.log.Node})
		}
		if slices.Contains(n.disk.banned, c.bans) {
			n.core.Ban(w.now, c.bans)
		}
		if !c.unbans.IsZero() {
			n.core.Admit(w.now, Member{c.unbans, n.id})
		}
		if !c.admits.IsZero() || !c.bans.IsZero() || !c.unbans.IsZero() {
			w.flush(n) // a pull is checked against what the core held when it asked
		}
		n.core.Appended(w.now, entry)
		w.flush(n)
	})
	return true
}

// join makes n a member through a sponsor, as the shells do, before faults
// begin. It reports success.
func (n *simNode) join(s *simNode) bool {
	p := n.w.pair(n, s)
	if !n.up || !s.up || !p.exists || p.cut() {
		return false
	}
	if !s.disk.admits(n.id) {
		s.save(n.id)
		s.disk.admitted = append(s.disk.admitted, Member{n.id, s.id})
	}
	n.sponsored(s)
	return true
}

// joinLate tries again and again, while there are faults, to join through
// somebody; an admission counts when it is on the sponsor's disk.
func (n *simNode) joinLate() {
	w := n.w
	if !n.up {
		n.start()
	}
	again := func() { w.in(300*time.Millisecond, n.joinLate) }
	s := w.nodes[w.rng.IntN(len(w.nodes))]
	if s == n || s.clone || n.disk.joined {
		if !n.disk.joined {
			again()
		}
		return
	}
	p := w.pair(n, s)
	if !s.up || !s.disk.joined && s.index > 0 || !p.exists || p.cut() {
		again()
		return
	}
	if s.disk.admits(n.id) {
		n.sponsored(s)
		return
	}
	s.save(n.id)
	again()
}

// sponsored is what the answer to a join brings to both.
func (n *simNode) sponsored(s *simNode) {
	w := n.w
	n.disk.joined = true
	s.core.Admit(w.now, Member{n.id, s.id})
	w.flush(s)
	n.disk.sponsor, n.disk.admission = s.id, fakeSig(s.id, AdmissionBytes(n.id))
	n.save(s.id) // the newcomer admits its sponsor
	n.core.Learn(w.now, s.core.Known(), s.core.Entries()...)
	w.flush(n)
	if err := n.core.SetSelf(w.now, Self{Record: Record{Name: n.name, Addresses: []string{n.name + ":8000"}, Version: "sim", Sponsor: n.disk.sponsor, Admission: n.disk.admission}, UnixMillis: w.wall(n)}); err != nil {
		w.fail("set self: %v", err)
	}
	w.flush(n)
}
