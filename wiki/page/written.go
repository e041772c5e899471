package page

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/automerge"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// maxUpkeep is how many renames and rewritten links [Service.LastWritten] looks past.
const maxUpkeep = 100

// LastWritten returns the commit that has last changed the words of a page, as opposed to its name or the targets of
// its links. If the caller may not read that commit, or if it is erased or too far back, the result is p.Latest, which
// must not be nil.
func (s *Service) LastWritten(p *Page) (*storage.Commit, error) {
	if !s.isUpkeep(p.Latest) {
		return p.Latest, nil
	}
	var written []*storage.Commit
	seen := map[storage.Hash]bool{}
	for queue := slices.Clone(p.Heads); len(queue) > 0; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		if len(seen) > maxUpkeep {
			return p.Latest, nil
		}
		seen[queue[0]] = true
		r, err := s.store.Revision(queue[0])
		if errors.Is(err, storage.ErrNotFound) || err == nil && (r.Revoked || r.Erased) {
			return p.Latest, nil
		}
		if err != nil {
			return nil, fmt.Errorf("find the last writer of %q: %w", p.Name, err)
		}
		if r.Kind != storage.KindPage {
			continue
		}
		if !s.isUpkeep(r.Commit) {
			written = append(written, r.Commit)
			continue
		}
		before, err := s.caches().lineage.Predecessors(r.Commit)
		if err != nil {
			return nil, fmt.Errorf("find the last writer of %q: %w", p.Name, err)
		}
		queue = append(queue, before...)
	}
	if len(written) == 0 {
		return p.Latest, nil
	}
	return slices.MaxFunc(written, compareAge), nil
}

// isUpkeep reports whether a commit has only renamed a page or rewritten its links, or automatically merges such a commit.
func (s *Service) isUpkeep(c *storage.Commit) bool {
	switch {
	case api.IsAutomaticMerge(c):
		return slices.ContainsFunc(automerge.Edits(s.store, c), func(edit *storage.Commit) bool {
			return edit != c && s.isUpkeep(edit)
		})
	case editkind.Of(c) == editkind.Move:
		return true
	case c.From != nil: // a push or a synced folder can rename a page and edit it in one commit
		return s.haveSameText(c.From.Commit, c.Hash)
	}
	return false
}

// haveSameText reports whether the caller can read two revisions, and finds no difference.
func (s *Service) haveSameText(a, b storage.Hash) bool {
	first, firstErr := s.store.Content(a)
	second, secondErr := s.store.Content(b)
	return firstErr == nil && secondErr == nil && bytes.Equal(first, second)
}

// compareAge orders the commits of a page as [View.Latest] does. Generations under different names cannot be compared,
// so clocks decide there.
func compareAge(a, b *storage.Commit) int {
	if a.Path != b.Path {
		return cmp.Compare(a.Author.Time, b.Author.Time)
	}
	return cmp.Or(cmp.Compare(a.Generation, b.Generation), a.Hash.Compare(b.Hash))
}

// MoveOf returns [api.Activity.Move] for a commit: the two names of its rename, without the segments in which both end,
// unless somebody has renamed just that page. It checks no rights.
func (s *Service) MoveOf(c *storage.Commit) string {
	arrival := c
	if c.Kind == storage.KindDelete {
		previous, err := s.whole.Commit(c.Previous)
		if err != nil || !lineage.IsRename(previous, c) {
			return ""
		}
		arrival = previous
	}
	if arrival.From == nil || !s.isUpkeep(arrival) {
		return ""
	}
	from, _ := ShownPath(arrival.From.Path)
	to, _ := ShownPath(arrival.Path)
	_, isNamed := editkind.MovedTo(arrival, from)
	isAlone := isNamed && editkind.Of(arrival) == editkind.Move // a push names each page of a folder
	from, to = strings.TrimPrefix(from, FilesFolder), strings.TrimPrefix(to, FilesFolder)
	for !isAlone && from != to && path.Base(from) == path.Base(to) {
		from, to = path.Dir(from), path.Dir(to)
	}
	return from + "\n" + to
}
