package storage

import (
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage/recovery"
)

// Deleting a key leaves its value in three places: a table until that is compacted, a write-ahead log, and the
// unused end of a log that Pebble has recycled.

const (
	// readerPatience is how long a purge waits for those who read an earlier state of the database.
	readerPatience = 10 * time.Second
	purgePoll      = 20 * time.Millisecond
)

var errOldReader = errors.New("storage: a running backup or copy still reads the old data")

// Unpurged returns the commits that [Store.Erase] has made stubs, until [Store.MarkPurged] gets them.
func (s *Store) Unpurged() (due []Hash, err error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	err = s.db.scan([]byte{keyPurgeDue}, func(key, _ []byte) error {
		if len(key) != len(Hash{}) {
			return fmt.Errorf("%w: mark of a purge with %d bytes", ErrCorrupt, len(key))
		}
		due = append(due, Hash(key))
		return nil
	})
	return due, err
}

// MarkPurged notes that neither the store nor any other part of the node has a copy of these contents.
func (s *Store) MarkPurged(commits []Hash) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	batch := s.db.NewBatch()
	defer batch.Close()
	for _, h := range commits {
		if err := batch.Delete(purgeDueKey(h), nil); err != nil {
			return err
		}
	}
	return s.db.commitUnsynced(batch)
}

// Purge removes the former contents of [Store.Unpurged] from the store's files, and all former values of [State].
// It also deletes what repairs have set aside. Saves go on meanwhile. It fails while a backup runs, and can be repeated.
func (s *Store) Purge(ctx context.Context) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	for _, step := range []func(context.Context) error{s.purgeCopies, s.purgeTables, s.db.awaitOldTables, s.db.purgeLogs} {
		if err := step(ctx); err != nil {
			return fmt.Errorf("purge: %w", err)
		}
	}
	return nil
}

// purgeCopies deals with the files outside the database.
func (s *Store) purgeCopies(context.Context) error {
	if err := s.fs.RemoveAll(filepath.Join(s.cfg.Dir, damagedName)); err != nil {
		return err
	}
	if err := s.dir.checkUrgent(startSlack); err != nil { // Pebble would repeat a failing compaction without end
		return err
	}
	s.files.moveMu.Lock()
	defer s.files.moveMu.Unlock()
	return errors.Join(s.files.removeLeftovers(), s.files.chunks.RemoveParts(s.files.isMissingChunk), s.recovery.pool.writeFile())
}

func (s *Store) purgeTables(ctx context.Context) error {
	err := awaitReaders(ctx, func() (bool, error) { return pebbleOf(s.db).Metrics().Snapshots.Count == 0, nil })
	if err != nil {
		return err
	}
	ranges, err := s.repeatDeletions()
	if err != nil {
		return err
	}
	for _, r := range ranges {
		if err := pebbleOf(s.db).Compact(ctx, r.Start, r.End, false); err != nil {
			return s.db.wrapError(err)
		}
	}
	return nil
}

// repeatDeletions returns the ranges to compact. While a snapshot is open, a value and its deletion may sink into
// the last level together, which Pebble rewrites only for newer keys from above.
func (s *Store) repeatDeletions() ([]pebble.KeyRange, error) {
	s.erased.writing.Lock()
	defer s.erased.writing.Unlock()
	due, err := s.Unpurged()
	if err != nil {
		return nil, err
	}
	batch := s.db.NewBatch()
	defer batch.Close()
	states := pebble.KeyRange{Start: []byte{keyState}, End: []byte{keyState + 1}} // neither key is in use
	if err := errors.Join(batch.Delete(states.Start, nil), batch.Delete(states.End, nil)); err != nil {
		return nil, err
	}
	ranges, paths := []pebble.KeyRange{states}, map[string]bool{}
	for _, h := range due {
		if !s.Erased().IsStub(h) { // it was refilled, or lost in a repair
			continue
		}
		p, err := s.db.readLocation(h)
		if err != nil {
			return nil, err
		}
		if err := batch.Delete(pageKey(nil, p.path, partContent, p.arrival), nil); err != nil {
			return nil, err
		}
		if !paths[p.path] {
			paths[p.path] = true
			ranges = append(ranges, pebble.KeyRange{
				Start: pageKey(nil, p.path, partContent, 0),
				End:   pageKey(nil, p.path, partContent, math.MaxUint64),
			})
		}
	}
	return ranges, s.db.commitUnsynced(batch)
}

// awaitOldTables waits until each table file that is on the disk now has either turned out to be part of the current
// database or been deleted. A purge needs this, because open iterators keep the inputs of a compaction, and with them
// erased contents. It fails after readerPatience, or when ctx ends.
func (db *database) awaitOldTables(ctx context.Context) error {
	old, err := db.listFiles(recovery.IsTable)
	if err != nil {
		return err
	}
	return awaitReaders(ctx, func() (bool, error) {
		levels, err := pebbleOf(db).SSTables()
		if err != nil {
			return false, db.wrapError(err)
		}
		for _, table := range slices.Concat(levels...) {
			delete(old, table.BackingSSTNum.String()+".sst")
		}
		old, err = db.listFiles(func(name string) bool { return old[name] })
		return len(old) == 0, err
	})
}

// purgeLogs makes Pebble begin new write-ahead logs until all present ones are deleted, because those may hold erased
// contents. Meanwhile Pebble may not reuse old log files. It fails when ctx ends.
func (db *database) purgeLogs(ctx context.Context) error {
	defer db.paced.StopRecycling()()
	old, err := db.listFiles(recovery.IsLog)
	for err == nil && len(old) > 0 {
		if err := db.awaitFlush(ctx); err != nil {
			return err
		}
		task.Sleep(ctx, purgePoll) // Pebble deletes in the background
		old, err = db.listFiles(func(name string) bool { return old[name] })
	}
	return err
}

// awaitFlush makes Pebble write its memtable to a table, which also begins a new write-ahead log. It waits until that
// is done, or returns the error of ctx.
func (db *database) awaitFlush(ctx context.Context) error {
	flushed, err := pebbleOf(db).AsyncFlush()
	if err != nil {
		return db.wrapError(err)
	}
	task.Wait(ctx, 0, flushed)
	return ctx.Err()
}

// listFiles returns the set of those file names in the folder "pebble" for which want returns true.
func (db *database) listFiles(want func(name string) bool) (map[string]bool, error) {
	names, err := db.dir.fs.List(filepath.Join(db.dir.path, databaseName))
	wanted := map[string]bool{}
	for _, name := range names {
		if want(name) {
			wanted[name] = true
		}
	}
	return wanted, err
}

func awaitReaders(ctx context.Context, gone func() (bool, error)) error {
	ctx, cancel := context.WithTimeoutCause(ctx, readerPatience, errOldReader)
	defer cancel()
	for {
		if done, err := gone(); done || err != nil {
			return err
		}
		if !task.Sleep(ctx, purgePoll) {
			return context.Cause(ctx)
		}
	}
}
