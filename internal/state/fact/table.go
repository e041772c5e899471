// Package fact holds short-lived, replicated data of features, such as who is editing. A fact is an entry of the
// replicated map with a JSON value. Only its owner changes it, it is hidden while no path leads to the owner, and
// it ends when the owner stops. Durable data belongs in package record.
package fact

import (
	"bytes"
	"encoding/json"
	"sync"

	"github.com/erwik/erwik/storage/format"
)

// Entry is a fact as the mesh carries it.
type Entry struct {
	Owner format.NodeID
	Key   string
	Value []byte
}

// Kind is one kind of the replicated map.
type Kind interface {
	// Set states an entry of this node, or deletes it if value is nil.
	Set(key string, value []byte) error
	// List returns the entries of all reachable nodes as of one moment, by owner and key.
	List() []Entry
	// Changed returns a channel that is closed when List may have other results.
	Changed() <-chan struct{}
}

// Fact is a decoded entry. Its value is shared with other readers, and must not be changed.
type Fact[V any] struct {
	Owner format.NodeID
	Key   string
	Value V
}

// Table holds the facts of one kind, whose values are V as JSON. It decodes each value once, has no goroutine,
// and is safe for concurrent use.
type Table[V any] struct {
	kind Kind

	writing sync.Mutex
	own     map[string][]byte

	mu      sync.Mutex
	stale   <-chan struct{} // nil before the first read
	all     []Fact[V]
	decoded map[name]decoded[V]
}

type name struct {
	owner format.NodeID
	key   string
}

type decoded[V any] struct {
	text  []byte
	value V
	err   error
}

// Open returns the table of a kind. A node opens one for each kind.
func Open[V any](kind Kind) *Table[V] {
	return &Table[V]{kind: kind, own: map[string][]byte{}}
}

// Changed returns a channel that is closed when All may have other results. Call it before All.
func (t *Table[V]) Changed() <-chan struct{} { return t.kind.Changed() }

// Put states a fact of this node. Repeating the present value sends nothing.
func (t *Table[V]) Put(key string, value V) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return t.set(key, text)
}

// Delete takes a fact of this node back, if there is one.
func (t *Table[V]) Delete(key string) error { return t.set(key, nil) }

func (t *Table[V]) set(key string, text []byte) error {
	t.writing.Lock()
	defer t.writing.Unlock()
	if bytes.Equal(t.own[key], text) {
		return nil
	}
	if err := t.kind.Set(key, text); err != nil {
		return err
	}
	if text == nil {
		delete(t.own, key)
	} else {
		t.own[key] = text
	}
	return nil
}

// All returns the facts of all reachable nodes, this one included, by owner and key. It leaves out values that
// are no V. The slice is shared, and must not be changed.
func (t *Table[V]) All() []Fact[V] {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stale == nil || isClosed(t.stale) {
		t.stale = t.kind.Changed()
		t.read()
	}
	return t.all
}

func (t *Table[V]) read() {
	known := t.decoded
	t.all, t.decoded = nil, make(map[name]decoded[V], len(known))
	for _, e := range t.kind.List() {
		d, found := known[name{e.Owner, e.Key}]
		if !found || !bytes.Equal(d.text, e.Value) {
			d = decoded[V]{text: e.Value}
			d.err = json.Unmarshal(e.Value, &d.value)
		}
		t.decoded[name{e.Owner, e.Key}] = d
		if d.err == nil {
			t.all = append(t.all, Fact[V]{e.Owner, e.Key, d.value})
		}
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
