package cluster

import (
	"context"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// Topology describes the mesh as one node sees it, in the types of the HTTP API.
type Topology struct{ node *Node }

// Topology returns the typed form of Network, Neighbors, Story and Stories.
func (n *Node) Topology() Topology { return Topology{n} }

func readCore[T any](n *Node, read func(*mesh.Core) T) (result T) {
	n.do(func(c *mesh.Core, _ mesh.Time) { result = read(c) })
	return result
}

func apiNode(n mesh.NodeInfo) api.Node {
	return api.Node{ID: n.ID.String(), Name: n.Name, Address: n.Address, State: string(n.State), Version: n.Version, MergeRules: n.MergeRules, RTT: n.RTT, Via: n.Via}
}

func apiLink(l mesh.LinkRow) api.Link { return api.Link(l) }

// Nodes lists all nodes by name.
func (t Topology) Nodes() []api.Node { return t.node.describeNodes(readCore(t.node, t.node.nodes)) }

// describeNodes adds to each node what it lacks.
func (n *Node) describeNodes(infos []mesh.NodeInfo) []api.Node {
	nodes := api.Map(infos, apiNode)
	for i, info := range infos {
		if info.State == mesh.StateCarried {
			nodes[i].Carried = n.carried.Members()[info.ID].Describe(n.cfg.Store.Vector())
		}
		if info.State == mesh.StateUnreachable || info.State == mesh.StateDead {
			nodes[i].Refuses = n.health.isRefusedBy(info.ID)
		}
	}
	n.coreMu.Lock()
	defer n.coreMu.Unlock()
	for i, info := range infos {
		node := &nodes[i]
		if node.Carried != nil {
			node.FileState = n.carriedFileState(node.Carried)
			continue
		}
		node.FileState = n.fileStateOf(n.core, info.ID)
		node.Copying = isCopying(n.core, info.ID)
	}
	return nodes
}

// Links lists both directions of all links.
func (t Topology) Links() []api.Link { return api.Map(readCore(t.node, (*mesh.Core).Links), apiLink) }

// Graph returns the nodes and links of one moment.
func (t Topology) Graph() api.Graph {
	g := readCore(t.node, t.node.graph)
	return api.Graph{Nodes: t.node.describeNodes(g.Nodes), Links: api.Map(g.Links, apiLink)}
}

// Routes lists the route to each other node.
func (t Topology) Routes() []api.Route {
	return api.Map(readCore(t.node, (*mesh.Core).Routes), func(r mesh.RouteInfo) api.Route { return api.Route(r) })
}

// Pending lists the messages, pulls and files that wait.
func (t Topology) Pending() []api.Pending {
	all := api.Map(readCore(t.node, (*mesh.Core).Pending), func(p mesh.PendingInfo) api.Pending { return api.Pending(p) })
	return append(all, t.pendingFiles()...)
}

// Neighbors lists the nodes with a direct link.
func (t Topology) Neighbors() []api.Neighbor {
	return readCore(t.node, func(c *mesh.Core) []api.Neighbor {
		return api.Map(c.Neighbors(), func(n mesh.NeighborInfo) api.Neighbor {
			return api.Neighbor{
				ID: n.ID.String(), Name: n.Name, State: n.State, RTT: n.RTT, Speed: n.Speed, Behind: n.Behind, BehindFor: n.BehindFor,
				FileState: t.node.fileStateOf(c, n.ID),
			}
		})
	})
}

// Bans lists all bans, including void ones.
func (t Topology) Bans() []api.Ban { return t.node.bans() }

// Holds reports whether another node is known to hold a commit. Only neighbors tell that.
func (t Topology) Holds(node storage.NodeID, log storage.LogID, sequence uint64) bool {
	return readCore(t.node, func(c *mesh.Core) bool { return c.Holds(node, log, sequence) })
}

// Story returns how a commit reached this node, with the notices and the sources of this node.
func (t Topology) Story(h storage.Hash) (api.Story, bool) { return t.node.tracedStory(h) }

// Stories returns how each commit reached this node, and those neighbors on fast links that answer within 0.7 s. The
// hops are sorted by time, by each node's own clock.
func (t Topology) Stories(ctx context.Context, hashes []storage.Hash) []api.Story {
	return t.node.gatherStories(ctx, hashes)
}
