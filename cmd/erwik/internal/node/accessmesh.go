package node

import (
	"github.com/erwik/erwik/cluster"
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
