package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// A ban must stop a stolen key, which can go on signing, and claim any time. And it may remove nothing from a log,
// because nodes hear of it in different orders, and it can be taken back. So a ban names a place in each log of the
// key, and every node hides what follows that place:
//
//	log of oak   1  2  3 | 4  5      elm bans oak while it holds oak's commits up to 3.
//	                                 Then 4 and 5 are revoked, also on a node that showed them before the ban came.
//
// The result is computed anew from all bans, so their order of arrival makes no difference.

// revocation holds the last valid sequence of each log of a banned, excluded or vouched node.
// All commits of nodes without a revocation are valid.
//
// A revoked commit is stored and forwarded, but is no head, and is not in the digest.
// It still connects its parents and children.
//
// All nodes but the banned one compute the same valid bans, from the stored commits
// alone. Bans take effect in a fixed order: first those by nodes with fewer sponsors,
// then by smaller node id, then by smaller hash. A ban is not valid if it bans a
// sponsor of its author, or a sponsor of that sponsor; if its author is banned before
// it in that order, or is no longer a member; if it was taken back; or if it bans this
// node, which continues alone.
type revocation struct {
	upTo   map[LogID]uint64
	banned bool
}

const metaRecheck = 'j' // this key below keyMeta exists while the effects of bans are not stored

func (v revocation) keeps(at LogPlace) bool { return at.Sequence <= v.upTo[at.Log] }

func (v revocation) equal(o revocation) bool {
	return v.banned == o.banned && maps.Equal(v.upTo, o.upTo)
}

// revoked reports whether a commit at a place is revoked.
func (m *membership) revoked(at LogPlace) bool {
	v, revoked := m.revocations[at.Log.Node]
	return revoked && !v.keeps(at)
}

func (m *membership) recompute() (old map[NodeID]revocation, err error) {
	now, err := m.computeRevocations()
	if err != nil {
		return nil, err
	}
	old = m.revocations
	m.revocations = now
	return old, nil
}

func (m *membership) needsRecheck(node NodeID, old map[NodeID]revocation, all bool) bool {
	was, revokedBefore := old[node]
	is, revoked := m.revocations[node]
	if !revoked && !revokedBefore && !m.graph.accepted[node] {
		return false
	}
	return all || revoked != revokedBefore || !was.equal(is)
}

// computeRevocations computes the effects of all bans and vouchers, and the reasons of invalid bans.
func (m *membership) computeRevocations() (map[NodeID]revocation, error) {
	rank := make(map[NodeID]int)
	for _, b := range m.bans {
		rank[b.commit.Log.Node] = len(m.graph.sponsorChain(b.commit.Log.Node))
	}
	slices.SortFunc(m.bans, func(a, b ban) int {
		x, y := a.commit.Log.Node, b.commit.Log.Node
		return cmp.Or(cmp.Compare(rank[x], rank[y]), x.Compare(y), a.commit.Hash.Compare(b.commit.Hash))
	})
	void := make(map[Hash]string)
	for {
		found := make(map[NodeID]revocation)
		for _, b := range m.bans {
			by, hash := b.commit.Log.Node, b.commit.Hash
			if why := void[hash]; why == voidNotMember {
				continue
			}
			delete(void, hash)
			if b.Node == m.self {
				void[hash] = "a node ignores bans of itself"
				continue
			}
			if why := m.banObstacle(by, b.Node); why != "" {
				void[hash] = why
				continue
			}
			if found[by].banned {
				void[hash] = "the banning node is banned itself"
				continue
			}
			if u := m.takenBack(b, found, void); u != nil {
				void[hash] = "node " + u.commit.Log.Node.String() + " took it back"
				continue
			}
			ends, err := m.banReach(b)
			if err != nil {
				return nil, err
			}
			if v, twice := found[b.Node]; twice {
				ends = lowerEnds(ends, v.upTo)
			}
			found[b.Node] = revocation{ends, true}
		}
		members, err := m.validMembers(found)
		if err != nil {
			return nil, err
		}
		again := false
		for _, b := range m.bans {
			if !members[b.commit.Log.Node] && void[b.commit.Hash] == "" {
				void[b.commit.Hash], again = voidNotMember, true
			}
		}
		for _, u := range m.unbans {
			if !members[u.commit.Log.Node] && void[u.commit.Hash] == "" {
				void[u.commit.Hash], again = voidNotMember, true
			}
		}
		if again {
			continue // this ends, because each round has fewer authors
		}
		for node := range m.graph.accepted {
			if !members[node] {
				found[node] = revocation{banned: found[node].banned}
			}
		}
		m.void = void
		return found, m.applyVouchers(found, members)
	}
}

