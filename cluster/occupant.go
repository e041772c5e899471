package cluster

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// A member remembers which node each address of Config.Join has led to. So it can tell a node that has replaced one of
// its mesh from a mesh that an operator has newly told it to join.

// occupantState, followed by an address, names the stored ID of the node that was there last.
const occupantState = "occupant/"

func (n *Node) readOccupants() error {
	n.meetings.occupants = make(map[string]storage.NodeID)
	kept, err := n.cfg.Store.ReadState(occupantState)
	for _, s := range kept {
		if len(s.Value) == len(storage.NodeID{}) {
			n.meetings.occupants[strings.TrimPrefix(s.Name, occupantState)] = storage.NodeID(s.Value)
		}
	}
	for _, address := range n.cfg.Join { // older releases stored only where they reached a node
		var there []storage.NodeID
		for id, at := range n.conns.reached {
			if at == address {
				there = append(there, id)
			}
		}
		if _, stored := n.meetings.occupants[address]; !stored && len(there) == 1 {
			n.meetings.occupants[address] = there[0]
		}
	}
	return err
}

// occupant returns the node of this mesh that an address led to last.
func (n *Node) occupant(address string) (id storage.NodeID, found bool) {
	n.meetings.mu.Lock()
	defer n.meetings.mu.Unlock()
	id, found = n.meetings.occupants[address]
	return id, found
}

func (n *Node) setOccupant(address string, id storage.NodeID) {
	m := &n.meetings
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.occupants[address] == id {
		return
	}
	m.occupants[address] = id
	if err := n.cfg.Store.PutState(storage.State{Name: occupantState + address, Value: id[:]}); err != nil {
		n.log.Warn("store which node is at an address", "address", address, "err", err)
	}
}

// isReplaced reports whether an address, which now leads to peer, belonged to another node of this mesh.
func (n *Node) isReplaced(address string, peer storage.NodeID) (replaced bool) {
	if !n.hasMesh() {
		return false
	}
	if last, found := n.occupant(address); found {
		return last != peer
	}
	n.do(func(c *mesh.Core, _ mesh.Time) {
		replaced = slices.ContainsFunc(c.Health(), func(other mesh.Health) bool {
			return other.ID != peer && slices.Contains(other.Addresses, address)
		})
	})
	return replaced
}
