// Package carried keeps what sticks have told about members. The node that reads a stick states a summary of each
// member in the replicated map. All nodes store the best one, so that it still counts while the reader sleeps.
package carried

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

const statePrefix = "carried-member/" // and a node ID → a row

// Store is the part of [storage.Store] that a table needs.
type Store interface {
	Node() storage.NodeID
	IsMember(storage.NodeID) bool
	Vector() map[storage.LogID]uint64
	ReadState(prefix string) ([]storage.State, error)
	PutState(...storage.State) error
}

// Mesh is the replicated map, and who can be reached.
type Mesh interface {
	Set(kind replicated.Kind, key string, value []byte) error
	List(kind replicated.Kind) []*replicated.Entry
	Reachable() []storage.NodeID
}

// row is what is stored about one member.
type row struct {
	Summary Summary `json:"summary"`
	Own     bool    `json:"own,omitempty"` // this node states the summary
	Read    reading `json:"read,omitzero"`
}

// reading is the member's own last state that this node has read.
type reading struct {
	Written time.Time `json:"written"`
	Arrived time.Time `json:"arrived,omitzero"`
	Order   int64     `json:"order"`
	Vector  Vector    `json:"vector"`
}

// Table is safe for concurrent use. It has at most one row for each node that has been a member.
type Table struct {
	store    Store
	mesh     Mesh
	members  atomic.Pointer[map[storage.NodeID]Member]
	removals atomic.Pointer[[]api.Removal]

	mu     sync.Mutex
	rows   map[storage.NodeID]row
	dirty  map[storage.NodeID]bool    // rows that have yet to be stored and stated
	stored map[storage.NodeID][]byte  // as on the disk
	stated map[storage.NodeID][]byte  // as in the map
	heard  map[*replicated.Entry]bool // entries that have been merged
}

// Open reads the table. It does not use the mesh yet.
func Open(store Store, mesh Mesh) (*Table, error) {
	t := &Table{
		store: store, mesh: mesh, rows: map[storage.NodeID]row{}, dirty: map[storage.NodeID]bool{},
		stored: map[storage.NodeID][]byte{}, stated: map[storage.NodeID][]byte{},
	}
	all, err := store.ReadState(statePrefix)
	if err != nil {
		return nil, fmt.Errorf("read carried members: %w", err)
	}
	for _, s := range all {
		var r row
		id, err := storage.ParseNodeID(s.Name[len(statePrefix):])
		if err != nil || json.Unmarshal(s.Value, &r) != nil {
			continue // the next stick brings it back
		}
		t.stored[id] = s.Value
		t.put(id, r)
	}
	t.show()
	t.removals.Store(new([]api.Removal))
	return t, nil
}

// Members returns all rows, also those of nodes that are banned by now. It takes no lock. The result must not be modified.
func (t *Table) Members() map[storage.NodeID]Member { return *t.members.Load() }

// Note takes the newest verified state of each writer. States that it has had before change nothing.
func (t *Table) Note(states []api.CarriedState, now time.Time) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mergeEntries()
	own := t.store.Vector()
	for _, state := range states {
		if t.takes(state.Node) {
			t.note(state, own, now)
		}
	}
	return t.flush()
}

func (t *Table) takes(id storage.NodeID) bool { return id != t.store.Node() && t.store.IsMember(id) }

func (t *Table) note(state api.CarriedState, own Vector, now time.Time) {
	read := t.read(state, now)
	base := Summary{Writer: state.Node, Written: read.Written, Counter: state.Counter, Arrived: read.Arrived, Order: read.Order}
	sameSite := slices.ContainsFunc(state.Members, func(m api.CarriedMember) bool { return m.Node == t.store.Node() && m.Near })
	holds := common(own, read.Vector)
	for _, m := range state.Members {
		s := base
		s.Name, s.Version, s.Capabilities, s.Incarnation = m.Name, m.Version, m.Capabilities, m.Incarnation
		if m.Near || m.Node == state.Node {
			s.Near, s.Linked, s.Holds, s.MissingBytes = true, sameSite, holds, state.MissingBytes
		}
		t.merge(m.Node, s, true)
	}
	base.Forgotten = true
	for _, id := range state.Forgotten {
		t.merge(id, base, true)
	}
}

// read keeps the vector of a state, and gives the state its order. The writer's clock may be ahead, or have gone back.
func (t *Table) read(state api.CarriedState, now time.Time) reading {
	r := t.rows[state.Node]
	if !r.Read.Written.Equal(state.Written) {
		r.Read.Written, r.Read.Arrived = state.Written.UTC(), now.UTC()
		r.Read.Order = max(r.Read.Order+1, min(state.Written.UnixMilli(), now.UnixMilli()))
	}
	r.Read.Vector = make(Vector, len(state.Vector))
	for log, at := range state.Vector {
		r.Read.Vector[log] = at.Sequence
	}
	t.put(state.Node, r)
	return r.Read
}

