package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/internal/carried"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// The core knows only nodes that the network has told of. This file adds the carried members to its lists.

// CarriedState returns what this node says about itself and its site on a stick.
func (n *Node) CarriedState() (api.CarriedState, error) {
	announced, err := n.lastAnnouncements()
	if err != nil {
		return api.CarriedState{}, fmt.Errorf("read capabilities: %w", err)
	}
	state := api.CarriedState{
		Node: n.self, Written: time.Now().UTC(), Vector: map[storage.LogID]api.CarriedPosition{}, MissingBytes: n.files.MissingBytes(),
		Members: []api.CarriedMember{{Node: n.self, Name: n.cfg.Name, Version: n.cfg.Version, Capabilities: n.cfg.Capabilities, Near: true}},
	}
	vector, unwatch := n.cfg.Store.WatchVector(func([]storage.Committed) {}) // for the positions of one moment
	unwatch()
	for log, at := range vector {
		if at.Sequence > 0 {
			state.Vector[log] = api.CarriedPosition{Sequence: at.Sequence, Tip: at.Tip}
		}
	}
	members := n.cfg.Store.Members()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		state.Members[0].Incarnation = c.EventRecord(n.self).Incarnation
		for _, id := range members {
			if _, isCarried := n.carriedMember(c, id); isCarried || id == n.self {
				continue
			}
			if c.Forgotten(id) {
				state.Forgotten = append(state.Forgotten, id)
			}
			if r := c.EventRecord(id); r != nil {
				path := c.PathTo(id)
				near := !path.Next.IsZero() && !path.Distant && path.Cost < routing.Slow
				state.Members = append(state.Members, api.CarriedMember{
					Node: id, Name: r.Name, Version: r.Version, Capabilities: announced[id], Incarnation: r.Incarnation, Near: near,
				})
			}
		}
	})
	return state, nil
}

// NoteCarried stores what the newest verified state of each other member says, and tells the nodes that can be reached.
// It also ends the pulls for what the stick has brought.
func (n *Node) NoteCarried(states []api.CarriedState) error {
	n.updateMembers()
	n.endOutrunPulls()
	return errors.Join(n.remover.obey(), n.carried.Note(states, time.Now()))
}

func (n *Node) endOutrunPulls() {
	n.do(func(c *mesh.Core, now mesh.Time) {
		for _, id := range c.Outrun() {
			n.pulls.Abort(id)
			c.PullAborted(now, id)
		}
	})
}

// separateCarried takes the carried members out of the peers, whose silence is a failure.
func (n *Node) separateCarried(h *Health) {
	if !n.HasCarried() {
		return
	}
	for _, node := range n.Topology().Nodes() {
		if node.Carried == nil {
			continue
		}
		h.Carried = append(h.Carried, node)
		h.Peers = slices.DeleteFunc(h.Peers, func(p PeerHealth) bool { return p.ID.String() == node.ID })
		h.Alarms = slices.DeleteFunc(h.Alarms, func(a Alarm) bool { return a.Kind == mesh.AlarmDead && a.Node == node.Name })
	}
}

// followCarried keeps the carried members and the stored announcements up to date until the node closes.
func (n *Node) followCarried() {
	loop := task.Loop{What: "track carried members", Logger: n.log, Retry: time.Minute, Wake: task.On(n.ListChanged, n.remover.records.Changed)}
	announcements := announcementKeeper{node: n}
	loop.Run(n.ctx, func(context.Context) error {
		return errors.Join(n.remover.obey(), n.carried.Sync(), announcements.keep())
	})
}

// syncCarried is for callers that cannot wait for followCarried, which reports a lasting failure.
func (n *Node) syncCarried() {
	if err := n.carried.Sync(); err != nil {
		n.log.Debug("track carried members", "err", err)
	}
}

// IsCarried reports whether sticks reach a member, and the network does not.
func (n *Node) IsCarried(id storage.NodeID) (is bool) {
	n.do(func(c *mesh.Core, _ mesh.Time) { _, is = n.carriedMember(c, id) })
	return is
}

