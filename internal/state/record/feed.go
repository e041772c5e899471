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
type Feed[V any] struct{ feed *feed }

// Follow returns a feed that lasts as long as the table. It holds at most one former state of each record.
func (t *Table[V]) Follow() *Feed[V] { return &Feed[V]{t.core.follow()} }

// Next returns the changes since its last success. They include every write that has returned.
func (f *Feed[V]) Next() (Changes[V], error) {
	list, all, err := f.feed.next()
	return Changes[V]{All: all, list: list}, err
}

// Restart makes the next changes [Changes.All].
func (f *Feed[V]) Restart() { f.feed.restart() }

// Changes lead from one state of a table to a later one.
type Changes[V any] struct {
	// All means that the reader must start from nothing, and gets every record as a new one. That happens the
	// first time, after the members have changed, and when too much has arrived at once.
	All  bool
	list []change
}

// Records yields each record that may have changed, before and after, in no order. A new record was Deleted
// before. Deleted and revoked records are included: a key never leaves a table.
func (c Changes[V]) Records() iter.Seq2[Record[V], Record[V]] {
	return func(yield func(old, now Record[V]) bool) {
		for _, change := range c.list {
			if !yield(recordOf[V](change.before()), recordOf[V](change.now.state)) {
				return
			}
		}
	}
}

type change struct {
	old *folded // nil for a new record
	now *folded
}

func (c change) before() state {
	if c.old == nil {
		return state{key: c.now.key}
	}
	return c.old.state
}

// feed is a [Feed] without the type of its values.
type feed struct {
	table *core
	// The table's mu guards these.
	all bool
	old map[string]*folded // by path, as next last reported them; nil for a new record
}

func (t *core) follow() *feed {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := &feed{table: t, all: true}
	t.feeds = append(t.feeds, f)
	return f
}

func (f *feed) next() (list []change, all bool, err error) {
	t := f.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.refresh(); err != nil {
		return nil, false, err
	}
	all = f.all
	if all {
		for _, now := range t.byPath {
			list = append(list, change{now: now})
		}
	}
	for path, old := range f.old {
		list = append(list, change{old, t.byPath[path]})
	}
	f.all, f.old = false, nil
	return list, all, nil
}

func (f *feed) restart() {
	f.table.mu.Lock()
	defer f.table.mu.Unlock()
	f.restartLocked()
}

func (f *feed) restartLocked() { f.all, f.old = true, nil }

// note remembers the state of a record that is about to change.
func (f *feed) note(path string, old *folded) {
	if _, noted := f.old[path]; noted || f.all {
		return
	}
	if f.old == nil {
		f.old = map[string]*folded{}
	}
	f.old[path] = old
}
