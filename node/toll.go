package node

import (
	"slices"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/services/toll"
	"github.com/erwik/erwik/storage"
)

func (n *Node) openToll() (err error) {
	n.toll, err = toll.Open(toll.Config{
		Store: n.store, Mesh: tollMesh{n.member}, Registry: tollRegistry{n.services}, Logger: n.log,
		Charges: n.facts(replicated.KindCharges), Opinions: n.facts(replicated.KindOpinions),
		Capabilities: n.capabilities, Users: peopleOf(n), CarryRules: n.access.Directory.CarryRules,
		Evaluate: n.cfg.evaluator(), Script: n.wiki.Script,
	})
	if err == nil {
		n.onClose(n.toll.Close)
	}
	return err
}

func (n *Node) startToll() error {
	n.onClose(n.toll.Start(n.runtime))
	return nil
}

// tollMesh implements [toll.Mesh].
type tollMesh struct{ *cluster.Node }

func (m tollMesh) Nodes() []api.Node { return m.Topology().Nodes() }

func (m tollMesh) FastNeighbors() (nodes []storage.NodeID) {
	for _, peer := range m.Health().Peers {
		if peer.Link == "up" {
			nodes = append(nodes, peer.ID)
		}
	}
	return nodes
}

func (m tollMesh) HasSlowLink() bool {
	return slices.ContainsFunc(m.Topology().Neighbors(), func(n api.Neighbor) bool { return n.State == "slow" })
}

// tollRegistry implements [toll.Registry].
type tollRegistry struct{ services *services.Services }

func (r tollRegistry) SetToll(t api.Toll) { services.Hosting{Services: r.services}.SetToll(t) }

func (r tollRegistry) Services() []api.Service {
	all, _ := r.services.List()
	return all
}
