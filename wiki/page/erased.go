package page

import (
	"fmt"
	"math"

	"github.com/erwik/erwik/storage"
)

// AllCommits returns every commit of the page that has a name, or had it when it was deleted: also those under its
// earlier names, the deletions that its renames have left, and those that a ban has revoked. The name of a file
// begins with [FilesFolder].
//
// Errors: [ErrNoPage], and one that has the new name if the page was moved away.
func (s *Service) AllCommits(name Name) ([]storage.Hash, error) {
	all, movedTo, err := s.caches().lineage.All(pathOf(string(name)), s.withRevoked)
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

// withRevoked lists all commits of a path.
func (s *Service) withRevoked(path string) ([]storage.Revision, error) {
	store, knows := s.whole.(interface {
		Revisions(path string) ([]storage.Revision, error)
	})
	if !knows {
		return s.whole.History(path, 0, math.MaxInt)
	}
	return store.Revisions(path)
}

func (s *Service) isErased(h storage.Hash) bool { return s.erasures.Erased().Has(h) }
