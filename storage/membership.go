package storage

import (
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/internal/reach"
)

// membership is the part of the store that decides which nodes are members, and which of their commits count. It
// derives both from four kinds of commits: admissions, bans, unbans and vouchers. It never writes to the database; the
// Store saves those commits, and marks others as revoked (membership_marks.go).
//
// A node is "accepted" if a chain of admissions leads to it from this node; the store then takes all its commits. It is
// a "member" if, in addition, no ban has removed it or broken that chain. A "stranger" has a log here without being
// accepted, as the old keys have after a restore under a new key.
//
// Invariants:
//  1. The write lock guards all fields. No method takes it: the caller holds it, or the store is still opening.
//  2. graph, bans, unbans and vouchers only grow. A banned node stays accepted, because other nodes hold its commits.
//  3. revocations and void are computed anew from all those commits, so the order of arrival makes no difference. A
//     batch that can change them is followed by recompute before the write lock is released.
//  4. This node is always accepted, and never has a revocation.
//  5. A lost ban keeps its node from being a member, but revokes no commit.
type membership struct {
	self NodeID
	db   *database // only read
	logs *logTable // only read

	// What the stored commits say.
	graph    admissionGraph
	bans     []ban   // valid or not, in the order in which they take effect
	unbans   []unban // valid or not
	vouchers vouchers

	// What recompute derives from those commits.
	revocations map[NodeID]revocation // nodes of which not all commits count
	void        map[Hash]string       // ban or unban without effect → reason
	review      *BanReview            // nil until somebody asks for it

	lostBans       map[NodeID]reach.Place // banned node → where its lost ban stood; see hasLostBan
	unsavedVoucher error                  // why Open could not vouch for restored history
}

// load reads the membership state from the database when the store opens: admissions of nodes, bans, unbans, and the
// signed statements that approve history restored from a backup. It does not work out which commits these hide;
// Store.loadRevocations does that next.
func (m *membership) load() error {
	m.graph.init(m.self)
	if err := m.graph.load(m.db); err != nil {
		return err
	}
	if err := m.loadVouchers(); err != nil {
		return err
	}
	return m.loadBans()
}

// noteApplied adds the membership changes of a newly written batch to the state in memory. These are admissions of
// nodes, bans, unbans, and approvals of history restored from a backup. Admissions take effect at once, and the others
// with the next call of recompute.
func (m *membership) noteApplied(admissions []admission, bans []ban, unbans []unban, vouched []signedTips) {
	for _, a := range admissions {
		m.graph.addAdmission(a)
	}
	m.bans = append(m.bans, bans...)
	m.unbans = append(m.unbans, unbans...)
	for _, v := range vouched {
		m.vouchers.add(v)
	}
}

// isMember reports whether node may take part in the mesh now: this node has let it in, directly or through others, and
// no ban has removed it or broken that chain. A ban of node that disk damage has destroyed still keeps it out.
func (m *membership) isMember(node NodeID) bool {
	_, removed := m.revocations[node]
	return m.graph.accepted[node] && !removed && !m.hasLostBan(node)
}

// current returns the nodes that are admitted and that no ban keeps out, sorted by id. This node is among them.
func (m *membership) current() []NodeID {
	var all []NodeID
	for id := range m.graph.accepted {
		if _, removed := m.revocations[id]; !removed && !m.hasLostBan(id) {
			all = append(all, id)
		}
	}
	slices.SortFunc(all, NodeID.Compare)
	return all
}

// former returns the nodes that a ban keeps out, sorted by id: banned nodes, even if disk damage has destroyed the ban,
// and nodes that were let in only by a node that was banned by then. Keys that are known only from a restored backup
// were never members, and are left out.
func (m *membership) former() []NodeID {
	former := make(map[NodeID]bool)
	for node, v := range m.revocations {
		if v.banned || m.graph.accepted[node] { // the others are only vouched for
			former[node] = true
		}
	}
	for node := range m.lostBans {
		if m.hasLostBan(node) {
			former[node] = true
		}
	}
	return sortedNodes(former)
}

// sortedNodes returns the keys of set in ascending order, so that a result does not depend on the order of a map.
func sortedNodes(set map[NodeID]bool) []NodeID {
	return slices.SortedFunc(maps.Keys(set), NodeID.Compare)
}
