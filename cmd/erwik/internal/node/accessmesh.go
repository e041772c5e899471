package node

import (
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/team/access/prefetch"
	"github.com/erwik/erwik/storage"
)

// accessMesh tells access control how far its changes have spread.
type accessMesh struct{ *cluster.Node }

func (m accessMesh) IsNeighbor(node storage.NodeID) bool { return m.PathTo(node).Linked }

func (m accessMesh) IsNear(node storage.NodeID) bool {
	path := m.PathTo(node)
	return path.Next != storage.NodeID{} && !path.Distant
}

func (m accessMesh) Holds(node storage.NodeID, log storage.LogID, sequence uint64) bool {
	return m.Topology().Holds(node, log, sequence)
}

func (m accessMesh) Ahead() map[storage.NodeID]time.Duration {
	costs := map[storage.NodeID]time.Duration{}
	for _, peer := range m.Health().Peers {
		if path := m.PathTo(peer.ID); peer.Leads > 0 && path.Linked {
			costs[peer.ID] = path.Cost
		}
	}
	return costs
}

func (n *Node) startPrefetch() error {
	fetcher := prefetch.Fetcher{Store: n.store, Directory: n.access.Directory, Mesh: accessMesh{n.member}, Logger: n.log}
	n.run(fetcher.Run)
	return n.member.HandleStream(prefetch.Stream, fetcher.Serve)
}
