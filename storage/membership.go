package storage

import (
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/internal/reach"
)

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

	lostBans       map[NodeID]reach.Place // banned node → where its lost ban stood; see hasLostBan
	unsavedVoucher error                  // why Open could not vouch for restored history
}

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

func (m *membership) isMember(node NodeID) bool {
	_, removed := m.revocations[node]
	return m.graph.accepted[node] && !removed && !m.hasLostBan(node)
}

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

func sortedNodes(set map[NodeID]bool) []NodeID {
	return slices.SortedFunc(maps.Keys(set), NodeID.Compare)
}