// merge takes a summary if it is news. own says that it comes from a stick, not from the map.
func (t *Table) merge(id storage.NodeID, s Summary, own bool) {
	if !t.takes(id) {
		return
	}
	r := t.rows[id]
	old := r.Summary
	switch {
	case s.sameState(old):
		r.Summary.Holds = max(old.Holds, s.Holds)
		r.Summary.Linked = old.Linked || s.Linked
		r.Summary.Forgotten = old.Forgotten || s.Forgotten
	case old.Writer.IsZero() || s.replaces(old):
		s.Forgotten = s.Forgotten || old.Forgotten && !s.Near // only a sign of life brings it back
		r.Summary, r.Own = s.cleaned(), own
	default:
		return
	}
	t.put(id, r)
}

func (t *Table) put(id storage.NodeID, r row) { t.rows[id], t.dirty[id] = r, true }

// Forget hides a member on all nodes that the map reaches, until a newer state shows that it is alive.
func (t *Table) Forget(id storage.NodeID) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mergeEntries()
	if r, found := t.rows[id]; found {
		r.Summary.Forgotten, r.Own = true, true
		t.put(id, r)
	}
	return t.flush()
}

// SetRemovals replaces the recorded removals. The next Sync or Note applies them to the rows.
func (t *Table) SetRemovals(all []api.Removal) { t.removals.Store(&all) }

// IsForgotten reports whether a member was removed, and no stick has shown it alive since. It takes no lock.
func (t *Table) IsForgotten(id storage.NodeID) bool {
	if m, found := t.Members()[id]; found {
		return m.Forgotten
	}
	return slices.ContainsFunc(*t.removals.Load(), func(r api.Removal) bool { return r.Node == id })
}

// obeyRemovals also states them in the map, which can be ahead of the records.
func (t *Table) obeyRemovals() {
	for _, removal := range *t.removals.Load() {
		r, found := t.rows[removal.Node]
		if found && !r.Summary.Forgotten && r.Summary.isCoveredBy(removal) {
			r.Summary.Forgotten, r.Own = true, true
			t.put(removal.Node, r)
		}
	}
}

// Sync exchanges summaries with the replicated map. Call it when that, the paths or the members have changed.
func (t *Table) Sync() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.mergeEntries()
	return t.flush()
}

func (t *Table) mergeEntries() {
	heard := map[*replicated.Entry]bool{}
	for _, e := range t.mesh.List(replicated.KindCarried) {
		id, err := storage.ParseNodeID(e.Key)
		if err != nil || !t.heard[e] && !t.takes(id) { // its admission may be on the way
			continue
		}
		heard[e] = true
		var s Summary
		if !t.heard[e] && json.Unmarshal(e.Value, &s) == nil {
			t.merge(id, s, false)
		}
	}
	t.heard = heard
}

// flush notes who can be reached, then stores and states what has changed. After a failure, the next call tries again.
func (t *Table) flush() error {
	if len(t.rows) == 0 {
		return nil
	}
	t.obeyRemovals()
	for _, id := range t.mesh.Reachable() {
		if r, found := t.rows[id]; found && !r.Summary.Linked {
			r.Summary.Linked = true
			t.put(id, r)
		}
	}
	if len(t.dirty) == 0 {
		return nil
	}
	t.show()
	if err := t.storeDirty(); err != nil {
		return fmt.Errorf("store carried members: %w", err)
	}
	for id := range t.dirty {
		if err := t.state(id); err != nil {
			return fmt.Errorf("tell of carried member %s: %w", id.Short(), err)
		}
		delete(t.dirty, id)
	}
	return nil
}

func (t *Table) storeDirty() error {
	var values []storage.State
	changed := map[storage.NodeID][]byte{}
	for id := range t.dirty {
		value, err := json.Marshal(t.rows[id])
		if err != nil {
			return err
		}
		if !bytes.Equal(value, t.stored[id]) {
			changed[id] = value
			values = append(values, storage.State{Name: statePrefix + id.String(), Value: value})
		}
	}
	if len(values) == 0 {
		return nil
	}
	if err := t.store.PutState(values...); err != nil {
		return err
	}
	maps.Copy(t.stored, changed)
	return nil
}

// state brings the own entry about a member up to date. A linked one speaks for itself, which spares a slow line.
func (t *Table) state(id storage.NodeID) (err error) {
	var value []byte
	if r := t.rows[id]; r.Own && (!r.Summary.Linked || r.Summary.Forgotten) {
		if value, err = json.Marshal(r.Summary); err != nil {
			return err
		}
	}
	if bytes.Equal(value, t.stated[id]) {
		return nil
	}
	if err := t.mesh.Set(replicated.KindCarried, id.String(), value); err != nil {
		return err
	}
	t.stated[id] = value
	return nil
}

// show renews the result of Members.
func (t *Table) show() {
	all := make(map[storage.NodeID]Member, len(t.rows))
	for id, r := range t.rows {
		m := Member{Summary: r.Summary}
		if read := t.rows[m.Writer].Read; read.Written.Equal(m.Written) {
			m.vector = read.Vector
		}
		if !m.Writer.IsZero() {
			all[id] = m
		}
	}
	t.members.Store(&all)
}
