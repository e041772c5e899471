// Package erased tells the parts of the wiki which commits are erased, and when that changes. It checks no rights,
// and starts no goroutine.
package erased

import (
	"crypto/sha256"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/storage"
)

// Warning follows a save of a content that [Tracker.Recognises].
const Warning = "exactly this content had been erased, and can be read again now"

// Store is the part of package storage that knows of erasures.
type Store interface {
	Content(h storage.Hash) ([]byte, error)
	Erased() *storage.ErasedSet
	WatchErased(fn func()) (cancel func())
	WasErased(kind storage.Kind, path string, content []byte) (bool, error)
	Record(h storage.Hash) (storage.Record, error)
}

// Tracker follows the erased commits of a store. It is safe for concurrent use.
type Tracker struct {
	store Store
	state atomic.Pointer[State] // replaced under mu

	mu     sync.Mutex
	turned []storage.Hash // that have become erased or readable, in this order
	drops  []func()
}

// Track returns the tracker of a store.
func Track(store Store) *Tracker {
	t := &Tracker{store: store}
	t.state.Store(&State{set: new(storage.ErasedSet)})
	return t
}

// Now returns the present state. Take it before reading what a cache is to keep: a value that an erasure overtakes
// then counts as outdated.
func (t *Tracker) Now() *State {
	if state := t.state.Load(); state.set == t.store.Erased() {
		return state
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	old, set := t.state.Load(), t.store.Erased()
	if old.set == set {
		return old
	}
	t.turned = appendMissing(t.turned, set, old.set)
	t.turned = appendMissing(t.turned, old.set, set)
	state := &State{Serial: old.Serial + 1, Tag: tagOf(set), set: set}
	t.state.Store(state)
	for _, drop := range t.drops {
		drop()
	}
	return state
}

func appendMissing(list []storage.Hash, of, in *storage.ErasedSet) []storage.Hash {
	for h := range of.All() {
		if !in.Has(h) {
			list = append(list, h)
		}
	}
	return list
}

// OnChange adds a function that empties a cache. It must not use the tracker.
func (t *Tracker) OnChange(drop func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.drops = append(t.drops, drop)
}

// Watch keeps the tracker current, and calls fn as [storage.Store.WatchErased] does.
func (t *Tracker) Watch(fn func()) (cancel func()) {
	return t.store.WatchErased(func() {
		t.Now()
		fn()
	})
}

// Turned returns the commits that have become erased or readable since the start, without the first so many.
func (t *Tracker) Turned(skip int) []storage.Hash {
	t.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clip(t.turned[skip:])
}

// Check returns a *[storage.ErasedError] if the content of one of some commits is erased.
func (t *Tracker) Check(commits ...storage.Hash) error {
	state := t.Now()
	for _, h := range commits {
		if !state.Has(h) {
			continue
		}
		if _, err := t.store.Content(h); errors.Is(err, storage.ErrErased) {
			return err
		}
	}
	return nil
}

// By returns who has erased the content of a commit, or "".
func (t *Tracker) By(h storage.Hash) string {
	if gone, ok := errors.AsType[*storage.ErasedError](t.Check(h)); ok {
		return gone.By
	}
	return ""
}

// Recognises reports whether exactly this content was erased at a path, even if it is only hidden so far. Ask only
// about a content that the path does not show now.
func (t *Tracker) Recognises(kind storage.Kind, path string, content []byte) (bool, error) {
	state := t.Now()
	if state.IsEmpty() || len(content) == 0 {
		return false, nil
	}
	if destroyed, err := t.store.WasErased(kind, path, content); destroyed || err != nil {
		return destroyed, err
	}
	sums, err := t.hiddenSums(state)
	return len(sums) > 0 && sums[storage.ContentSum(kind, path, content)], err
}

// hiddenSums reads the commits that are hidden but whole, once for each state.
func (t *Tracker) hiddenSums(state *State) (map[[sha256.Size]byte]bool, error) {
	state.summing.Lock()
	defer state.summing.Unlock()
	if state.sums != nil {
		return state.sums, nil
	}
	sums := map[[sha256.Size]byte]bool{}
	for h := range state.set.All() {
		if state.set.IsStub(h) {
			continue
		}
		r, err := t.store.Record(h)
		if errors.Is(err, storage.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		sums[r.SHA256] = true
	}
	state.sums = sums
	return sums, nil
}
