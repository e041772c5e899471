package storage

import (
	"maps"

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

// revocation says which commits of one node count: in each log or branch those up to the sequence in upTo, and none in
// a log without an entry. A node has a revocation if it is banned, if a ban has revoked its admission, or if it is only
// vouched for. All commits of other nodes count.
//
// A revoked commit is stored and forwarded, but is no head, and is not in the digest. It still connects its parents and
// children.
type revocation struct {
	upTo   map[LogID]uint64
	banned bool
}

// keeps reports whether the commit at the given position stays valid under v. A revocation, which typically results
// from a ban, sets a cut-off in each of a node's commit logs. Only the commits up to and including the cut-off stay
// valid.
func (v revocation) keeps(at LogPlace) bool { return at.Sequence <= v.upTo[at.Log] }

// equal reports whether v and o invalidate the same commits of a node, and agree on whether that node is banned.
func (v revocation) equal(o revocation) bool {
	return v.banned == o.banned && maps.Equal(v.upTo, o.upTo)
}

// revoked reports whether the commit at the given position in a node's commit log must be hidden. That is the case if
// it was signed after the node was banned, if a ban has cancelled the node's admission, or if it comes from a restored
// backup and lies beyond what members have approved. The commit need not be stored yet.
func (m *membership) revoked(at LogPlace) bool {
	v, revoked := m.revocations[at.Log.Node]
	return revoked && !v.keeps(at)
}

// recompute rebuilds m.revocations, the in-memory table of whose commits are hidden and from which point on. It is
// needed after a ban or unban, for example. It returns the previous table, so that the caller can compare the two and
// update the stored commits.
func (m *membership) recompute() (old map[NodeID]revocation, err error) {
	now, err := m.computeRevocations()
	if err != nil {
		return nil, err
	}
	old = m.revocations
	m.revocations = now
	return old, nil
}

// needsRecheck reports whether the given node's stored commits may have to be hidden or shown again, as after a ban or
// unban. It compares the node's entry in m.revocations with that in the previous table, old. The flag all forces a
// recheck.
//
// The result is always false for a node that was never admitted and is in neither table. Its commits come from a
// freshly restored backup, and their stored flags are the only record of which ones were hidden.
func (m *membership) needsRecheck(node NodeID, old map[NodeID]revocation, all bool) bool {
	was, revokedBefore := old[node]
	is, revoked := m.revocations[node]
	if !revoked && !revokedBefore && !m.graph.accepted[node] {
		return false
	}
	return all || revoked != revokedBefore || !was.equal(is)
}

// computeRevocations evaluates all bans and unbans; see membership_judge.go. For each node with commits to hide, it
// returns the cut-offs after which they are hidden. It also sorts m.bans, and records in m.void why some have no effect.
func (m *membership) computeRevocations() (map[NodeID]revocation, error) {
	j := m.judgeAs(m.self, m.bans)
	v, err := j.decide()
	if err != nil {
		return nil, err
	}
	m.bans, m.void, m.review = j.sorted, v.void, nil
	return m.revocationsOf(v)
}

// revocationsOf adds to the cut-offs of a verdict those of the nodes that it does not reach, and of restored history.
func (m *membership) revocationsOf(v verdict) (map[NodeID]revocation, error) {
	found := maps.Clone(v.found)
	for node := range m.graph.accepted {
		if !v.reached[node] {
			found[node] = revocation{banned: found[node].banned}
		}
	}
	return found, m.applyVouchers(found, v.reached)
}

// lowerEnds combines two restrictions on a node's commits, such as two bans, so that a commit stays valid only if both
// allow it. a and b map each of the node's commit logs to its last valid sequence number, and the result has the
// minimum. A missing entry means 0, that is, no valid commit.
func lowerEnds(a, b map[LogID]uint64) map[LogID]uint64 {
	both := make(map[LogID]uint64)
	for id, n := range a {
		if m := min(n, b[id]); m > 0 {
			both[id] = m
		}
	}
	return both
}

// validMembers returns the node viewer and all nodes that it has admitted to the mesh, directly or indirectly. It does
// not follow admissions that a node signed after being banned; found says where each ban takes effect. A banned node is
// itself still in the result if its own admission is valid.
func (m *membership) validMembers(viewer NodeID, found map[NodeID]revocation) (map[NodeID]bool, error) {
	members := map[NodeID]bool{viewer: true}
	for open := []NodeID{viewer}; len(open) > 0; {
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

// admissionIsValid reports whether sponsor, which is now banned, admitted the given node to the mesh before its ban. v
// says which of the sponsor's commits precede the ban. The sponsor may have admitted the node several times, and the
// index keeps only one of those commits, so all of them are read.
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

// banReach returns which commits of the banned node stay valid under the ban b. A node writes its commits to numbered
// chains called logs. The result maps each log, or each branch of a forked log, to its last valid sequence number. A
// log that b does not list, such as one begun after the ban, gets no entry and is hidden entirely.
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
