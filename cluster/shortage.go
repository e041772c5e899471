package cluster

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/storage"
)

// Files usually spread by being stored and forwarded. A node that lacks room for them breaks that chain, so it says so
// in the replicated map, and its neighbors fetch from the nodes behind it through a tunnel.

// Shortage returns what this node lacks if it has no room for all files, and otherwise nil.
func (t Topology) Shortage() *api.Shortage { return t.node.files.Shortage() }

// LackingRoom returns the nodes that have no room for all files. It includes those that cannot be reached, as far as
// this node has their last word.
func (t Topology) LackingRoom() (nodes []storage.NodeID) {
	for _, e := range readCore(t.node, (*mesh.Core).Entries) {
		if e.Kind == replicated.KindShortage && e.Value != nil {
			nodes = append(nodes, e.Owner)
		}
	}
	return nodes
}

// RoomClaim returns the question by which backups learn how much of their room the missing files need.
func (t Topology) RoomClaim() diskspace.Claim { return t.node.files.Claim }

func (h host) FileRoom() int64 {
	if h.n.cfg.FileRoom == nil {
		return diskspace.Unlimited
	}
	return h.n.cfg.FileRoom()
}

func (h host) AnnounceShortage(s *api.Shortage) error {
	return h.n.Set(replicated.KindShortage, "", s.Announcement())
}

func (h host) InFirstCopy() bool {
	return h.n.copy.first.Load() && (h.n.lacking.Load() > 0 || h.Pulling())
}

func (h host) FileSources() []routing.Source {
	return readCore(h.n, func(c *mesh.Core) []routing.Source {
		links := c.Sources()
		return append(links, tunnels(c, h.n.self, links)...)
	})
}

// tunnels returns a source for each node whose files can reach self only through a neighbor that lacks room. links are
// those of self.
func tunnels(c *mesh.Core, self storage.NodeID, links []routing.Source) (all []routing.Source) {
	short := map[storage.NodeID]bool{}
	for _, e := range c.List(replicated.KindShortage) {
		short[e.Owner] = true
	}
	if !slices.ContainsFunc(links, func(l routing.Source) bool { return short[l.Node] }) {
		return nil
	}
	for _, node := range cutOff(c, self, short) {
		path := c.PathTo(node)
		relay := slices.IndexFunc(links, func(l routing.Source) bool { return l.Node == path.Next })
		if path.Linked || relay < 0 || !short[path.Next] {
			continue
		}
		beyond, wide := c.Between(path.Next, node)
		tunnel := routing.Source{Node: node, Tunnel: true, Slow: path.Distant}
		tunnel.RoundTrip = links[relay].RoundTrip + cmp.Or(beyond, path.Cost)
		if wide {
			tunnel.In = links[relay].In
		}
		all = append(all, tunnel)
	}
	return all
}

// cutOff returns the reachable nodes to which every path from self leads through one of the nodes in short.
func cutOff(c *mesh.Core, self storage.NodeID, short map[storage.NodeID]bool) []storage.NodeID {
	left := slices.DeleteFunc(c.Reachable(), func(id storage.NodeID) bool { return id == self })
	for queue := []storage.NodeID{self}; len(queue) > 0; queue = queue[1:] {
		var unlinked []storage.NodeID
		for _, id := range left {
			switch {
			case c.LinkCost(queue[0], id) >= routing.Far:
				unlinked = append(unlinked, id)
			case !short[id]:
				queue = append(queue, id)
			}
		}
		left = unlinked
	}
	return left
}
