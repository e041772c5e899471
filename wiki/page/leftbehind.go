package page

import (
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage"
)

// minHistoryBatch is how many revisions are read at once while a list passes over hidden ones.
const minHistoryBatch = 256

// errLeftBehind is the error for a revision that a [presentNameFilter] hides. It reads like that for a missing commit.
var errLeftBehind = fmt.Errorf("%w", storage.ErrNotFound)

// presentNameFilter hides the old revisions of pages and files whose present name the caller may not read. The store
// that it wraps checks the name under which a revision was saved, so a reader needs the right to both names.
type presentNameFilter struct {
	Store
	caches  func() *caches
	visible func(name string) bool
}

func (f presentNameFilter) hides(c *storage.Commit) (bool, error) {
	return f.caches().lineage.IsLeftBehind(c, func(path string) bool {
		name, _ := ShownPath(path)
		return !f.visible(name)
	})
}

func (f presentNameFilter) Revision(h storage.Hash) (storage.Revision, error) {
	r, err := f.Store.Revision(h)
	if err != nil {
		return storage.Revision{}, err
	}
	hidden, err := f.hides(r.Commit)
	if err != nil {
		return storage.Revision{}, err
	}
	if hidden {
		return storage.Revision{}, fmt.Errorf("read commit %s: %w", h, errLeftBehind)
	}
	return r, nil
}

func (f presentNameFilter) Commit(h storage.Hash) (*storage.Commit, error) {
	r, err := f.Revision(h)
	return r.Commit, err
}

func (f presentNameFilter) Content(h storage.Hash) ([]byte, error) {
	if _, err := f.Revision(h); err != nil {
		return nil, err
	}
	return f.Store.Content(h)
}

func (f presentNameFilter) History(path string, before uint64, limit int) ([]storage.Revision, error) {
	return f.list(before, limit, func(before uint64, limit int) ([]storage.Revision, error) {
		return f.Store.History(path, before, limit)
	})
}

func (f presentNameFilter) Changes(q storage.ChangeQuery) ([]storage.Revision, error) {
	return f.list(q.Before, q.Limit, func(before uint64, limit int) ([]storage.Revision, error) {
		q.Before, q.Limit = before, limit
		return f.Store.Changes(q)
	})
}

// list calls read until it has limit visible revisions that arrived before a number, or there are no more.
func (f presentNameFilter) list(before uint64, limit int, read func(before uint64, limit int) ([]storage.Revision, error)) ([]storage.Revision, error) {
	var shown []storage.Revision
	for size := limit; ; size = max(limit, minHistoryBatch) {
		batch, err := read(before, size)
		if err != nil {
			return nil, err
		}
		for _, r := range batch {
			hidden, err := f.hides(r.Commit)
			if err != nil {
				return nil, err
			}
			if !hidden {
				shown = append(shown, r)
			}
			if len(shown) == limit {
				return shown, nil
			}
			before = r.Arrival
		}
		if len(batch) < size {
			return shown, nil
		}
	}
}

// isLeftBehind reports whether the commit h is hidden only because its page has moved out of the caller's sight. It
// explains a refusal and protects nothing, so other errors are left to whoever reads the commit.
func (s *Service) isLeftBehind(h storage.Hash) bool {
	if s.byName == s {
		return false
	}
	_, err := s.store.Revision(h)
	return errors.Is(err, errLeftBehind)
}
