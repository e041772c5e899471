package storage

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// A commit is erased in two steps. [Store.Hide] keeps it from readers, and can be undone. [Store.Erase] makes it a
// stub. Readers cannot tell the two apart: they get the commit masked, and ErrErased for its content. What serves
// neighbors and backups gets it as it is stored: Record, Range, Sweep, Scan and watchers.

// ErrErased means that the content of a commit is hidden or destroyed. The error is an [*ErasedError].
var ErrErased = errors.New("storage: the content was erased")

// Erasure is why a commit is hidden.
type Erasure struct {
	By   string
	Time time.Time
	// Final lets the store keep only a stub if the commit arrives later.
	Final bool
}

// ErasedError says who has erased a content. By is empty for a stub that no erasure explains.
type ErasedError struct{ Erasure }

func (e *ErasedError) Error() string { return ErrErased.Error() }

// Unwrap returns [ErrErased].
func (e *ErasedError) Unwrap() error { return ErrErased }

// ErasedSet lists the erased commits as of one moment. It never changes, so equal pointers mean equal sets.
type ErasedSet struct {
	hidden map[Hash]Erasure
	stubs  map[Hash]bool
	sums   map[[sha256.Size]byte]int // of contents → number of stubs
}

// Has reports whether a commit is hidden or a stub. A hidden one may not be here. If it is not erasable, hiding it
// has no effect.
func (e *ErasedSet) Has(h Hash) bool {
	_, hidden := e.hidden[h]
	return hidden || e.stubs[h]
}

// IsStub reports whether a commit is here without its content.
func (e *ErasedSet) IsStub(h Hash) bool { return e.stubs[h] }

// All yields each commit of the set once, in no order.
func (e *ErasedSet) All() iter.Seq[Hash] {
	return func(yield func(Hash) bool) {
		for h := range e.stubs {
			if !yield(h) {
				return
			}
		}
		for h := range e.hidden {
			if !e.stubs[h] && !yield(h) {
				return
			}
		}
	}
}

// erasedState holds the current set. Lock order: writing, fileStore.moveMu, Store.mu.
type erasedState struct {
	set     atomic.Pointer[ErasedSet] // replaced under Store.mu
	writing sync.Mutex                // held while stored commits lose or regain their content

	watching sync.Mutex
	watchers []*func()
}

func (e *erasedState) loadStubs(db *database) error {
	set := &ErasedSet{stubs: map[Hash]bool{}, sums: map[[sha256.Size]byte]int{}}
	err := db.scan([]byte{keyStub}, func(key, sum []byte) error {
		if len(key) != len(Hash{}) || len(sum) != sha256.Size {
			return fmt.Errorf("%w: index of a stub with %d and %d bytes", ErrCorrupt, len(key), len(sum))
		}
		set.stubs[Hash(key)] = true
		set.sums[[sha256.Size]byte(sum)]++
		return nil
	})
	e.set.Store(set)
	return err
}

// noteStubs takes complete commits that have become stubs, or are whole again. The caller holds Store.mu.
func (e *erasedState) noteStubs(changed []*Commit) {
	if len(changed) == 0 {
		return
	}
	old := e.set.Load()
	set := &ErasedSet{hidden: old.hidden, stubs: maps.Clone(old.stubs), sums: maps.Clone(old.sums)}
	for _, c := range changed {
		if c.Erased {
			set.stubs[c.Hash] = true
			set.sums[c.SHA256]++
		} else {
			delete(set.stubs, c.Hash)
			set.sums[c.SHA256]--
		}
	}
	e.set.Store(set)
}

// Erased returns the commits that are erased now. It takes no lock.
func (s *Store) Erased() *ErasedSet { return s.erased.set.Load() }

// Hide replaces the hidden commits, until the store is closed. It takes over the map.
func (s *Store) Hide(commits map[Hash]Erasure) {
	s.mu.Lock()
	old := s.Erased()
	if !maps.Equal(old.hidden, commits) {
		s.erased.set.Store(&ErasedSet{hidden: commits, stubs: old.stubs, sums: old.sums})
	}
	s.mu.Unlock()
	looksEqual := func(a, b Erasure) bool { return a.By == b.By }
	if !maps.EqualFunc(old.hidden, commits, looksEqual) {
		s.erased.announce()
	}
}

// WatchErased calls fn after commits that may have been read before have become erased, or readable again. Whoever
// caches commits or contents must drop them then. fn must be quick, and may read the store.
func (s *Store) WatchErased(fn func()) (cancel func()) {
	e := &s.erased
	e.watching.Lock()
	defer e.watching.Unlock()
	e.watchers = append(e.watchers, &fn)
	return func() {
		e.watching.Lock()
		defer e.watching.Unlock()
		e.watchers = slices.DeleteFunc(e.watchers, func(w *func()) bool { return w == &fn })
	}
}

func (e *erasedState) announce() {
	e.watching.Lock()
	defer e.watching.Unlock()
	for _, fn := range e.watchers {
		(*fn)()
	}
}

// WasErased reports whether this very content was destroyed at a path, and is not what the path shows now. The
// content of a file is its manifest. It lets the ways into the wiki notice an old copy that comes back.
func (s *Store) WasErased(kind Kind, path string, content []byte) (bool, error) {
	sums := s.Erased().sums
	if len(sums) == 0 || len(content) == 0 {
		return false, nil
	}
	sum := format.ContentSum(kind, path, content)
	if sums[sum] == 0 {
		return false, nil
	}
	heads, err := s.Heads(path)
	if err != nil {
		return false, err
	}
	shows := func(h Head) bool { return h.Sum == [8]byte(sum[:8]) && !s.Erased().Has(h.Hash) }
	return !slices.ContainsFunc(heads, shows), nil
}

// covers needs the hash of c.
func (e *erasedState) covers(c *Commit) bool {
	return c.Erased || e.set.Load().Has(c.Hash) && c.Erasable()
}

// shown returns a commit as readers get it. It needs the hash of c.
func (e *erasedState) shown(c *Commit) *Commit {
	if e.covers(c) {
		return c.Masked()
	}
	return c
}

// checkErased returns an [*ErasedError] if readers must not get the content of a stored commit.
func (s *Store) checkErased(h Hash, p location) error {
	set := s.Erased()
	if !set.Has(h) {
		return nil
	}
	c, err := s.db.readEntry(p)
	if err != nil || !c.Erasable() || c.Kind == KindDelete {
		return err
	}
	return &ErasedError{set.hidden[h]}
}
