package cluster

import (
	"context"
	"net"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// PathTo returns the fastest path to a node.
func (n *Node) PathTo(node storage.NodeID) mesh.Path { return n.pathTo(node) }

// OpenFastStream is [Node.OpenStream], but goes around a slow link if relays are faster.
func (n *Node) OpenFastStream(ctx context.Context, node storage.NodeID, name string) (net.Conn, error) {
	if n.protocol(name).reach != endToEnd || !n.Detour(node) {
		return n.OpenStream(ctx, node, name)
	}
	conn, err := n.openTunnel(ctx, node, name, n.pathTo(node).Cost)
	if err != nil {
		return nil, err
	}
	return conn, nil
}
