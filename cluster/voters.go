package cluster

import (
	"context"
	"net"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/storage"
)

// ServeQuorum is [Node.HandleStream] for [StreamQuorum].
func (n *Node) ServeQuorum(serve func(from storage.NodeID, conn net.Conn)) {
	_ = n.HandleStream(StreamQuorum, serve) // the name is valid
}

// DialQuorum connects to another node for the quorum. The caller decides whether the path can carry votes.
func (n *Node) DialQuorum(ctx context.Context, node storage.NodeID) (net.Conn, error) {
	return n.OpenStream(ctx, node, protoQuorum)
}

// Reachable returns all nodes that a path leads to, this one included.
func (n *Node) Reachable() (all []storage.NodeID) {
	n.do(func(c *mesh.Core, _ mesh.Time) { all = c.Reachable() })
	return all
}

// LinkCost returns the time that an edit takes over the link of two nodes. It is very long if there is none.
func (n *Node) LinkCost(a, b storage.NodeID) (cost time.Duration) {
	n.do(func(c *mesh.Core, _ mesh.Time) { cost = c.LinkCost(a, b) })
	return cost
}

// Detour reports whether the link to a node is slow, and a faster way leads over another one.
// Without a link, it reports whether the path over other nodes is slow.
func (n *Node) Detour(node storage.NodeID) (detour bool) {
	n.do(func(c *mesh.Core, _ mesh.Time) {
		path := c.PathTo(node)
		if path.Linked {
			path.Cost = c.LinkCost(n.self, node)
		}
		detour = !path.Next.IsZero() && path.Next != node && path.Cost >= routing.Slow
	})
	return detour
}

// Distant reports whether a node can be reached over slow links only.
func (n *Node) Distant() (distant bool) {
	n.do(func(c *mesh.Core, _ mesh.Time) { distant = c.Distant() })
	return distant
}

// Joined reports whether this node has found the mesh that it has to join.
func (n *Node) Joined() bool {
	ready, _ := n.Ready()
	return ready
}
