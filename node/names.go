package node

import (
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/storage"
)

// uniqueNames is the mesh for parts that name nodes to the operator, who may pass a name on to a command.
type uniqueNames struct{ *cluster.Node }

// NameOf returns the name in `erwik network nodes`, which has a suffix if two nodes share it.
func (m uniqueNames) NameOf(id storage.NodeID) string {
	for _, node := range m.Topology().Nodes() {
		if node.ID == id.String() {
			return node.Name
		}
	}
	return id.Short()
}

// describedName also names a member that no list has, such as a forgotten one. Commands know that only by its ID.
func (n *Node) describedName(id storage.NodeID) string {
	listed := uniqueNames{n.member}.NameOf(id)
	if listed != id.Short() {
		return listed
	}
	if name := carry.AdmittedName(n.store, id); name != "" {
		return name + " (" + id.Short() + ")"
	}
	return listed
}
