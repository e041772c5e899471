package order

import (
	"context"
	"crypto/rand"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

const (
	// maxEntries is how many entries of a folder can be arranged, from its top.
	maxEntries = api.MaxArranged
	// minEntries is how many entries a record lists at least, by which it tells a renamed folder from a page that left.
	minEntries = 10
)

// Move puts a page or folder before or after another entry of its folder.
func (t *Table) Move(ctx context.Context, by authz.Principal, r api.OrderRequest) error {
	beside := r.Before + r.After
	folder, _ := split(r.Path)
	other, name := split(beside)
	if (r.Before == "") == (r.After == "") || other != folder || beside == r.Path {
		return api.BadRequest("before", "name one other entry of the same folder, as before or as after")
	}
	return t.arrange(ctx, by, r.Path, func(others []string, _ int) (int, error) {
		at := slices.Index(others, name)
		if at < 0 || !t.sees(by, beside) {
			return 0, errNoEntry(beside)
		}
		if r.After != "" {
			at++
		}
		return at, nil
	})
}

// Step moves a page or folder past the next entry that the user sees, above or below it.
func (t *Table) Step(ctx context.Context, by authz.Principal, moved string, up bool) error {
	folder, _ := split(moved)
	return t.arrange(ctx, by, moved, func(others []string, from int) (int, error) {
		for i := from - 1; up && i >= 0; i-- {
			if t.sees(by, path.Join(folder, others[i])) {
				return i, nil
			}
		}
		for i := from; !up && i < len(others); i++ {
			if t.sees(by, path.Join(folder, others[i])) {
				return i + 1, nil
			}
		}
		return from, nil
	})
}

// sees reports whether the tree of a user has an entry that exists.
func (t *Table) sees(by authz.Principal, name string) bool {
	if by.CanRead(name) {
		return true
	}
	below, _ := t.wiki.PagesBelow(by, name, 1) // none after an error
	return len(below) > 0
}

func errNoEntry(name string) error {
	return api.Refuse(http.StatusNotFound, "no_entry", "further down, use order in the front matter of the page",
		"only the first %d entries of a folder can be arranged, and %.200q is none of them", maxEntries, name)
}

// arrange takes an entry out of its folder, and puts it back where place says.
func (t *Table) arrange(ctx context.Context, by authz.Principal, moved string, place func(others []string, from int) (int, error)) error {
	folder, name := split(moved)
	if !by.CanArrange(folder) {
		return by.Deny("arrange this folder")
	}
	t.writing.Lock()
	defer t.writing.Unlock()
	order, keys, err := t.read()
	if err != nil {
		return err
	}
	names := t.wiki.Entries(folder, order.Of(folder), maxEntries)
	from := slices.Index(names, name)
	if from < 0 || !t.sees(by, moved) {
		return errNoEntry(moved)
	}
	names = slices.Delete(names, from, from+1)
	to, err := place(names, from)
	if err != nil || to == from {
		return err
	}
	names = slices.Insert(names, to, name)
	names = names[:min(len(names), max(to+1, len(order.Of(folder))+1, minEntries))]
	return t.store(ctx, folder, names, keys[folder])
}

// store replaces the records of a folder, which have some keys, by one. The caller holds writing.
func (t *Table) store(ctx context.Context, folder string, names, keys []string) (err error) {
	entries := make([]entry, len(names))
	for i, name := range names {
		if entries[i], err = t.entryOf(ctx, folder, name); err != nil {
			return err
		}
	}
	key, others := rand.Text(), keys
	if len(others) > 0 {
		key, others = others[0], others[1:]
	}
	if err := t.records.Put(ctx, key, list{Folder: folder, Time: time.Now().UTC(), Entries: entries}); err != nil {
		return err
	}
	return t.forget(ctx, others)
}

func (t *Table) entryOf(ctx context.Context, folder, name string) (entry, error) {
	p := path.Join(folder, name)
	commit, exists, err := t.wiki.Revision(ctx, p)
	if err != nil || exists {
		return entry{Name: name, Commit: commit}, err
	}
	below, err := t.wiki.PagesBelow(authz.Principal{}, p, 1)
	if err != nil || len(below) == 0 {
		return entry{Name: name}, err
	}
	return entry{Name: name, Below: strings.TrimPrefix(below[0].Page, p), Commit: below[0].Commit}, nil
}

// forget deletes records.
func (t *Table) forget(ctx context.Context, keys []string) error {
	for _, key := range keys {
		if err := t.records.Delete(ctx, key); err != nil {
			return err
		}
	}
	return nil
}

// Reset lets front matter and names decide the order of a folder again.
func (t *Table) Reset(ctx context.Context, by authz.Principal, folder string) error {
	if !by.CanArrange(folder) {
		return by.Deny("arrange this folder")
	}
	t.writing.Lock()
	defer t.writing.Unlock()
	_, keys, err := t.read()
	if err != nil {
		return err
	}
	return t.forget(ctx, keys[folder])
}
