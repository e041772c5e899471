package server

import (
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
)

// docs/reference/limits.md lists these limits.
const (
	maxAuthors         = 20
	maxAuthorRevisions = 200
)

// WriterOf returns the ID of the user who has written what a commit adds to a page. It is empty without a login,
// and for commits that only move or repeat text: imports, renames, duplicates, reverts and undos.
func (*Server) WriterOf(c *storage.Commit) string {
	if editkind.IsDuplicate(c) {
		return ""
	}
	return authorOf(c)
}

// authorOf is WriterOf, except that whoever duplicates a page is the author of the copy.
func authorOf(c *storage.Commit) string {
	if c.Kind != storage.KindPage || editkind.Of(c) != editkind.Edit {
		return ""
	}
	return scoped.UserOf(c)
}

// AuthorsOf returns the IDs of the users who have last written in a page, under any of its names. It checks no rights.
func (s *Server) AuthorsOf(name page.Name) (users []string, err error) {
	revisions, err := s.Pages.Lineage(name, 0, maxAuthorRevisions)
	for _, r := range revisions {
		writers := []string{authorOf(r.Commit)}
		for _, w := range coedit.MarkOf(r.Commit).CoAuthors {
			writers = append(writers, w.User)
		}
		for _, user := range writers {
			if user != "" && !r.Revoked && len(users) < maxAuthors && !slices.Contains(users, user) {
				users = append(users, user)
			}
		}
	}
	return users, err
}
