package storage

import (
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

const keyAdmission = 0x0a // sponsor, node → admission's commit hash, and 1 if the sponsor joined through the node

// admission is the fact that the owner of a log has made a node a member.
type admission struct {
	sponsor, node NodeID
	reverse       bool // the sponsor itself joined through the node
}

// members are the nodes whose commits this store accepts: this node, and each node
// that one of them admitted. Nodes are only added.
type admissionGraph struct {
	admissions map[NodeID][]NodeID // sponsor → nodes that it admitted
	accepted   map[NodeID]bool
	sponsors   map[NodeID][]NodeID // node → nodes through which it joined, by its own admissions
}

func admissionKey(dst []byte, sponsor, node NodeID) []byte {
	return append(append(append(dst, keyAdmission), sponsor[:]...), node[:]...)
}

func (g *admissionGraph) init(self NodeID) {
	g.admissions = make(map[NodeID][]NodeID)
	g.accepted = map[NodeID]bool{self: true}
	g.sponsors = make(map[NodeID][]NodeID)
}

func (g *admissionGraph) load(db *database) error {
	return db.scan([]byte{keyAdmission}, func(key, value []byte) error {
		if len(key) != 64 {
			return fmt.Errorf("%w: admission key of %d bytes", ErrCorrupt, len(key))
		}
		g.addAdmission(admission{NodeID(key[:32]), NodeID(key[32:]), len(value) > len(Hash{})})
		return nil
	})
}

func (g *admissionGraph) hasAdmission(sponsor, node NodeID) bool {
	return slices.Contains(g.admissions[sponsor], node)
}

// sponsorChain returns the nodes through which node joined, and those through which
// they joined in turn.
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

// accept adds a node and all nodes that it admitted.
func (g *admissionGraph) accept(node NodeID) {
	for open := []NodeID{node}; len(open) > 0; {
		node, open = open[0], open[1:]
		if !g.accepted[node] {
			g.accepted[node] = true
			open = append(open, g.admissions[node]...)
		}
	}
}

// indexAdmission adds what only an admission writes to the batch.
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

func (m *membership) sponsorOf(node NodeID) (sponsor NodeID) {
	for id, admitted := range m.graph.admissions {
		if slices.Contains(admitted, node) && !slices.Contains(m.graph.sponsors[id], node) && (sponsor.IsZero() || id.Compare(sponsor) < 0) {
			sponsor = id
		}
	}
	return sponsor
}
