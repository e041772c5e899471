// Package scoped shows a store as one principal may use it. Pages and files that it may not read do not
// exist there, neither by name nor by hash, and lists are filtered before they are cut to length.
package scoped

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// Store implements [page.Store]. It does not embed the whole store, so a new method of that interface
// does not compile until it has a filter here.
type Store struct {
	whole page.Store
	by    authz.Principal
}

// New returns the part of a store that a principal may use.
func New(whole page.Store, by authz.Principal) *Store { return &Store{whole, by} }

func (s *Store) hides(path string) bool {
	if s.by.Can(authz.ReadAll) {
		return false
	}
	name, listed := page.ShownPath(path)
	return !listed || !s.by.CanRead(name)
}

// Save refuses all drafts if one is not allowed. It signs those of a user with the user's name,
// or records the user as their sender if they are imported.
func (s *Store) Save(ctx context.Context, drafts ...storage.Draft) ([]*storage.Commit, error) {
	drafts = slices.Clone(drafts)
	for i, d := range drafts {
		name, _ := page.ShownPath(d.Path)
		if err := s.by.CheckWrite(name); err != nil {
			return nil, err
		}
		if d.Import != "" {
			markSent(&drafts[i], s.by.Identity)
		} else if s.by.User != "" {
			drafts[i].Author.Name, drafts[i].Author.Email = s.by.Name, s.by.User+userDomain
		}
	}
	return s.whole.Save(ctx, drafts...)
}

// userDomain ends the author's address in the commits of logged-in users.
const userDomain = editkind.UserDomain

// UserOf returns the ID of the logged-in user who saved a commit, or "" if its author is only a claim.
// Imported and pushed commits can claim any address.
func UserOf(c *storage.Commit) string {
	if user, found := strings.CutSuffix(c.Author.Email, userDomain); found && c.Import == "" {
		return user
	}
	return ""
}

func (s *Store) Revision(h storage.Hash) (storage.Revision, error) {
	r, err := s.whole.Revision(h)
	if err != nil {
		return r, err
	}
	if s.hides(r.Path) {
		return storage.Revision{}, fmt.Errorf("read commit %s: %w", h, storage.ErrNotFound)
	}
	return s.redact(r), nil
}

// redact removes the names of hidden pages that a move has left in a visible revision.
func (s *Store) redact(r storage.Revision) storage.Revision {
	summary := editkind.Redacted(r.Commit, s.by.CanRead)
	if r.From != nil && s.hides(r.From.Path) {
		r.Commit = new(*r.Commit)
		r.From = nil
	}
	if summary != r.Message {
		r.Commit = new(*r.Commit)
		r.Message = summary
	}
	return r
}

func (s *Store) Commit(h storage.Hash) (*storage.Commit, error) {
	r, err := s.Revision(h)
	return r.Commit, err
}

func (s *Store) Content(h storage.Hash) ([]byte, error) {
	if _, err := s.Revision(h); err != nil {
		return nil, err
	}
	return s.whole.Content(h)
}

func (s *Store) Heads(path string) ([]storage.Head, error) {
	if s.hides(path) {
		return nil, nil
	}
	return s.whole.Heads(path)
}

func (s *Store) Imported(source, path string) (storage.Hash, bool, error) {
	if s.hides(path) {
		return storage.Hash{}, false, nil
	}
	return s.whole.Imported(source, path)
}

func (s *Store) MissingBytes(arrival uint64) (int64, error) { return s.whole.MissingBytes(arrival) }

func (s *Store) LastArrival() uint64 { return s.whole.LastArrival() }

func (s *Store) Watch(fn func([]storage.Committed)) (cancel func()) {
	return s.whole.Watch(func(all []storage.Committed) {
		fn(slices.DeleteFunc(slices.Clone(all), func(c storage.Committed) bool { return s.hides(c.Path) }))
	})
}
