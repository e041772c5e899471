package scoped

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
)

// FolderStore holds the folders that last while they are empty. It checks neither names nor rights.
type FolderStore interface {
	// Names returns all of them, sorted. The caller must not change them.
	Names() ([]string, error)
	// Version returns a number above 0 that differs once Names has changed.
	Version() (uint64, error)
	// Deleted returns when the folders whose names are wanted were last deleted.
	Deleted(isWanted func(name string) bool) (map[string]time.Time, error)
	Make(ctx context.Context, names ...string) error
	Move(ctx context.Context, names map[string]string) error
	Delete(ctx context.Context, names ...string) error
}

// SetFolders must be called before the first request, if at all.
func (r *Readers) SetFolders(store FolderStore) { r.folders = store }

// Folders are the folders that last while they are empty, as one principal may use them. The zero value has none.
type Folders struct {
	store   FolderStore
	readers *Readers
}

// Folders returns those of the principal.
func (r *Readers) Folders() Folders {
	if r == nil {
		return Folders{}
	}
	return Folders{r.folders, r}
}

// AreKept is false in a wiki that has no store for them.
func (f Folders) AreKept() bool { return f.store != nil }

func (f Folders) shows(name string) bool {
	if by := f.readers.by; by.Accounts && !by.CanRead(name) {
		return false
	}
	parsed, err := page.ParseName(name) // it may have come from any node
	return err == nil && string(parsed) == name
}

// Version returns a number that differs once any folder has changed.
func (f Folders) Version() (uint64, error) {
	if f.store == nil {
		return 0, nil
	}
	return f.store.Version()
}

// all includes those that the principal may not read.
func (f Folders) all() ([]string, error) {
	if f.store == nil {
		return nil, nil
	}
	return f.store.Names()
}

// withPrefix returns the part of sorted names that begins with a prefix.
func withPrefix(names []string, prefix string) []string {
	first, _ := slices.BinarySearch(names, prefix)
	end, _ := slices.BinarySearch(names, prefix+"\xff") // no name has this byte
	return names[first:end]
}

// inside returns how the names in a folder begin. The empty folder is the top of the wiki.
func inside(folder string) string { return strings.TrimPrefix(folder+"/", "/") }

// Within returns the folders at and below a name, sorted.
func (f Folders) Within(folder string) (found []string, err error) {
	names, err := f.all()
	if _, isKept := slices.BinarySearch(names, folder); isKept {
		found = append(found, folder)
	}
	found = append(found, withPrefix(names, inside(folder))...)
	return slices.DeleteFunc(found, func(name string) bool { return !f.shows(name) }), err
}

// Has reports whether there is a folder at or below a name.
func (f Folders) Has(folder string) (bool, error) {
	names, err := f.all()
	_, isKept := slices.BinarySearch(names, folder)
	return isKept && f.shows(folder) || slices.ContainsFunc(withPrefix(names, inside(folder)), f.shows), err
}

// Children returns the last parts of the names directly in a folder for which Has is true, sorted.
func (f Folders) Children(folder string) (children []string, err error) {
	names, err := f.all()
	prefix := inside(folder)
	for rest := withPrefix(names, prefix); len(rest) > 0; {
		child, _, isDeeper := strings.Cut(rest[0][len(prefix):], "/")
		skipped := 1
		if f.shows(rest[0]) {
			children = append(children, child)
			if isDeeper {
				skipped = len(withPrefix(rest, prefix+child+"/"))
			}
		}
		rest = rest[skipped:]
	}
	slices.Sort(children)
	return slices.Compact(children), err
}

// Deleted returns when the folders at and below a name were last deleted.
func (f Folders) Deleted(folder string) (map[string]time.Time, error) {
	if f.store == nil {
		return nil, nil
	}
	return f.store.Deleted(func(name string) bool { return authz.Contains(folder, name) && f.shows(name) })
}

func (f Folders) checkWrite(names ...string) error {
	for _, name := range names {
		if !f.readers.MayWrite(name) {
			return f.readers.by.CheckWrite(name)
		}
	}
	return nil
}

// Make makes the folders that are not there yet.
func (f Folders) Make(ctx context.Context, names ...string) error {
	if f.store == nil || len(names) == 0 {
		return nil
	}
	for _, name := range names {
		if _, err := page.ParseName(name); err != nil {
			return err
		}
	}
	if err := f.checkWrite(names...); err != nil {
		return err
	}
	plan, err := f.readers.Plan()
	if err != nil {
		return err
	}
	if err := plan.CheckCapitals(names...); err != nil {
		return err
	}
	return f.store.Make(ctx, names...)
}

// Move gives folders new names, by their old ones. The caller has compared the readers.
func (f Folders) Move(ctx context.Context, names map[string]string) error {
	if f.store == nil || len(names) == 0 {
		return nil
	}
	for from, to := range names {
		if err := f.checkWrite(from, to); err != nil {
			return err
		}
	}
	return f.store.Move(ctx, names)
}

// Delete deletes folders, but none below them.
func (f Folders) Delete(ctx context.Context, names ...string) error {
	if f.store == nil || len(names) == 0 {
		return nil
	}
	if err := f.checkWrite(names...); err != nil {
		return err
	}
	return f.store.Delete(ctx, names...)
}

// EndEmptied deletes the folders that hold no page or file, now that those at some git paths are gone: all at and below the
// name of such a page, and those above it that have no other folder either.
func (f Folders) EndEmptied(ctx context.Context, paths []string) error {
	for _, path := range paths {
		name, isListed := page.ShownPath(path)
		for folder := range authz.Folders(shown(name)) {
			within, err := f.Within(folder)
			if err != nil {
				return err
			}
			if !isListed || folder == "" || len(within) == 0 {
				continue
			}
			isOccupied, err := f.readers.IsOccupied(folder)
			if err != nil {
				return err
			}
			if isOccupied || folder != name && !slices.Equal(within, []string{folder}) {
				break
			}
			if err := f.Delete(ctx, within...); err != nil {
				return err
			}
		}
	}
	return nil
}
