package storage

import (
	"context"

	"github.com/erwik/erwik/storage/datadir"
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

// MarkRestricted raises the format of the data directory and of its backups to 2, for ever. Nothing else
// changes, but releases that would ignore access rules refuse both.
func (s *Store) MarkRestricted() error {
	return s.dir.markRestricted()
}

// MarkGuarded raises the format of the data directory to 3, and that of its backups to 4, for ever. Nothing else
// changes, but releases that would ignore second factors and suspensions refuse both.
func (s *Store) MarkGuarded() error {
	return s.dir.markGuarded()
}

// MarkExtended raises the format of the data directory to 4, and that of its backups to 5, for ever. Nothing else
// changes, but releases that would run services without their volumes and other newer settings refuse both.
func (s *Store) MarkExtended() error { return s.dir.extendFormat(datadir.ExtendedText) }

// MarkMounts raises the format of the data directory to 5, and that of its backups to 6, for ever. Nothing else
// changes, but releases that would run services without their mounts refuse both.
func (s *Store) MarkMounts() error { return s.dir.extendFormat(datadir.MountsText) }

// MarkErased raises the format of the data directory to 6, and that of its backups to 7, for ever. Releases that
// would show erased content, or cannot read stubs, refuse both. The store calls it before it writes a stub.
func (s *Store) MarkErased() error { return s.dir.extendFormat(datadir.ErasedText) }

// MarkSessions raises the format of the data directory to 7, and that of its backups to 8, for ever. Nothing else
// changes, but releases that would merge the commits of people who write together differently refuse both.
func (s *Store) MarkSessions() error { return s.dir.extendFormat(datadir.SessionsText) }

// MarkChoices raises the format of the data directory to 8, and that of its backups to 9, for ever. Nothing else
// changes, but releases that would widen an erasure, or carry out a cancelled one, refuse both.
func MarkChoices(s *Store) error { return s.dir.extendFormat(datadir.ChoicesText) }

// MarkLargeFiles raises the format of the data directory to 9, and that of its backups to 10, for ever. Releases that
// would take the commit of a file above [MaxFile] for invalid refuse both. The store does this itself before it writes
// such a commit.
func MarkLargeFiles(s *Store) error { return s.dir.extendFormat(datadir.LargeFilesText) }

// MarkBans raises the format of the data directory to 10, and that of its backups to 11, for ever. Releases that would
// let a node back in whose ban is marked, or take an external user for an ordinary one, refuse both. The store does
// this itself before it writes such a ban.
func MarkBans(s *Store) error { return s.dir.extendFormat(datadir.MarkedBansText) }
