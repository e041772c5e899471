package storage

import (
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/format"
)

const keyAdmission = 0x0a // sponsor, node → admission's commit hash, and 1 if the sponsor joined through the node

// admission says that the node sponsor has signed a commit which admits node. A join makes two: the inviting node
// admits the new one, and the new node admits the inviting one, with reverse set.
type admission struct {
	sponsor, node NodeID
	reverse       bool // the sponsor itself joined through the node
}

// admissionGraph records who has admitted whom. From that follow the accepted nodes, whose commits the store takes:
// this node, and each node that an accepted one has admitted. The graph knows nothing of bans, and only grows.
type admissionGraph struct {
	admissions map[NodeID][]NodeID // sponsor → nodes that it admitted
	accepted   map[NodeID]bool
	sponsors   map[NodeID][]NodeID // node → nodes through which it joined, by its own admissions
}

// admissionKey appends to dst the database key which says that sponsor has admitted node.
func admissionKey(dst []byte, sponsor, node NodeID) []byte {
	return append(append(append(dst, keyAdmission), sponsor[:]...), node[:]...)
}

// init forgets which nodes have let which others into the mesh, so that only self, this node, is trusted to sign
// commits.
func (g *admissionGraph) init(self NodeID) {
	g.admissions = make(map[NodeID][]NodeID)
	g.accepted = map[NodeID]bool{self: true}
	g.sponsors = make(map[NodeID][]NodeID)
}

// load reads from db which nodes have let which others into the mesh, when the store opens. It returns ErrCorrupt for a
// malformed key.
func (g *admissionGraph) load(db *database) error {
	return db.scan([]byte{keyAdmission}, func(key, value []byte) error {
		if len(key) != 64 {
			return fmt.Errorf("%w: admission key of %d bytes", ErrCorrupt, len(key))
		}
		g.addAdmission(admission{NodeID(key[:32]), NodeID(key[32:]), len(value) > len(Hash{})})
		return nil
	})
}

// hasAdmission reports whether the node sponsor has itself signed a commit that lets node into the mesh, even if a ban
// has cancelled that commit.
func (g *admissionGraph) hasAdmission(sponsor, node NodeID) bool {
	return slices.Contains(g.admissions[sponsor], node)
}

// sponsorChain returns the node that invited the given node into the mesh, then the node that invited that one, and so
// on up to the founder. The founder's own chain is empty. The chain decides whose bans take precedence; see
// membership_judge.go.
func (g *admissionGraph) sponsorChain(node NodeID) (chain []NodeID) {
	for open := []NodeID{node}; len(open) > 0; open = open[1:] {
		for _, next := range g.sponsors[open[0]] {
			if next != node && !slices.Contains(chain, next) {
				chain, open = append(chain, next), append(open, next)
			}
		}
	}
	return chain
}

// addAdmission records that a.sponsor has admitted a.node to the mesh. The store accepts commits from a.node once it
// accepts commits from a.sponsor, whether that is now or later. Calls can therefore come in any order, and may be
// repeated.
func (g *admissionGraph) addAdmission(a admission) {
	if a.reverse && !slices.Contains(g.sponsors[a.sponsor], a.node) {
		g.sponsors[a.sponsor] = append(g.sponsors[a.sponsor], a.node)
	}
	if g.hasAdmission(a.sponsor, a.node) {
		return
	}
	g.admissions[a.sponsor] = append(g.admissions[a.sponsor], a.node)
	if g.accepted[a.sponsor] {
		g.accept(a.node)
	}
}

// accept marks node as one whose commits the store takes, and with it all nodes that node has admitted, directly or
// through others.
func (g *admissionGraph) accept(node NodeID) {
	for open := []NodeID{node}; len(open) > 0; {
		node, open = open[0], open[1:]
		if !g.accepted[node] {
			g.accepted[node] = true
			open = append(open, g.admissions[node]...)
		}
	}
}

