package watch

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/erwik/erwik/internal/state/record"
)

// table holds the watches of one type of record, by user. It is safe for concurrent use.
type table struct {
	*record.Table[watch]

	mu     sync.Mutex
	feed   *record.Feed[watch]
	byUser map[string]map[string][]stored // and by key
}

func newTable(records *record.Table[watch]) *table {
	return &table{Table: records, feed: records.Follow()}
}

// update takes up the watches that have changed. The caller holds mu.
func (t *table) update() error {
	changes, err := t.feed.Next()
	if err != nil {
		return err
	}
	if changes.All {
		t.byUser = map[string]map[string][]stored{}
	}
	for old, now := range changes.Records() {
		delete(t.byUser[old.Value.User], old.Key)
		if len(t.byUser[old.Value.User]) == 0 {
			delete(t.byUser, old.Value.User)
		}
		if now.Deleted {
			continue
		}
		if t.byUser[now.Value.User] == nil {
			t.byUser[now.Value.User] = map[string][]stored{}
		}
		var versions []stored
		for _, v := range now.Versions() {
			if !v.Deleted && v.Err == nil {
				versions = append(versions, stored{v.Value, now.Key, v.ID, t.Arrived(now.Key).Last})
			}
		}
		t.byUser[now.Value.User][now.Key] = versions
	}
	return nil
}

// of returns the watches of a user, ordered by their keys.
func (t *table) of(user string) (all []stored, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err = t.update()
	for _, key := range slices.Sorted(maps.Keys(t.byUser[user])) {
		all = append(all, t.byUser[user][key]...)
	}
	return all, err
}

// watchers returns the users who watch anything.
func (t *table) watchers() ([]string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.update()
	return slices.Collect(maps.Keys(t.byUser)), err
}

// remove deletes some of a user's watches. Concurrent ones under the same keys get keys of their own.
func (t *table) remove(ctx context.Context, unwanted, own []stored) error {
	keys := map[string]bool{}
	for _, w := range unwanted {
		keys[w.key] = true
	}
	for _, w := range own {
		isUnwanted := slices.ContainsFunc(unwanted, func(u stored) bool { return u.key == w.key && u.version == w.version })
		if isUnwanted || !keys[w.key] {
			continue
		}
		if err := t.Put(ctx, besideKey(w.watch), w.watch); err != nil {
			return err
		}
	}
	for key := range keys {
		if err := t.Delete(ctx, key); err != nil {
			return err
		}
	}
	return nil
}