// takenBack returns the unban of a ban, or nil.
func (m *membership) takenBack(b ban, found map[NodeID]revocation, void map[Hash]string) *unban {
	for i := range m.unbans {
		u := &m.unbans[i]
		by := u.commit.Log.Node
		if slices.Contains(u.Bans, b.commit.Hash) && void[u.commit.Hash] == "" && !found[by].banned && m.mayUnban(by, b.commit.Log.Node) {
			return u
		}
	}
	return nil
}

const voidNotMember = "the banning node is not a member"

func lowerEnds(a, b map[LogID]uint64) map[LogID]uint64 {
	both := make(map[LogID]uint64)
	for id, n := range a {
		if m := min(n, b[id]); m > 0 {
			both[id] = m
		}
	}
	return both
}

// validMembers returns the nodes with a valid admission.
func (m *membership) validMembers(found map[NodeID]revocation) (map[NodeID]bool, error) {
	members := map[NodeID]bool{m.self: true}
	for open := []NodeID{m.self}; len(open) > 0; {
		sponsor := open[0]
		open = open[1:]
		for _, node := range m.graph.admissions[sponsor] {
			if members[node] {
				continue
			}
			if v, revoked := found[sponsor]; revoked {
				if valid, err := m.admissionIsValid(sponsor, node, v); err != nil {
					return nil, err
				} else if !valid {
					continue
				}
			}
			members[node] = true
			open = append(open, node)
		}
	}
	return members, nil
}

// admissionIsValid reports whether a sponsor has a valid admission of node.
func (m *membership) admissionIsValid(sponsor, node NodeID, v revocation) (found bool, err error) {
	prefix := append(pathKey(nil, keyPage, format.AdmissionPath(node)), 0, partEntry)
	err = m.db.scan(prefix, func(_, value []byte) error {
		c, err := format.ParseEntry(value)
		if err != nil || c.Log.Node != sponsor {
			return err
		}
		for _, id := range m.logs.branchesOf(c.Log) {
			b, l := m.logs.branches[id], m.logs.ends[id]
			if c.Sequence <= b.start || c.Sequence-b.start > l.sequence || !v.keeps(LogPlace{id, c.Sequence - b.start}) {
				continue
			}
			at, err := m.db.readLogIndex(l.number, c.Sequence-b.start)
			if err != nil {
				return err
			}
			// The entry has no hash, so compare it with the one at its place.
			p, err := m.db.readLocation(at.hash)
			if err != nil {
				return err
			}
			held, err := m.db.readEntry(p)
			if err != nil {
				return err
			}
			if held.Signature == c.Signature && !p.invalid {
				found = true
			}
		}
		return nil
	})
	return found, err
}

func (lt *logTable) branchesOf(log LogID) []LogID {
	if f := lt.logBranches[log]; f != nil {
		return f
	}
	return []LogID{log}
}

// findLogPlace returns the branch of a commit and its sequence there. The caller holds
// mu.
func (lt *logTable) findLogPlace(c *Commit) (LogPlace, error) {
	for _, id := range lt.logBranches[c.Log] {
		b, l := lt.branches[id], lt.ends[id]
		if c.Sequence <= b.start || c.Sequence-b.start > l.sequence {
			continue
		}
		at, err := lt.db.readLogIndex(l.number, c.Sequence-b.start)
		if err != nil {
			return LogPlace{}, err
		}
		if at.hash == c.Hash {
			return LogPlace{id, c.Sequence - b.start}, nil
		}
	}
	return LogPlace{c.Log, c.Sequence}, nil
}

