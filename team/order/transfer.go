package order

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// This file reads and writes the orders of whole folders, for exports and imports.

// List returns the arranged entries that exist and that a user sees, sorted by folder.
func (t *Table) List(ctx context.Context, by authz.Principal) ([]api.FolderOrder, error) {
	order, _, err := t.read()
	if err != nil {
		return nil, err
	}
	orders := []api.FolderOrder{}
	for _, folder := range slices.Sorted(maps.Keys(order.First)) {
		names, err := t.visible(ctx, by, folder, order.Of(folder))
		if err != nil {
			return nil, err
		}
		if len(names) > 0 {
			orders = append(orders, api.FolderOrder{Folder: folder, Names: names})
		}
	}
	return orders, nil
}

// visible returns those names that are entries of a folder in the tree of a user, each once.
func (t *Table) visible(ctx context.Context, by authz.Principal, folder string, names []string) (found []string, err error) {
	for _, name := range names {
		if !isPath(name) || strings.Contains(name, "/") || slices.Contains(found, name) {
			continue
		}
		p := path.Join(folder, name)
		_, exists, err := t.wiki.Revision(ctx, p)
		if err != nil {
			return nil, err
		}
		below, err := t.wiki.PagesBelow(by, p, 1)
		if err != nil {
			return nil, err
		}
		if exists && by.CanRead(p) || len(below) > 0 {
			found = append(found, name)
		}
	}
	return found, nil
}

// isPath reports whether a name stays as it is when it is joined with another.
func isPath(name string) bool { return name != "." && fs.ValidPath(name) }

// Arrange sets the first entries of folders. It ignores the names that the user's tree lacks.
func (t *Table) Arrange(ctx context.Context, by authz.Principal, r api.ArrangeRequest) (response api.ArrangeResponse, err error) {
	size := 0
	for _, o := range r.Folders {
		size += max(len(o.Names), 1)
	}
	if size > maxEntries {
		return response, api.BadRequest("folders", "name at most %d", maxEntries)
	}
	t.writing.Lock()
	defer t.writing.Unlock()
	order, keys, err := t.read()
	if err != nil {
		return response, err
	}
	for _, o := range r.Folders {
		if o.Folder != "" && !isPath(o.Folder) || !by.CanArrange(o.Folder) {
			response.Refused = append(response.Refused, o.Folder)
			continue
		}
		present, err := t.visible(ctx, by, o.Folder, order.Of(o.Folder))
		if err != nil {
			return response, err
		}
		wanted, err := t.visible(ctx, by, o.Folder, o.Names)
		switch {
		case err != nil, isWithin(wanted, present):
		case r.Overwrite || isWithin(order.Of(o.Folder), wanted):
			err = t.store(ctx, o.Folder, wanted, keys[o.Folder])
		default:
			response.Kept = append(response.Kept, o.Folder)
		}
		if err != nil {
			return response, err
		}
	}
	return response, nil
}

// isWithin reports whether a longer order has all names of a shorter one, in the same sequence.
func isWithin(short, long []string) bool {
	for _, name := range long {
		if len(short) > 0 && short[0] == name {
			short = short[1:]
		}
	}
	return len(short) == 0
}
