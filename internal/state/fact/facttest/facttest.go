// Package facttest is one kind of the replicated map in memory, for the tests of features. An entry reaches all
// nodes at once, unless its owner is hidden.
package facttest

import (
	"cmp"
	"slices"
	"sync"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/storage/format"
)

// Map is safe for concurrent use. The zero value is empty.
type Map struct {
	changed task.Signal

	mu      sync.Mutex
	entries []fact.Entry
	hidden  map[format.NodeID]bool
	sets    int
}

// At returns the map as a node sees it.
func (m *Map) At(node format.NodeID) fact.Kind { return view{m, node} }

// Hide makes a node unreachable for the others, or reachable again.
func (m *Map) Hide(node format.NodeID, hidden bool) {
	defer m.changed.Notify()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.hidden == nil {
		m.hidden = map[format.NodeID]bool{}
	}
	m.hidden[node] = hidden
}

// Sets counts the entries that were sent.
func (m *Map) Sets() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.sets
}

type view struct {
	*Map
	self format.NodeID
}

func (v view) Changed() <-chan struct{} { return v.changed.Changed() }

func (v view) Set(key string, value []byte) error {
	defer v.changed.Notify()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.sets++
	v.entries = slices.DeleteFunc(v.entries, func(e fact.Entry) bool { return e.Owner == v.self && e.Key == key })
	if value != nil {
		v.entries = append(v.entries, fact.Entry{Owner: v.self, Key: key, Value: value})
	}
	slices.SortFunc(v.entries, func(a, b fact.Entry) int {
		return cmp.Or(a.Owner.Compare(b.Owner), cmp.Compare(a.Key, b.Key))
	})
	return nil
}

func (v view) List() []fact.Entry {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(v.entries), func(e fact.Entry) bool {
		return e.Owner != v.self && v.hidden[e.Owner]
	})
}