// banReach returns the last sequence that a ban leaves valid in each log.
func (m *membership) banReach(b ban) (map[LogID]uint64, error) {
	ends := make(map[LogID]uint64)
	for _, end := range b.Ends {
		log := LogID{Node: b.Node, Nonce: end.Nonce}
		if err := m.logs.extendEnds(ends, format.LogHead{Log: log, Sequence: end.Sequence, Tip: end.Tip}); err != nil {
			return nil, err
		}
	}
	return ends, nil
}

// extendEnds raises the ends of a log, or of its branches, so that they include the commits which lead to a head.
func (lt *logTable) extendEnds(ends map[LogID]uint64, head format.LogHead) error {
	log := head.Log
	ends[log] = max(ends[log], head.Sequence)
	if lt.logBranches[log] == nil {
		return nil
	}
	p, err := lt.db.readLocation(head.Tip)
	if errors.Is(err, ErrNotFound) {
		return nil // it takes effect when the commit arrives
	}
	if err != nil {
		return err
	}
	tip, err := lt.db.readEntry(p)
	if err != nil {
		return err
	}
	tip.Hash = head.Tip
	at, err := lt.findLogPlace(tip)
	for err == nil && at.Log.Node == log.Node && lt.branches[at.Log].of == log {
		ends[at.Log] = max(ends[at.Log], at.Sequence)
		if at.Log == log {
			break
		}
		at, err = lt.forkPoint(at.Log)
	}
	return err
}

// forkPoint returns the end of the branch that precedes another one.
func (lt *logTable) forkPoint(id LogID) (LogPlace, error) {
	b := lt.branches[id]
	p, err := lt.db.readLocation(b.first)
	if err != nil {
		return LogPlace{}, err
	}
	first, err := lt.db.readEntry(p)
	if err != nil {
		return LogPlace{}, err
	}
	for _, other := range lt.logBranches[b.of] {
		l, o := lt.ends[other], lt.branches[other]
		if other != id && o.start+l.sequence == b.start && (l.tip == first.Previous || b.start == 0) {
			return LogPlace{other, l.sequence}, nil
		}
	}
	return LogPlace{}, fmt.Errorf("%w: branch %s has no predecessor", ErrCorrupt, id)
}

// applyRevocations computes the revocations again, and applies their changes in one
// batch. With all, it checks every commit. It always recomputes the heads of the paths
// in also.
func (s *Store) applyRevocations(all bool, also map[string]bool) (*tx, error) {
	old, err := s.members.recompute()
	if err != nil {
		return nil, err
	}
	logs := maps.Clone(s.logs.ends)
	for id := range s.logs.detached.logs {
		logs[id] = s.logs.ends[id]
	}
	t := s.begin()
	t.recheckAll = all
	paths := make(map[string]bool)
	maps.Copy(paths, also)
	t.changedCommits = make(map[uint64]bool)
	for id, l := range logs {
		if s.members.needsRecheck(id.Node, old, all) {
			err = t.recheckLog(id, l, paths)
		} else if s.logs.detached.logs[id] > 0 && s.recovery.reissues.exist() {
			err = t.hideReissued(id, paths)
		}
		if err != nil {
			return nil, errors.Join(err, t.batch.Close())
		}
	}
	for _, path := range slices.Sorted(maps.Keys(paths)) {
		if err := t.recomputeHeads(path); err != nil {
			return nil, errors.Join(err, t.batch.Close())
		}
	}
	if err := t.batch.Delete([]byte{keyMeta, metaRecheck}, nil); err != nil {
		return nil, errors.Join(err, t.batch.Close())
	}
	return t, t.apply()
}

