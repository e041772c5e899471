// Package order keeps the order that editors give to the entries of a folder, without an edit to any page.
//
// A folder has one record, which lists its first entries. Of two nodes that arrange a folder at the same time, the
// later one wins. Each entry refers to a page, so the order follows renames of pages and of folders.
package order

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Wiki is the whole wiki. This package checks rights itself.
type Wiki interface {
	pageref.Locator
	Revision(ctx context.Context, name string) (commit storage.Hash, exists bool, err error)
	PagesBelow(by authz.Principal, folder string, most int) ([]pageref.Ref, error)
	// Entries returns the names in a folder as the tree lists them: first, as far as they exist, then the others.
	Entries(folder string, first []string, most int) []string
}

// list is the value of a record.
type list struct {
	Folder  string    `json:"folder"` // as it was called
	Time    time.Time `json:"time"`
	Entries []entry   `json:"entries"`
}

// entry is a page or folder in a list.
type entry struct {
	Name string `json:"name"`
	// Below is the page that stands for a folder without a page of its own name, as in "/Intro".
	Below  string       `json:"below,omitempty"`
	Commit storage.Hash `json:"commit,omitzero"`
}

// Table is safe for concurrent use. It starts no goroutine.
type Table struct {
	wiki    Wiki
	records *record.Table[list] // under random keys, since folders change their names
	writing sync.Mutex          // held from reading an order to storing the next

	mu       sync.Mutex // guards all below
	feed     *record.Feed[list]
	places   *pageref.Tracker
	current  *api.Order
	keys     map[string][]string // of the records, by the folder at which they stand now
	outdated bool
}

// Open returns the orders in a store. Close them before the store.
func Open(store *storage.Store, wiki Wiki) *Table {
	records := record.Open[list](store, "order")
	return &Table{wiki: wiki, records: records, feed: records.Follow(), places: pageref.Track(store, wiki)}
}

// Close stops following the store.
func (t *Table) Close() error {
	t.places.Close()
	return t.records.Close()
}

// Current returns the same value until an order changes. While the store cannot be read, it returns the last one.
func (t *Table) Current() *api.Order {
	order, _, _ := t.read()
	return order
}

func (t *Table) read() (*api.Order, map[string][]string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	changes, err := t.feed.Next()
	if err != nil {
		return t.current, nil, err
	}
	for range changes.Records() {
		t.places.Clear() // of entries that are gone
		t.outdated = true
		break
	}
	if len(t.places.Expire()) > 0 || changes.All || t.outdated {
		err = t.rebuild()
		t.outdated = err != nil
	}
	return t.current, t.keys, err
}

// rebuild finds where the entries of all records stand now.
func (t *Table) rebuild() error {
	records, err := t.records.All()
	if err != nil {
		return err
	}
	first, keys := map[string][]string{}, map[string][]string{}
	slices.SortStableFunc(records, func(a, b record.Record[list]) int { return b.Value.Time.Compare(a.Value.Time) })
	for _, r := range records {
		folder, names, err := t.follow(r.Value.Folder, r.Value.Entries)
		if err != nil {
			return err
		}
		keys[folder] = append(keys[folder], r.Key)
		first[folder] = append(first[folder], names...) // several after a partition, or where folders were joined
	}
	t.keys = keys
	if t.current == nil || !maps.EqualFunc(first, t.current.First, slices.Equal) {
		t.current = &api.Order{First: first}
	}
	return nil
}

// follow returns the folder in which most entries of a record stand now, and their present names there.
func (t *Table) follow(written string, entries []entry) (folder string, names []string, err error) {
	byFolder := map[string][]string{}
	for _, e := range entries[:min(len(entries), maxEntries)] {
		present, err := t.pathsOf(path.Join(written, e.Name), e)
		if err != nil {
			return "", nil, err
		}
		for _, p := range present {
			parent, name := split(p)
			byFolder[parent] = append(byFolder[parent], name)
		}
	}
	folder = written
	for _, other := range slices.Sorted(maps.Keys(byFolder)) {
		if len(byFolder[other]) > len(byFolder[folder]) {
			folder = other
		}
	}
	return folder, byFolder[folder], nil
}

// pathsOf returns where an entry stands now. A deleted page keeps its place, for when it is restored.
func (t *Table) pathsOf(written string, e entry) (paths []string, err error) {
	place, err := t.places.Locate(pageref.Ref{Page: written + e.Below, Commit: e.Commit})
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Concat(place.Names, place.Deleted) {
		if moved, whole := strings.CutSuffix(name, e.Below); whole {
			paths = append(paths, moved)
		}
	}
	if e.Below == "" || slices.Contains(paths, written) {
		return paths, nil
	}
	left, err := t.wiki.PagesBelow(authz.Principal{}, written, 1)
	if len(left) > 0 { // the page has left its folder alone
		paths = []string{written}
	}
	return paths, err
}

// split returns the folder of a path, and its last part.
func split(p string) (folder, name string) {
	folder, name = path.Split(p)
	return strings.TrimSuffix(folder, "/"), name
}
