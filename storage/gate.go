package storage

import (
	"context"
)

// Gate sees commits earlier than a watcher does, so that access rules can precede the content they govern.
type Gate interface {
	// BeforeSave runs first in [Store.Save], which its error refuses. It may save other drafts.
	BeforeSave(ctx context.Context, drafts []Draft) error
	// BeforeVisible runs just before commits can be read, under the write lock. It must not call the store.
	// Watchers get the same commits after the sync.
	BeforeVisible(commits []Committed)
}

// SetGate installs the store's only gate, until the store is closed.
func (s *Store) SetGate(g Gate) { s.gate.Store(&g) }

// OwnLog returns the log that the next save continues. It is zero if that save will begin a new one.
func (s *Store) OwnLog() LogID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.mu.own
}

// MarkRestricted notes for ever, outside of the database, that the wiki has access rules or restricts logins. If damage
// destroys those records, the node then knows that it must not serve its pages to everybody; see [Loss].
func (s *Store) MarkRestricted() error { return s.dir.markRestricted() }
