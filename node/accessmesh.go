package node

import (
	"time"

	"github.com/erwik/erwik/access/prefetch"
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/routing"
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

// fewCommits cross a fast line before anybody would ask for them.
const fewCommits = 8

func (m accessMesh) Ahead() map[storage.NodeID]time.Duration {
	costs := map[storage.NodeID]time.Duration{}
	for _, peer := range m.Health().Peers {
		path := m.PathTo(peer.ID)
		if peer.Leads == 0 || !path.Linked {
			continue
		}
		costs[peer.ID] = path.Cost
		if path.OtherSite && peer.Leads <= fewCommits { // the line has just slowed down, and a handshake would fill it
			costs[peer.ID] = max(path.Cost, 2*routing.Slow)
		}
	}
	return costs
}

func (n *Node) startPrefetch() error {
	fetcher := prefetch.Fetcher{Store: n.store, Directory: n.access.Directory, Mesh: accessMesh{n.member}, Logger: n.log}
	n.run(fetcher.Run)
	return n.member.HandleStream(prefetch.Stream, fetcher.Serve)
}
