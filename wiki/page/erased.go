package page

import (
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/erased"
)

// AllCommits returns every commit of the page that has a name, or had it when it was deleted: also those under its
// earlier names, the deletions that its renames have left, and those that a ban has revoked. The name of a file
// begins with [FilesFolder].
//
// Errors: [ErrNoPage], and one that has the new name if the page was moved away.
func (s *Service) AllCommits(name Name) ([]storage.Hash, error) {
	all, movedTo, err := s.caches().lineage.All(PathOf(string(name)), s.whole.Revisions)
	switch {
	case err != nil:
		return nil, fmt.Errorf("list commits of %q: %w", name, err)
	case movedTo != "":
		to, _ := ShownPath(movedTo)
		return nil, &EditError{Field: "path", Why: fmt.Sprintf("%q was moved to %q", name, to)}
	case len(all) == 0:
		return nil, fmt.Errorf("list commits of %q: %w", name, ErrNoPage)
	}
	return all, nil
}

func (s *Service) isErased(h storage.Hash) bool { return s.erasures.Now().Has(h) }

// Erasures returns what is erased in the whole store.
func (s *Service) Erasures() *erased.Tracker { return s.erasures }

// areErased reports whether all of some heads are erased. Their name then belongs in no list.
func (s *Service) areErased(heads []storage.Head) bool {
	return !slices.ContainsFunc(heads, func(h storage.Head) bool { return !s.isErased(h.Hash) })
}

// hasErasedBase reports whether an edit was begun on a text that is erased by now. A head does not count: its
// editor has seen the mark.
func (s *Service) hasErasedBase(e *Edit, heads []storage.Hash) bool {
	return slices.ContainsFunc(e.Base, func(h storage.Hash) bool {
		return !slices.Contains(heads, h) && s.erasures.Check(h) != nil
	})
}

// lastReadable goes back from a commit to the first of its page that is not erased. It returns zero if there is none.
func (s *Service) lastReadable(h storage.Hash) (storage.Hash, error) {
	for s.isErased(h) {
		c, err := s.whole.Commit(h)
		if err != nil {
			return storage.Hash{}, err
		}
		before, err := s.caches().lineage.Predecessors(c)
		if err != nil || len(before) == 0 {
			return storage.Hash{}, err
		}
		h = before[0]
		if _, err := s.store.Commit(h); errors.Is(err, storage.ErrNotFound) { // its name may be hidden
			return storage.Hash{}, nil
		}
	}
	return h, nil
}
