package cluster

import (
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster/internal/carried"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// A node also announces its capabilities in the replicated map and on sticks. The others store what they have heard
// last, so that it still counts while the node is switched off.

// announcementState and a node's id name the stored value with its last capabilities, separated by spaces.
const announcementState = "capabilities/"

// reachableAnnouncements returns the capabilities of the nodes that can be reached.
func (n *Node) reachableAnnouncements() map[storage.NodeID][]string {
	all := make(map[storage.NodeID][]string)
	for _, e := range n.List(replicated.KindCapabilities) {
		all[e.Owner] = strings.Fields(string(e.Value))
	}
	return all
}

// presentAnnouncements adds those of the carried nodes.
func (n *Node) presentAnnouncements() map[storage.NodeID][]string {
	all := n.reachableAnnouncements()
	n.syncCarried()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		n.eachCarried(c, func(id storage.NodeID, m carried.Member) {
			if all[id] == nil && len(m.Capabilities) > 0 { // otherwise the writer of the state may not have heard them
				all[id] = slices.Clone(m.Capabilities)
			}
		})
	})
	return all
}

func (n *Node) storedAnnouncements() (map[storage.NodeID][]string, error) {
	all := make(map[storage.NodeID][]string)
	stored, err := n.cfg.Store.ReadState(announcementState)
	for _, s := range stored {
		if id, err := storage.ParseNodeID(strings.TrimPrefix(s.Name, announcementState)); err == nil {
			all[id] = strings.Fields(string(s.Value))
		}
	}
	return all, err
}

// lastAnnouncements returns the newest announcement of each node from which one has ever come.
func (n *Node) lastAnnouncements() (map[storage.NodeID][]string, error) {
	all, err := n.storedAnnouncements()
	maps.Copy(all, n.presentAnnouncements())
	return all, err
}

// announcementKeeper stores the announcements that have changed. One goroutine uses it.
type announcementKeeper struct {
	node   *Node
	stored map[storage.NodeID][]string // nil until they are read
}

func (k *announcementKeeper) keep() error {
	n := k.node
	if k.stored == nil {
		stored, err := n.storedAnnouncements()
		if err != nil {
			return err
		}
		k.stored = stored
	}
	n.capabilities.forgetOutdated(n.reachableAnnouncements())
	for id, now := range n.presentAnnouncements() {
		if slices.Equal(k.stored[id], now) {
			continue
		}
		if err := n.cfg.Store.PutState(storage.State{Name: announcementState + id.String(), Value: []byte(strings.Join(now, " "))}); err != nil {
			return err
		}
		k.stored[id] = now
	}
	return nil
}

// Outdated returns the counted members that are known to run a release before the minimum, and so are refused.
func (n *Node) Outdated() ([]storage.NodeID, error) {
	last, err := n.lastAnnouncements()
	if err != nil {
		return nil, err
	}
	reachable := n.reachableAnnouncements()
	return slices.DeleteFunc(n.CountedMembers(), func(id storage.NodeID) bool {
		announced, heard := last[id]
		if shown, known := n.capabilities.shownBy(id); known && reachable[id] == nil && api.IsOutdated(shown) {
			return false // it has been rolled back since
		}
		return !heard || !api.IsOutdated(announced)
	}), nil
}

// Lacking returns the other counted members whose last announcement lacks a capability, or from which none has come.
func (n *Node) Lacking(capability string) ([]storage.NodeID, error) {
	last, err := n.lastAnnouncements()
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(n.CountedMembers(), func(id storage.NodeID) bool {
		return id == n.self || slices.Contains(last[id], capability)
	}), nil
}

// HasOtherVersion reports whether a counted member is known to run another version of erwik than this node.
func (n *Node) HasOtherVersion() (found bool) {
	members := n.CountedMembers()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		found = slices.ContainsFunc(members, func(id storage.NodeID) bool {
			if m, isCarried := n.carriedMember(c, id); isCarried {
				return m.Version != "" && m.Version != n.cfg.Version
			}
			r := c.EventRecord(id)
			return r != nil && r.Version != n.cfg.Version
		})
	})
	return found
}
