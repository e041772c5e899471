package join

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

func (j *Joiner) readOccupants(reached map[storage.NodeID]string) error {
	j.addresses.occupants = make(map[string]storage.NodeID)
	kept, err := j.cfg.Store.ReadState(occupantState)
	for _, s := range kept {
		if len(s.Value) == len(storage.NodeID{}) {
			j.addresses.occupants[strings.TrimPrefix(s.Name, occupantState)] = storage.NodeID(s.Value)
		}
	}
	for _, address := range j.cfg.Join { // an old data directory has only where a node was reached
		var there []storage.NodeID
		for id, at := range reached {
			if at == address {
				there = append(there, id)
			}
		}
		if _, stored := j.addresses.occupants[address]; !stored && len(there) == 1 {
			j.addresses.occupants[address] = there[0]
		}
	}
	return err
}

// occupant returns the node of this mesh that an address led to last.
func (j *Joiner) occupant(address string) (id storage.NodeID, found bool) {
	j.addresses.mu.Lock()
	defer j.addresses.mu.Unlock()
	id, found = j.addresses.occupants[address]
	return id, found
}

func (j *Joiner) setOccupant(address string, id storage.NodeID) {
	m := &j.addresses
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.occupants[address] == id {
		return
	}
	m.occupants[address] = id
	if err := j.cfg.Store.PutState(storage.State{Name: occupantState + address, Value: id[:]}); err != nil {
		j.cfg.Logger.Warn("store which node is at an address", "address", address, "err", err)
	}
}

// isReplaced reports whether an address, which now leads to peer, belonged to another node of this mesh.
func (j *Joiner) isReplaced(address string, peer storage.NodeID) (replaced bool) {
	if !j.hasMesh() {
		return false
	}
	if last, found := j.occupant(address); found {
		return last != peer
	}
	j.cfg.Node.WithCore(func(c *mesh.Core, _ mesh.Time) {
		replaced = slices.ContainsFunc(c.Health(), func(other mesh.Health) bool {
			return other.ID != peer && slices.Contains(other.Addresses, address)
		})
	})
	return replaced
}