// HasCarried reports whether a stick has ever told of another member. It is cheap.
func (n *Node) HasCarried() bool { return len(n.carried.Members()) > 0 }

// carriedMember returns a member if it is carried. One that the network knows is so only if its last sign of life came
// by stick: otherwise a stick would hide its failure. The caller holds coreMu.
func (n *Node) carriedMember(c *mesh.Core, id storage.NodeID) (carried.Member, bool) {
	m, found := n.carried.Members()[id]
	if !found || m.Forgotten || !n.members[id] || !c.PathTo(id).Next.IsZero() {
		return m, false
	}
	onNetwork := c.EventRecord(id) != nil || c.Forgotten(id)
	return m, !onNetwork || m.Near && !m.Linked
}

// eachCarried calls fn for each carried member. The caller holds coreMu.
func (n *Node) eachCarried(c *mesh.Core, fn func(storage.NodeID, carried.Member)) {
	for id := range n.carried.Members() {
		if m, is := n.carriedMember(c, id); is {
			fn(id, m)
		}
	}
}

// forgotten reports whether an operator has removed a member, and it has not come back. The caller holds coreMu.
func (n *Node) forgotten(c *mesh.Core, id storage.NodeID) bool {
	_, isCarried := n.carriedMember(c, id)
	return !isCarried && (c.Forgotten(id) || n.carried.IsForgotten(id) && c.EventRecord(id) == nil)
}

// nodes is [mesh.Core.Nodes] with the carried members. The caller holds coreMu.
func (n *Node) nodes(c *mesh.Core) []mesh.NodeInfo {
	all := c.Nodes()
	if !n.HasCarried() {
		return all
	}
	uses := map[string]int{}
	for _, info := range all {
		uses[c.EventRecord(info.ID).Name]++
	}
	var added []mesh.NodeInfo
	n.eachCarried(c, func(id storage.NodeID, m carried.Member) {
		if i := slices.IndexFunc(all, func(info mesh.NodeInfo) bool { return info.ID == id }); i >= 0 {
			all[i].State, all[i].Version = mesh.StateCarried, m.Version
			return
		}
		uses[m.Name]++
		added = append(added, mesh.NodeInfo{ID: id, Name: cmp.Or(m.Name, id.Short()), State: mesh.StateCarried, Version: m.Version})
	})
	for _, info := range added {
		if uses[info.Name] > 1 {
			info.Name += "~" + info.ID.Short()
		}
		all = append(all, info)
	}
	slices.SortFunc(all, func(a, b mesh.NodeInfo) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

func (n *Node) graph(c *mesh.Core) mesh.GraphInfo {
	return mesh.GraphInfo{Nodes: n.nodes(c), Links: c.Links()}
}

// nodeName is [mesh.Core.NodeName], also for carried members. The caller holds coreMu.
func (n *Node) nodeName(c *mesh.Core, id storage.NodeID) string {
	if m := n.carried.Members()[id]; m.Name != "" && c.EventRecord(id) == nil {
		return m.Name
	}
	return c.NodeName(id)
}

// spread is [mesh.Core.Spread] with the carried members. The caller holds coreMu.
func (n *Node) spread(log storage.LogID, sequence uint64) (have, of int) {
	have, of = n.core.Spread(log, sequence)
	have = max(have, 1) // this node has it, even if the core does not know yet
	n.eachCarried(n.core, func(id storage.NodeID, m carried.Member) {
		listed := n.core.EventRecord(id) != nil
		if !listed {
			of++
		}
		counted := listed && n.core.Holds(id, log, sequence)
		if !counted && m.Has(id, log, sequence) {
			have++
		}
	})
	return have, of
}

// anyCarried reports whether a member is carried now. The caller holds coreMu.
func (n *Node) anyCarried(c *mesh.Core) (found bool) {
	n.eachCarried(c, func(storage.NodeID, carried.Member) { found = true })
	return found
}
