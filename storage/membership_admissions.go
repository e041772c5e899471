package storage

import (
	"fmt"
	"slices"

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

// sponsorChain returns the nodes through which node has joined, directly or indirectly, the nearest first. If oak
// joined through elm and ash through oak, the chain of ash is oak, elm; the chain of the founder elm is empty. A node
// cannot ban the nodes in its chain, and the bans of a node with a shorter chain take effect first.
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

// addAdmission records that the node a.sponsor has let a.node into the mesh; repeating that does no harm. The store
// takes commits of a.node as soon as it takes those of a.sponsor, now or later, so the order of calls makes no
// difference.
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

// indexAdmission adds to the batch the index key for c, a commit that lets the node named in content into the mesh. If
// the signer of c was let in itself, the rest of the same batch may already hold commits of that node. The key also
// says whether the signer has joined through that node, which no later commit can take back.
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

// admittedThrough returns the members to which every chain of admissions from this node passes through node, sorted by
// id. In other words, only node has let them in, directly or through others. node itself is left out.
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

// sponsorOf returns the node that has let node into the mesh, the one with the lowest id if there are several, or zero
// if there is none. A node that joined through node has admitted it in return, but does not count.
func (m *membership) sponsorOf(node NodeID) (sponsor NodeID) {
	for id, admitted := range m.graph.admissions {
		if slices.Contains(admitted, node) && !slices.Contains(m.graph.sponsors[id], node) && (sponsor.IsZero() || id.Compare(sponsor) < 0) {
			sponsor = id
		}
	}
	return sponsor
}
