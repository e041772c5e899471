// Package emptyfolder keeps the folders that last while nothing lies in them. Any other folder is known only by its pages
// and files.
//
// Each such folder has a record, which stays when the folder is filled, and changes when it is renamed or deleted as a
// whole. The package checks neither names nor rights.
package emptyfolder

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

const (
	// maxFolders is how many folders a wiki keeps.
	maxFolders = 100_000
	// writers is how many records are saved at once, so that they share syncs of the disk.
	writers = 32
)

// folder is the value of a record. Its key is random, since keys are in events.
type folder struct {
	Name    string    `json:"name"`
	Deleted time.Time `json:"deleted,omitzero"`
}

// Table is safe for concurrent use. It starts no goroutine.
type Table struct {
	records *record.Table[folder]

	mu      sync.Mutex // guards all below
	feed    *record.Feed[folder]
	byName  map[string]map[string]folder // by key; nodes may have made a folder at the same time
	names   []string                     // of those that are not deleted, sorted; replaced at each change
	version uint64                       // counts those changes
}

// Open returns the folders in a store. Close them before the store.
func Open(store *storage.Store) *Table {
	records := record.Open[folder](store, "folder")
	return &Table{records: records, feed: records.Follow()}
}

// Close stops following the store.
func (t *Table) Close() error { return t.records.Close() }

// catchUp applies the records that have changed. The caller holds mu.
func (t *Table) catchUp() error {
	changes, err := t.feed.Next()
	if err != nil {
		return fmt.Errorf("read the empty folders: %w", err)
	}
	if changes.All {
		t.byName, t.names = map[string]map[string]folder{}, nil
		t.version++
	}
	var touched []string
	for old, now := range changes.Records() {
		delete(t.byName[old.Value.Name], now.Key)
		touched = append(touched, old.Value.Name)
		if now.Deleted || now.Err != nil {
			continue
		}
		name := now.Value.Name
		if t.byName[name] == nil {
			t.byName[name] = map[string]folder{}
		}
		t.byName[name][now.Key] = now.Value
		touched = append(touched, name)
	}
	if len(touched) > 0 {
		t.relist(touched)
		t.version++
	}
	return nil
}

// relist brings names up to date for those whose records have changed.
func (t *Table) relist(touched []string) {
	slices.Sort(touched)
	names, rest := make([]string, 0, len(t.names)+1), t.names
	for _, name := range slices.Compact(touched) {
		at, wasListed := slices.BinarySearch(rest, name)
		names, rest = append(names, rest[:at]...), rest[at:]
		if wasListed {
			rest = rest[1:]
		}
		if len(t.liveKeys(name)) > 0 {
			names = append(names, name)
		}
		if len(t.byName[name]) == 0 {
			delete(t.byName, name)
		}
	}
	t.names = append(names, rest...)
}

func (t *Table) liveKeys(name string) (keys []string) {
	for key, f := range t.byName[name] {
		if f.Deleted.IsZero() {
			keys = append(keys, key)
		}
	}
	return keys
}

// Names returns the names of all folders, sorted. The caller must not change them.
func (t *Table) Names() ([]string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.catchUp()
	return t.names, err
}

// Version returns a number that differs once [Table.Names] has changed.
func (t *Table) Version() (uint64, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.catchUp()
	return t.version, err
}

// Deleted returns when the folders whose names are wanted were last deleted.
func (t *Table) Deleted(isWanted func(name string) bool) (map[string]time.Time, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.catchUp(); err != nil {
		return nil, err
	}
	times := map[string]time.Time{}
	for name, records := range t.byName {
		if !isWanted(name) || len(t.liveKeys(name)) > 0 {
			continue
		}
		for _, f := range records {
			if f.Deleted.After(times[name]) {
				times[name] = f.Deleted
			}
		}
	}
	return times, nil
}

// Make makes the folders that are not there yet.
func (t *Table) Make(ctx context.Context, names ...string) error {
	return t.write(ctx, func(values map[string]folder) error {
		for _, name := range names {
			if len(t.liveKeys(name)) == 0 {
				values[t.keyFor(name)] = folder{Name: name}
			}
		}
		if len(values) > 0 && len(t.names)+len(values) > maxFolders {
			return api.Refuse(http.StatusInsufficientStorage, "quota", "delete some folders", "the wiki has %d folders, which is the limit", maxFolders)
		}
		return nil
	})
}

// keyFor returns the key of a deleted folder of the name, or a new one.
func (t *Table) keyFor(name string) string {
	for key := range t.byName[name] {
		return key
	}
	return rand.Text()
}

// Move gives folders new names, by their old ones.
func (t *Table) Move(ctx context.Context, names map[string]string) error {
	return t.write(ctx, func(values map[string]folder) error {
		for from, to := range names {
			for _, key := range t.liveKeys(from) {
				values[key] = folder{Name: to}
			}
		}
		return nil
	})
}

// Delete deletes folders, but none below them.
func (t *Table) Delete(ctx context.Context, names ...string) error {
	now := time.Now().UTC()
	return t.write(ctx, func(values map[string]folder) error {
		for _, name := range names {
			for _, key := range t.liveKeys(name) {
				values[key] = folder{Name: name, Deleted: now}
			}
		}
		return nil
	})
}

// write saves the values that plan enters by their keys. plan runs with mu held.
func (t *Table) write(ctx context.Context, plan func(values map[string]folder) error) error {
	values := map[string]folder{}
	t.mu.Lock()
	err := t.catchUp()
	if err == nil {
		err = plan(values)
	}
	t.mu.Unlock()
	if err != nil {
		return err
	}
	var saving errgroup.Group
	saving.SetLimit(writers)
	for key, value := range values {
		saving.Go(func() error { return t.records.Put(ctx, key, value) })
	}
	return saving.Wait()
}
