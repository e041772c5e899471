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

// keeps reports whether the commit at the place at still counts under v, which it does if it is not behind the last
// valid sequence of its log. at must be in a log of the node that v belongs to.
func (v revocation) keeps(at LogPlace) bool { return at.Sequence <= v.upTo[at.Log] }

// equal reports whether v and o name the same last valid sequences, and agree on whether the node is banned. If so,
// replacing one by the other changes no commit.
func (v revocation) equal(o revocation) bool {
	return v.banned == o.banned && maps.Equal(v.upTo, o.upTo)
}

// revoked reports whether a commit at the place at does not count, because it lies behind what bans and vouchers leave
// valid of its log. The answer comes from memory, so the commit need not be stored yet.
func (m *membership) revoked(at LogPlace) bool {
	v, revoked := m.revocations[at.Log.Node]
	return revoked && !v.keeps(at)
}

// recompute works out anew which commits count, from all admissions, bans, unbans and vouchers, and makes that the
// current state. It returns the previous revocations as old, so that the caller can find the commits whose stored marks
// have to change.
func (m *membership) recompute() (old map[NodeID]revocation, err error) {
	now, err := m.computeRevocations()
	if err != nil {
		return nil, err
	}
	old = m.revocations
	m.revocations = now
	return old, nil
}

// needsRecheck reports whether the stored "revoked" marks of node's commits have to be checked after recompute has
// returned old. They have to if node's revocation differs from the one in old, or if all is set.
//
// The exception is a node that is not accepted, and has no revocation before or after. Its commits come from a restored
// backup, and keep their marks until a voucher has been made from those marks.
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

// validMembers returns this node and all nodes to which a chain of admissions leads from it, leaving out the admissions
// that the bans in found revoke. A banned node is in the result if its own admission is valid. So is a node that it
// admitted before its ban, but not one that it admitted afterwards.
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

// admissionIsValid reports whether the banned node sponsor has admitted node in a commit that still counts under v, the
// sponsor's revocation. It reads all stored admissions of node, because the index has only one for each pair of nodes,
// and the sponsor may have signed several.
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

// banReach returns, for each log and branch of the node that b bans, the last sequence that b leaves valid. A log that
// b does not list gets no entry, so all its commits are revoked; that covers logs begun after the ban.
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
