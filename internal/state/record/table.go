// Package record holds durable, replicated data of features, such as users or deployments. Any node may
// change any record, even while it is disconnected. Nodes with the same commits and bans have the same
// state, in whatever order these arrived. A node stores and forwards records of unknown types unread.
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
	"encoding/json"

	"github.com/erwik/erwik/storage"
)

// Go compiles each method of a generic type again for each V, and in each package that can reach the type through
// the fields of a struct. So the generic code in this package only converts values, and [core] does the work.

// Table holds the records of one type, whose values are V as JSON. It keeps their current versions in
// memory, has no goroutine, and is safe for concurrent use.
type Table[V any] struct{ core *core }

// Open returns the table of a type, which is a word such as "bookmark". Close it before the store.
func Open[V any](store *storage.Store, recordType string) *Table[V] {
	return &Table[V]{openCore(store, recordType, decodeAs[V])}
}

// decodeAs is the [decoder] of a Table[V].
func decodeAs[V any](text []byte) (any, error) {
	value := new(V)
	return value, json.Unmarshal(text, value)
}

// Close stops following the store. It cannot fail.
func (t *Table[V]) Close() error {
	t.core.close()
	return nil
}

// Type returns the type of the records.
func (t *Table[V]) Type() string { return t.core.recordType }

// Changed tells one receiver that records may have changed since it last received.
func (t *Table[V]) Changed() <-chan struct{} { return t.core.arrivals.changed }

// Get returns a record. One that was never written is Deleted.
func (t *Table[V]) Get(key string) (Record[V], error) {
	s, err := t.core.get(key)
	return recordOf[V](s), err
}

// All returns the records that are not deleted, ordered by key.
func (t *Table[V]) All() ([]Record[V], error) {
	present, err := t.core.present()
	var all []Record[V]
	for _, s := range present {
		all = append(all, recordOf[V](s))
	}
	return all, err
}

// AllWithRevoked returns all records in no order, also deleted ones and those with only revoked versions.
func (t *Table[V]) AllWithRevoked() ([]Record[V], error) {
	var all []Record[V]
	err := t.core.each(func(s state) { all = append(all, recordOf[V](s)) })
	return all, err
}

// Each is AllWithRevoked without a copy. visit must not use the table.
func (t *Table[V]) Each(visit func(Record[V])) error {
	return t.core.each(func(s state) { visit(recordOf[V](s)) })
}

// Put replaces all versions that this node knows. When it returns nil, the value is on this node's disk.
func (t *Table[V]) Put(ctx context.Context, key string, value V) error {
	return t.core.put(ctx, key, value, Note{})
}

// PutNoted is Put with a note.
func (t *Table[V]) PutNoted(ctx context.Context, key string, value V, note Note) error {
	return t.core.put(ctx, key, value, note)
}

// Replace is PutNoted for a value that was computed from seen. Versions that have arrived since stay concurrent.
func (t *Table[V]) Replace(ctx context.Context, seen Record[V], value V, note Note) error {
	return t.core.replace(ctx, state{seen.Key, seen.heads, seen.revoked}, value, note)
}

// Delete is Put with a tombstone. The old values stay in the logs.
func (t *Table[V]) Delete(ctx context.Context, key string) error {
	return t.core.delete(ctx, key, Note{})
}

// DeleteNoted is Delete with a note.
func (t *Table[V]) DeleteNoted(ctx context.Context, key string, note Note) error {
	return t.core.delete(ctx, key, note)
}

// Repeat copies the winning version into this node's log, so that it outlives a ban of its author.
// The version keeps its clock and ID, and so the state stays the same.
func (t *Table[V]) Repeat(ctx context.Context, key string) error {
	return t.core.repeat(ctx, key)
}

// CopyToLog copies the current versions of a record into this node's current log, unless they are there. Whoever
// has a later commit of that log then has the record. Copies keep their clock and ID, and change no state.
func (t *Table[V]) CopyToLog(ctx context.Context, key string) error {
	return t.core.copyToLog(ctx, key)
}