// indexAdmission adds an index entry to the batch for c, a commit by which its signer admits another node to the mesh.
// If the store accepts the signer's commits, it accepts the other node's too, starting with the rest of this batch.
//
// Admission is mutual: the inviter admits the newcomer, and the newcomer admits the inviter. The entry has a flag for
// the second case, because the order of bans depends on it. Admitting the same node again does not clear that flag.
func (t *tx) indexAdmission(c *Commit, content []byte) error {
	parsed, err := format.ParseAdmission(c, content)
	if err != nil {
		return err
	}
	a := admission{c.Log.Node, parsed.Node, parsed.Sponsor}
	a.reverse = a.reverse || slices.Contains(t.s.members.graph.sponsors[a.sponsor], a.node) ||
		slices.Contains(t.admissions, admission{a.sponsor, a.node, true}) // a later admission does not take it back
	t.admissions = append(t.admissions, a)
	if t.isAccepted(a.sponsor) { // else it is vouched for, and admits nobody
		t.accepted = append(t.accepted, a.node)
	}
	value := c.Hash[:]
	if a.reverse {
		value = append(value[:len(value):len(value)], 1)
	}
	return t.batch.Set(admissionKey(nil, a.sponsor, a.node), value, nil)
}

// admittedThrough returns the nodes that owe their membership solely to the given node, sorted by id. It has admitted
// them, directly or indirectly, and no other chain of admissions leads to them from the local node. The result excludes
// the given node, and nodes that a stored ban keeps out.
func (m *membership) admittedThrough(node NodeID) (only []NodeID) {
	others := map[NodeID]bool{m.self: true, node: true}
	for open := []NodeID{m.self}; len(open) > 0; open = open[1:] {
		for _, id := range m.graph.admissions[open[0]] {
			if !others[id] {
				others[id], open = true, append(open, id)
			}
		}
	}
	for id := range m.graph.accepted {
		if _, removed := m.revocations[id]; !removed && !others[id] {
			only = append(only, id)
		}
	}
	slices.SortFunc(only, NodeID.Compare)
	return only
}

// sponsorOf returns the inviter of the given node, or zero if it has none. Of several inviters, it picks the lowest id.
// Admission to the mesh is mutual, so a node is also admitted by every newcomer that it invites; sponsorOf ignores
// those admissions.
func (m *membership) sponsorOf(node NodeID) (sponsor NodeID) {
	for id, admitted := range m.graph.admissions {
		if slices.Contains(admitted, node) && !slices.Contains(m.graph.sponsors[id], node) && (sponsor.IsZero() || id.Compare(sponsor) < 0) {
			sponsor = id
		}
	}
	return sponsor
}

// admissionCommit returns a commit by which sponsor has admitted node, without its hash.
func (m *membership) admissionCommit(sponsor, node NodeID) (*Commit, error) {
	value, err := m.db.get(admissionKey(nil, sponsor, node))
	if err != nil {
		return nil, fmt.Errorf("read the admission of %s: %w", node, err)
	}
	if len(value) < len(Hash{}) {
		return nil, fmt.Errorf("%w: admission of %d bytes", ErrCorrupt, len(value))
	}
	where, err := m.db.readLocation(Hash(value))
	if err != nil {
		return nil, fmt.Errorf("read the admission of %s: %w", node, err)
	}
	return m.db.readEntry(where)
}

// broughtAlong returns the members that have come in with newcomer, if this node has admitted that since the given
// time. A node that had admitted others before it joined brings them all, and those that they have admitted.
func (m *membership) broughtAlong(newcomer NodeID, since time.Time) ([]NodeID, error) {
	isSponsor := slices.Contains(m.graph.sponsors[m.self], newcomer)
	if isSponsor || len(m.graph.admissions[newcomer]) < 2 || !m.graph.hasAdmission(newcomer, m.self) {
		return nil, nil
	}
	ours, err := m.admissionCommit(m.self, newcomer)
	if err != nil || ours.Committer.When().Before(since) {
		return nil, err
	}
	join, err := m.admissionCommit(newcomer, m.self)
	if err != nil {
		return nil, err
	}
	brought := m.admittedThrough(newcomer)
	for _, node := range brought {
		if !m.graph.hasAdmission(newcomer, node) {
			continue
		}
		c, err := m.admissionCommit(newcomer, node)
		if err != nil {
			return nil, err
		}
		if c.Log == join.Log && c.Sequence < join.Sequence || c.Log != join.Log && c.Committer.Time <= join.Committer.Time {
			return brought, nil
		}
	}
	return nil, nil
}
