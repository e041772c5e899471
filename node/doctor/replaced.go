package doctor

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
)

// A machine that has lost its data directory joins again with a new key, usually under its name and at its address.
// The old key stays a member that never answers.

// successorOf returns the name of the running node that has taken the name and an address of an absent one, or "".
func (n *Node) successorOf(absent *cluster.PeerHealth, h *cluster.Health) string {
	self := mesh.Health{ID: n.Store.Node(), Name: n.NameOf(n.Store.Node()), State: mesh.StateAlive, Addresses: h.Addresses}
	if replaces(self, absent.Health) {
		return self.Name
	}
	for _, p := range h.Peers {
		if replaces(p.Health, absent.Health) {
			return p.Name
		}
	}
	return ""
}

func replaces(next, old mesh.Health) bool {
	if next.State != mesh.StateAlive || old.State == mesh.StateAlive || givenName(next) != givenName(old) {
		return false
	}
	return slices.ContainsFunc(next.Addresses, func(address string) bool { return slices.Contains(old.Addresses, address) })
}

// givenName returns a node's name without the suffix that sets it apart.
func givenName(node mesh.Health) string { return strings.TrimSuffix(node.Name, "~"+node.ID.Short()) }

// noteReplaced rewrites the report about a node that has a successor.
func noteReplaced(r *api.NeighborReport, successor string) {
	if successor == "" {
		return
	}
	r.LastError, r.ErrorAge = "", 0
	r.Text = "it was replaced: " + successor + " has its name and its address, with another key"
	r.Level, r.Do = api.LevelAct, "run  erwik network forget "+r.Name+" --data DIR"
}