// recheckLog updates the commits of a log, and collects the paths that they change.
func (t *tx) recheckLog(id LogID, l logState, paths map[string]bool) error {
	if l.number == 0 { // all its commits are detached
		return t.recheckDetached(id, paths)
	}
	err := t.s.db.scan(logKey(nil, l.number, 0)[:5], func(key, value []byte) error {
		at, err := parseLogIndex(value)
		if err != nil {
			return err
		}
		return t.recheckCommit(at, t.s.members.revoked(LogPlace{id, binary.BigEndian.Uint64(key)}), paths)
	})
	if err != nil || t.s.logs.detached.logs[id] == 0 {
		return err
	}
	return t.recheckDetached(id, paths)
}

// recheckCommit stores whether one commit is revoked.
func (t *tx) recheckCommit(at logIndex, revoked bool, paths map[string]bool) error {
	stored, err := t.s.db.get(arrivalKey(make([]byte, 0, 16), at.arrival))
	if err != nil {
		return fmt.Errorf("read arrival %d: %w", at.arrival, err)
	}
	a, err := parseArrival(stored)
	if err != nil {
		return err
	}
	if a.revoked == revoked {
		if t.recheckAll && revoked && !a.invalid {
			paths[a.path] = true
		}
		return nil
	}
	a.revoked = revoked
	t.changedCommits[at.arrival] = revoked
	var k, v [256]byte
	err = errors.Join(
		t.batch.Set(arrivalKey(k[:0], at.arrival), a.encode(v[:0]), nil),
		t.batch.Set(hashKey(k[:0], at.hash), location{at.arrival, a.invalid, revoked, a.path}.encode(v[:0]), nil))
	if a.invalid {
		return err
	}
	paths[a.path] = true
	switch {
	case !format.ListedPath(a.path):
	case revoked:
		t.counters.commits--
	default:
		t.counters.commits++
	}
	return err
}

// recomputeHeads computes the heads of a path from all its commits. A head is a valid
// commit without valid descendants.
func (t *tx) recomputeHeads(path string) (err error) {
	it, err := t.s.db.NewIter(&pebble.IterOptions{LowerBound: pageKey(nil, path, partEntry, 0), UpperBound: pageKey(nil, path, partEntry, ^uint64(0))})
	if err != nil {
		return t.s.db.wrapError(err)
	}
	defer func() { err = errors.Join(err, t.s.db.wrapError(it.Close())) }()
	old, err := t.headsOf(path)
	if err != nil {
		return err
	}
	type revision struct {
		*Commit
		arrival uint64
		revoked bool
	}
	var all []revision
	for ok := it.First(); ok; ok = it.Next() {
		arrival := binary.BigEndian.Uint64(it.Key()[len(it.Key())-8:])
		value, err := t.s.db.get(arrivalKey(make([]byte, 0, 16), arrival))
		if err != nil {
			return fmt.Errorf("read arrival %d: %w", arrival, err)
		}
		a, err := parseArrival(value)
		if err != nil {
			return err
		}
		if revoked, changed := t.changedCommits[arrival]; changed {
			a.revoked = revoked
		}
		if a.invalid {
			continue
		}
		c, err := format.ParseEntry(it.Value())
		if err != nil {
			return err
		}
		if !c.Kind.HasHeads() {
			return nil // commits of other kinds never share its path
		}
		c.Hash = a.hash
		all = append(all, revision{c, arrival, a.revoked})
	}
	// Children come first. After a repair, a parent may have arrived after its child.
	slices.SortFunc(all, func(a, b revision) int { return cmp.Compare(b.Generation, a.Generation) })
	var now []Head
	covered := make(map[Hash]bool)
	for _, c := range all {
		if !c.revoked && !covered[c.Hash] {
			content, err := t.s.db.readContent(location{arrival: c.arrival, path: path})
			if err != nil {
				return err
			}
			sum := c.SHA256
			if !c.Erased {
				sum = format.ContentSum(c.Kind, path, content)
			}
			now = append(now, Head{Hash: c.Hash, Kind: c.Kind, Generation: c.Generation, Arrival: c.arrival, Sum: [8]byte(sum[:8])})
		}
		if !c.revoked || covered[c.Hash] {
			for _, p := range c.Parents {
				covered[p] = true
			}
		}
	}
	return t.setHeads(path, old, now)
}
