package folder

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/erwik/erwik/storage"
)

const restoredState = "folder-restored"

// Restored returns the value that a restore sets, so that folders which are lost get their files again.
func Restored() storage.State { return storage.State{Name: restoredState, Value: []byte(rand.Text())} }

// facts are what a node knows about a folder as a whole.
type facts struct {
	ID      string `json:"id,omitempty"`      // in the marker of the folder that the baselines describe
	Asking  bool   `json:"asking,omitempty"`  // whether the pages of vanished files shall be deleted
	Foreign bool   `json:"foreign,omitempty"` // it came from another wiki, and nobody has adopted it
	Restore string `json:"restore,omitempty"` // the last restore after which it was synced
}

// memory keeps the facts in the store.
type memory struct {
	store   *storage.Store
	name    string
	restore string // the last one of this node

	mu    sync.Mutex
	facts facts
}

func openMemory(store *storage.Store, name string) (*memory, error) {
	m := &memory{store: store, name: name}
	restores, err := store.ReadState(restoredState)
	if err != nil {
		return nil, err
	}
	if len(restores) > 0 {
		m.restore = string(restores[0].Value)
	}
	states, err := store.ReadState(name)
	if err != nil {
		return nil, err
	}
	if len(states) > 0 && json.Unmarshal(states[0].Value, &m.facts) != nil {
		m.facts = facts{Asking: true} // a question may have been open
	}
	return m, nil
}

func (m *memory) get() facts {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.facts
}

// restored reports whether the facts and the baselines are still those of a backup.
func (m *memory) restored() bool { return m.get().Restore != m.restore }

// update writes only if something changes.
func (m *memory) update(change func(*facts)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := m.facts
	change(&next)
	if next == m.facts {
		return nil
	}
	value, _ := json.Marshal(next) // it has only texts
	if err := m.store.PutState(storage.State{Name: m.name, Value: value}); err != nil {
		return fmt.Errorf("save the state of the folder: %w", err)
	}
	m.facts = next
	return nil
}
