package record

import "iter"

// Feed tells one reader which records have changed, so that it can keep an index or a sum without reading all of
// them. The reader holds a lock of its own from calling Next until it has applied the result:
//
//	changes, err := feed.Next()
//	if err != nil {
//		return err
//	}
//	if changes.All {
//		sum = 0
//	}
//	for old, now := range changes.Records() {
//		sum += now.Value - old.Value
//	}
type Feed[V any] struct {
	table *Table[V]
	// The table's mu guards these.
	all bool
	old map[string]*folded[V] // by path, as Next last reported them; nil for a new record
}

// Follow returns a feed that lasts as long as the table. It holds at most one former state of each record.
func (t *Table[V]) Follow() *Feed[V] {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := &Feed[V]{table: t, all: true}
	t.feeds = append(t.feeds, f)
	return f
}

// Changes lead from one state of a table to a later one.
type Changes[V any] struct {
	// All means that the reader must start from nothing, and gets every record as a new one. That happens the
	// first time, after the members have changed, and when too much has arrived at once.
	All  bool
	list []change[V]
}

type change[V any] struct{ old, now *folded[V] }

// Records yields each record that may have changed, before and after, in no order. A new record was Deleted
// before. Deleted and revoked records are included: a key never leaves a table.
func (c Changes[V]) Records() iter.Seq2[Record[V], Record[V]] {
	return func(yield func(old, now Record[V]) bool) {
		for _, change := range c.list {
			old := unwritten[V](change.now.Key)
			if change.old != nil {
				old = change.old.Record
			}
			if !yield(old, change.now.Record) {
				return
			}
		}
	}
}

// Next returns the changes since its last success. They include every write that has returned.
func (f *Feed[V]) Next() (Changes[V], error) {
	t := f.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.refresh(); err != nil {
		return Changes[V]{}, err
	}
	changes := Changes[V]{All: f.all}
	if f.all {
		for _, now := range t.byPath {
			changes.list = append(changes.list, change[V]{now: now})
		}
	}
	for path, old := range f.old {
		changes.list = append(changes.list, change[V]{old, t.byPath[path]})
	}
	f.all, f.old = false, nil
	return changes, nil
}

// Restart makes the next changes [Changes.All].
func (f *Feed[V]) Restart() {
	f.table.mu.Lock()
	defer f.table.mu.Unlock()
	f.restart()
}

func (f *Feed[V]) restart() { f.all, f.old = true, nil }

// note remembers the state of a record that is about to change.
func (f *Feed[V]) note(path string, old *folded[V]) {
	if _, noted := f.old[path]; noted || f.all {
		return
	}
	if f.old == nil {
		f.old = map[string]*folded[V]{}
	}
	f.old[path] = old
}
