package subtree

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// Store has the pages and files that the caller may read, also the deleted ones.
type Store interface {
	Commit(storage.Hash) (*storage.Commit, error)
	Heads(path string) ([]storage.Head, error)
	Paths(prefix, after string, limit int) ([]storage.PathHeads, error)
	Files(prefix, after string, limit int) ([]storage.PathHeads, error)
	Revision(h storage.Hash) (storage.Revision, error)
}

type lister func(prefix, after string, limit int) ([]storage.PathHeads, error)

// walk visits the page of the folder's name, the pages below, and then the files.
func (f Folder) walk(visit func(name string, p storage.PathHeads) error) error {
	heads, err := f.Store.Heads(f.Name.Path())
	if err != nil {
		return err
	}
	if err := visit(string(f.Name), storage.PathHeads{Path: f.Name.Path(), Heads: heads}); err != nil {
		return err
	}
	if err := f.walkList(f.Store.Paths, false, visit); err != nil {
		return err
	}
	return f.walkList(f.Store.Files, true, visit)
}

func (f Folder) walkList(list lister, wantsFiles bool, visit func(name string, p storage.PathHeads) error) error {
	for after := ""; ; {
		part, err := list(string(f.Name)+"/", after, page.MaxList)
		if err != nil || len(part) == 0 {
			return err
		}
		for _, p := range part {
			after = p.Path
			name, isListed := page.ShownPath(p.Path)
			if !isListed || strings.HasPrefix(name, page.FilesFolder) != wantsFiles {
				continue
			}
			if err := visit(name, p); err != nil {
				return err
			}
		}
	}
}

func isLive(heads []storage.Head) bool {
	return slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Kind != storage.KindDelete })
}

func differ(heads []storage.Head) bool {
	return slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Kind != heads[0].Kind || h.Sum != heads[0].Sum })
}

func hashes(heads []storage.Head) []storage.Hash {
	return api.Map(heads, func(h storage.Head) storage.Hash { return h.Hash })
}
