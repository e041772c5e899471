// Package record holds durable, replicated data of features, such as users or deployments. Any node may
// change any record, even while it is disconnected. Nodes with the same commits and bans have the same
// state, in whatever order these arrived. Older binaries store and forward records unread.
//
// Every version stays in the logs for ever, and every member can read it. Frequent or short-lived data
// belongs in the replicated map.
//
// A table reads all versions at its first use, and again when the members change or something is erased. In between,
// it folds each new version into what it holds.
// A feature that derives an index or a sum keeps it up to date with a [Feed].
package record

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Table holds the records of one type, whose values are V as JSON. It keeps their current versions in
// memory, has no goroutine, and is safe for concurrent use.
type Table[V any] struct {
	store      *storage.Store
	recordType string
	unwatch    []func()

	writing sync.Mutex // makes the writes of this node follow one another, and guards the next two
	log     storage.LogID
	inLog   map[ID]bool // versions that this table has written to log

	mu     sync.Mutex
	byPath map[string]*folded[V]
	feeds  []*Feed[V]

	arrivals arrivals
}

// Open returns the table of a type, which is a word such as "bookmark". Close it before the store.
func Open[V any](store *storage.Store, recordType string) *Table[V] {
	t := &Table[V]{store: store, recordType: recordType, byPath: map[string]*folded[V]{}}
	t.arrivals.folder = format.RecordFolder(recordType)
	t.arrivals.changed = make(chan struct{}, 1)
	t.arrivals.outdateAll()
	t.unwatch = []func(){store.Watch(t.arrivals.add)}
	if (&format.Commit{Kind: format.KindRecord, Path: t.arrivals.folder}).Erasable() {
		t.unwatch = append(t.unwatch, store.WatchErased(t.arrivals.outdateAll))
	}
	return t
}

// Close stops following the store. It cannot fail.
func (t *Table[V]) Close() error {
	for _, cancel := range t.unwatch {
		cancel()
	}
	return nil
}

// Type returns the type of the records.
func (t *Table[V]) Type() string { return t.recordType }

// Changed tells one receiver that records may have changed since it last received.
func (t *Table[V]) Changed() <-chan struct{} { return t.arrivals.changed }

// Get returns a record. One that was never written is Deleted.
func (t *Table[V]) Get(key string) (Record[V], error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.refresh()
	if f := t.byPath[format.RecordPath(t.recordType, key)]; f != nil {
		return f.Record, err
	}
	return unwritten[V](key), err
}

// All returns the records that are not deleted, ordered by key.
func (t *Table[V]) All() ([]Record[V], error) {
	all, err := t.AllWithRevoked()
	slices.SortFunc(all, func(a, b Record[V]) int { return strings.Compare(a.Key, b.Key) })
	return slices.DeleteFunc(all, func(r Record[V]) bool { return r.Deleted }), err
}

// AllWithRevoked returns all records in no order, also deleted ones and those with only revoked versions.
func (t *Table[V]) AllWithRevoked() ([]Record[V], error) {
	var all []Record[V]
	err := t.Each(func(r Record[V]) { all = append(all, r) })
	return all, err
}

// Each is AllWithRevoked without a copy. visit must not use the table.
func (t *Table[V]) Each(visit func(Record[V])) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.refresh(); err != nil {
		return err
	}
	for _, f := range t.byPath {
		visit(f.Record)
	}
	return nil
}

// Put replaces all versions that this node knows. When it returns nil, the value is on this node's disk.
func (t *Table[V]) Put(ctx context.Context, key string, value V) error {
	return t.PutNoted(ctx, key, value, Note{})
}

// PutNoted is Put with a note.
func (t *Table[V]) PutNoted(ctx context.Context, key string, value V, note Note) error {
	return t.write(ctx, key, note, func(r Record[V]) (*format.Envelope, error) {
		encoded, err := r.encodeOver(value)
		return r.next(encoded), err
	})
}

// Replace is PutNoted for a value that was computed from seen. Versions that have arrived since stay concurrent.
func (t *Table[V]) Replace(ctx context.Context, seen Record[V], value V, note Note) error {
	return t.write(ctx, seen.Key, note, func(Record[V]) (*format.Envelope, error) {
		encoded, err := seen.encodeOver(value)
		return seen.next(encoded), err
	})
}

// Delete is Put with a tombstone. The old values stay in the logs.
func (t *Table[V]) Delete(ctx context.Context, key string) error {
	return t.DeleteNoted(ctx, key, Note{})
}

// DeleteNoted is Delete with a note.
func (t *Table[V]) DeleteNoted(ctx context.Context, key string, note Note) error {
	return t.write(ctx, key, note, func(r Record[V]) (*format.Envelope, error) { return r.next(nil), nil })
}

// Repeat copies the winning version into this node's log, so that it outlives a ban of its author.
// The version keeps its clock and ID, and so the state stays the same.
func (t *Table[V]) Repeat(ctx context.Context, key string) error {
	return t.write(ctx, key, Note{}, func(r Record[V]) (*format.Envelope, error) { return r.envelope, nil })
}

// write saves the envelope that change returns, if any.
func (t *Table[V]) write(ctx context.Context, key string, note Note, change func(Record[V]) (*format.Envelope, error)) error {
	t.writing.Lock()
	defer t.writing.Unlock()
	r, err := t.Get(key)
	if err != nil {
		return err
	}
	e, err := change(r)
	if err != nil || e == nil {
		return err
	}
	return t.save(ctx, e, note)
}

// refresh takes up what has arrived. The caller holds mu.
func (t *Table[V]) refresh() error {
	err := t.apply(t.arrivals.take())
	if err != nil {
		t.arrivals.outdateAll()
		return fmt.Errorf("read records of type %s: %w", t.recordType, err)
	}
	return nil
}

func (t *Table[V]) apply(news backlog) error {
	if news.all {
		for _, feed := range t.feeds {
			feed.restart()
		}
		clear(t.byPath)
		return t.load(t.arrivals.folder)
	}
	for path, contents := range news.byPath {
		f := t.byPath[path].withAll(contents)
		if f != nil {
			t.set(path, f)
		} else if err := t.load(path); err != nil {
			return err
		}
	}
	return nil
}

func (t *Table[V]) set(path string, f *folded[V]) {
	for _, feed := range t.feeds {
		feed.note(path, t.byPath[path])
	}
	t.byPath[path] = f
}

// load folds the records below a path from the store. It holds the history of one in memory at a time.
func (t *Table[V]) load(prefix string) error {
	var current string
	var valid, revoked [][]byte
	flush := func() error {
		if len(valid)+len(revoked) == 0 {
			return nil
		}
		f, err := fold[V](valid, revoked)
		if err != nil {
			return err
		}
		t.set(current, f)
		valid, revoked = nil, nil
		return nil
	}
	err := t.store.RecordCommits(prefix, func(r storage.Revision, content []byte) error {
		if r.Path != current {
			if err := flush(); err != nil {
				return err
			}
			current = r.Path
		}
		if r.Revoked {
			revoked = append(revoked, content)
		} else {
			valid = append(valid, content)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}
