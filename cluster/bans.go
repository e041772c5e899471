package cluster

import (
	"context"
	"slices"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

func (n *Node) bans() []api.Ban {
	all := []api.Ban{}
	bans := n.cfg.Store.Bans()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		for _, b := range bans {
			all = append(all, api.Ban{Node: b.Node, Name: b.Name, By: n.nodeName(c, b.By), At: b.At, Void: b.Void})
		}
	})
	return all
}

// FindTarget returns the node that an operator means to ban, by its id or name. It also knows nodes that are in no
// list: those that are or were banned, and by their ids all that were ever admitted.
func (n *Node) FindTarget(node string) (storage.BanTarget, error) {
	found := readCore(n, func(c *mesh.Core) []mesh.NodeInfo { return n.named(c, node) })
	if len(found) == 0 {
		found = n.banned(node)
	}
	if len(found) == 0 {
		found = n.membersByID(node)
	}
	if id, err := storage.ParseNodeID(node); err == nil && len(found) == 0 && n.cfg.Store.Accepts(id) {
		found = append(found, mesh.NodeInfo{ID: id, Name: node})
	}
	if len(found) != 1 {
		return storage.BanTarget{}, notOne(node, found)
	}
	return storage.BanTarget{Node: found[0].ID, Name: found[0].Name}, nil
}

// Unban takes back the bans of a node, by its id or its name when it was banned.
func (n *Node) Unban(ctx context.Context, node string) (storage.NodeID, error) {
	found := n.banned(node)
	if len(found) != 1 {
		return storage.NodeID{}, notOne(node, found)
	}
	return found[0].ID, n.cfg.Store.Unban(ctx, found[0].ID)
}

// banned returns the banned nodes with an id or a name. If there are none, it looks among the bans without effect.
func (n *Node) banned(node string) (found []mesh.NodeInfo) {
	bans := slices.DeleteFunc(n.cfg.Store.Bans(), func(b storage.Ban) bool {
		return b.Name != node && !abbreviates(node, b.Node)
	})
	if slices.ContainsFunc(bans, func(b storage.Ban) bool { return b.Void == "" }) {
		bans = slices.DeleteFunc(bans, func(b storage.Ban) bool { return b.Void != "" })
	}
	for _, b := range bans {
		if !slices.ContainsFunc(found, func(i mesh.NodeInfo) bool { return i.ID == b.Node }) {
			found = append(found, mesh.NodeInfo{ID: b.Node, Name: b.Name})
		}
	}
	return found
}
