package storage

import (
	"cmp"
	"maps"
	"slices"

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

// keeps reports whether a commit still counts although its node's logs were cut off, as by a ban. It does if at, its
// position in one of these logs, is not beyond the cut-off that v has for the log.
func (v revocation) keeps(at LogPlace) bool { return at.Sequence <= v.upTo[at.Log] }

// equal reports whether v and o cut off a node's logs at the same positions, and agree on whether the node is banned.
// If so, both hide the same commits.
func (v revocation) equal(o revocation) bool {
	return v.banned == o.banned && maps.Equal(v.upTo, o.upTo)
}

// revoked reports whether a commit at the log position at has to be hidden: a ban has cut off the log before it, or the
// log comes from a restored backup and no member has vouched for it that far. The answer comes from memory, so the
// commit need not be stored yet.
func (m *membership) revoked(at LogPlace) bool {
	v, revoked := m.revocations[at.Log.Node]
	return revoked && !v.keeps(at)
}

// recompute works out anew up to which position each node's commits count, as is needed after a ban or unban, and keeps
// the result in memory. It returns the previous cut-offs as old, so that the caller can find the stored commits to hide
// or to show again.
func (m *membership) recompute() (old map[NodeID]revocation, err error) {
	now, err := m.computeRevocations()
	if err != nil {
		return nil, err
	}
	old = m.revocations
	m.revocations = now
	return old, nil
}

// needsRecheck reports whether stored commits of node may have to be hidden or shown again, as after a ban or unban.
// That is so if its logs are now cut off elsewhere than in old, the previous cut-offs by node, or if all is set.
//
// The exception is a node that was never let into this mesh, and has no cut-off before or after. Its commits come from
// a restored backup, and stay as they are until this node has signed a statement of which of them count.
func (m *membership) needsRecheck(node NodeID, old map[NodeID]revocation, all bool) bool {
	was, revokedBefore := old[node]
	is, revoked := m.revocations[node]
	if !revoked && !revokedBefore && !m.graph.accepted[node] {
		return false
	}
	return all || revoked != revokedBefore || !was.equal(is)
}

// computeRevocations returns, for each node of which not all commits count, how far its logs do. It also sorts m.bans,
// and sets m.void to the reasons why some bans have no effect.
//
// All nodes but the banned one must get the same result from the same commits. So bans take effect in a fixed order:
// first those whose signer has joined through fewer nodes, then by the signer's id, then by hash. If two nodes ban each
// other, the first ban in this order wins. A ban has no effect if:
//   - it bans this node, which continues alone;
//   - it bans its signer, or a node through which its signer has joined;
//   - its signer is banned earlier in the order, or is no member;
//   - a valid unban takes it back.
//
// Bans decide who is a member, and only members may ban. So the computation is repeated without the bans and unbans of
// nodes that have turned out to be no members, until there are no further ones. Vouchers are applied last.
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

// takenBack returns an unban that cancels the ban b, or nil. The unban must list the hash of b and must not be in void,
// the commits known to have no effect. Its signer must have the right to take b back, and must not be banned in found,
// the result of the bans that precede b.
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

// lowerEnds returns for each log the lower of its last valid sequences in a and b, so that a commit counts only if both
// let it. A log that either map lacks has no valid commit, and is left out.
func lowerEnds(a, b map[LogID]uint64) map[LogID]uint64 {
	both := make(map[LogID]uint64)
	for id, n := range a {
		if m := min(n, b[id]); m > 0 {
			both[id] = m
		}
	}
	return both
}

// validMembers returns this node and all nodes that it has let into the mesh, directly or through others. found says
// where bans have cut off the logs of banned nodes. Such a node is in the result if it was validly let in. So is a node
// that it let in before its ban, but not one that it let in afterwards.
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

// admissionIsValid reports whether the banned node sponsor let node into the mesh before its ban; v says where the ban
// cuts off the sponsor's logs. It reads all stored commits that let node in, because the index has only one for each
// pair of nodes, and the sponsor may have signed several.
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

// banReach returns, for each log of the node that b bans, the position of the last commit that stays valid; the parts
// of a forked log have entries of their own. A log that b does not list gets no entry, so all its commits are hidden.
// That covers logs begun after the ban.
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
