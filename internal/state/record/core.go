package record

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// core is a [Table] without the type of its values.
type core struct {
	store      *storage.Store
	recordType string
	decode     decoder
	unwatch    []func()

	writing sync.Mutex // makes the writes of this node follow one another, and guards the next two
	log     storage.LogID
	inLog   map[ID]bool // versions that this table has written to log

	mu     sync.Mutex
	byPath map[string]*folded
	feeds  []*feed

	arrivals arrivals
}

func openCore(store *storage.Store, recordType string, decode decoder) *core {
	t := &core{store: store, recordType: recordType, decode: decode, byPath: map[string]*folded{}}
	t.arrivals.folder = format.RecordFolder(recordType)
	t.arrivals.changed = make(chan struct{}, 1)
	t.arrivals.outdateAll()
	t.unwatch = []func(){store.Watch(t.arrivals.add)}
	if (&format.Commit{Kind: format.KindRecord, Path: t.arrivals.folder}).Erasable() {
		t.unwatch = append(t.unwatch, store.WatchErased(t.arrivals.outdateAll))
	}
	return t
}

func (t *core) close() {
	for _, cancel := range t.unwatch {
		cancel()
	}
}

func (t *core) get(key string) (state, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.refresh()
	if f := t.byPath[format.RecordPath(t.recordType, key)]; f != nil {
		return f.state, err
	}
	return state{key: key}, err
}

func (t *core) each(visit func(state)) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.refresh(); err != nil {
		return err
	}
	for _, f := range t.byPath {
		visit(f.state)
	}
	return nil
}

// present returns the records that are not deleted, ordered by key.
func (t *core) present() ([]state, error) {
	var all []state
	err := t.each(func(s state) {
		if len(s.heads) > 0 && !s.heads[0].deleted() {
			all = append(all, s)
		}
	})
	slices.SortFunc(all, func(a, b state) int { return strings.Compare(a.key, b.key) })
	return all, err
}

// refresh takes up what has arrived. The caller holds mu.
func (t *core) refresh() error {
	err := t.apply(t.arrivals.take())
	if err != nil {
		t.arrivals.outdateAll()
		return fmt.Errorf("read records of type %s: %w", t.recordType, err)
	}
	return nil
}

func (t *core) apply(news backlog) error {
	if news.all {
		for _, feed := range t.feeds {
			feed.restartLocked()
		}
		clear(t.byPath)
		return t.load(t.arrivals.folder)
	}
	for path, contents := range news.byPath {
		f := t.byPath[path].withAll(contents, t.decode)
		if f != nil {
			f.arrived = t.byPath[path].arrivedWith(news.arrived[path])
			t.set(path, f)
		} else if err := t.load(path); err != nil {
			return err
		}
	}
	return nil
}

func (t *core) set(path string, f *folded) {
	for _, feed := range t.feeds {
		feed.note(path, t.byPath[path])
	}
	t.byPath[path] = f
}

// load folds the records below a path from the store. It holds the history of one in memory at a time.
func (t *core) load(prefix string) error {
	var current string
	var valid, revoked [][]byte
	var arrived Arrived
	flush := func() error {
		if len(valid)+len(revoked) == 0 {
			return nil
		}
		f, err := fold(valid, revoked, t.decode)
		if err != nil {
			return err
		}
		f.arrived = arrived
		t.set(current, f)
		valid, revoked, arrived = nil, nil, Arrived{}
		return nil
	}
	err := t.store.RecordCommits(prefix, func(r storage.Revision, content []byte) error {
		if r.Path != current {
			if err := flush(); err != nil {
				return err
			}
			current = r.Path
		}
		arrived = arrived.with(r.Arrival)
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
