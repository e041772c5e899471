// Package record holds durable, replicated data of features, such as users or deployments. Any node may
// change any record, even while it is disconnected. Nodes with the same commits and bans have the same
// state, in whatever order these arrived. Older binaries store and forward records unread.
//
// Every version stays in the logs for ever, and every member can read it. Frequent or short-lived data
// belongs in the replicated map.
package record

import (
	"context"
	"errors"
	"fmt"
	"maps"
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
	unwatch    func()
	changed    chan struct{}

	writing sync.Mutex // makes the writes of this node follow one another, and guards the next two
	log     storage.LogID
	inLog   map[ID]bool // versions that this table has written to log

	mu     sync.Mutex
	byPath map[string]Record[V]

	staleMu sync.Mutex      // taken inside the store's saves
	stale   map[string]bool // paths to fold again; the type's folder stands for all
}

// maxStale is the number of changed records above which all are read again.
const maxStale = 1024

// Open returns the table of a type, which is a word such as "bookmark". Close it before the store.
func Open[V any](store *storage.Store, recordType string) *Table[V] {
	t := &Table[V]{store: store, recordType: recordType, changed: make(chan struct{}, 1), byPath: map[string]Record[V]{}}
	t.invalidate(t.folder())
	t.unwatch = store.Watch(func(commits []storage.Committed) {
		for _, c := range commits {
			if c.MembersChanged {
				t.invalidate(t.folder())
			} else if c.Kind == storage.KindRecord && strings.HasPrefix(c.Path, t.folder()) {
				t.invalidate(c.Path)
			}
		}
	})
	return t
}

// Close stops following the store. It cannot fail.
func (t *Table[V]) Close() error {
	t.unwatch()
	return nil
}

// Changed tells one receiver that records may have changed since it last received.
func (t *Table[V]) Changed() <-chan struct{} { return t.changed }

// Get returns a record. One that was never written is Deleted.
func (t *Table[V]) Get(key string) (Record[V], error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.refresh()
	if r, found := t.byPath[format.RecordPath(t.recordType, key)]; found {
		return r, err
	}
	return Record[V]{Key: key, Version: Version[V]{Deleted: true}}, err
}

// All returns the records that are not deleted, ordered by key.
func (t *Table[V]) All() ([]Record[V], error) {
	all, err := t.AllWithRevoked()
	slices.SortFunc(all, func(a, b Record[V]) int { return strings.Compare(a.Key, b.Key) })
	return slices.DeleteFunc(all, func(r Record[V]) bool { return r.Deleted }), err
}

// AllWithRevoked returns all records in no order, also deleted ones and those with only revoked versions.
func (t *Table[V]) AllWithRevoked() ([]Record[V], error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.refresh(); err != nil {
		return nil, err
	}
	return slices.AppendSeq(make([]Record[V], 0, len(t.byPath)), maps.Values(t.byPath)), nil
}

// Each is AllWithRevoked without a copy. visit must not use the table.
func (t *Table[V]) Each(visit func(Record[V])) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.refresh(); err != nil {
		return err
	}
	for _, r := range t.byPath {
		visit(r)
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
	return t.write(ctx, key, Note{}, func(r Record[V]) (*format.Envelope, error) { return r.next(nil), nil })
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

func (t *Table[V]) folder() string { return format.RecordFolder(t.recordType) }

func (t *Table[V]) invalidate(path string) {
	t.staleMu.Lock()
	defer t.staleMu.Unlock()
	switch all := t.folder(); {
	case path == all || len(t.stale) >= maxStale:
		t.stale = map[string]bool{all: true}
	case !t.stale[all]:
		t.stale[path] = true
	}
	select {
	case t.changed <- struct{}{}:
	default:
	}
}

// refresh folds the stale records again. The caller holds mu.
func (t *Table[V]) refresh() error {
	t.staleMu.Lock()
	stale := slices.Collect(maps.Keys(t.stale))
	clear(t.stale)
	t.staleMu.Unlock()
	for _, prefix := range stale {
		if prefix == t.folder() {
			clear(t.byPath)
		}
		if err := t.load(prefix); err != nil {
			t.invalidate(t.folder())
			return fmt.Errorf("read records of type %s: %w", t.recordType, err)
		}
	}
	return nil
}

// load holds the history of one record in memory at a time.
func (t *Table[V]) load(prefix string) error {
	var current string
	var valid, revoked [][]byte
	flush := func() (err error) {
		if len(valid)+len(revoked) > 0 {
			t.byPath[current], err = fold[V](valid, revoked)
		}
		valid, revoked = nil, nil
		return err
	}
	err := t.store.RecordCommits(prefix, func(r storage.Revision, content []byte) (err error) {
		if r.Path != current {
			err = flush()
		}
		if current = r.Path; r.Revoked {
			revoked = append(revoked, content)
		} else {
			valid = append(valid, content)
		}
		return err
	})
	return errors.Join(err, flush())
}
