package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
)

// MaxList is the longest list that one call returns.
const MaxList = 1000

// maxScanned bounds the candidates that one call reads for a list. Then it returns a
// short list and a cursor.
const maxScanned = 2000

// maxVacated is how many names that pages or files have left one part of a list of deleted ones looks at.
const maxVacated = 5000

// Revision reads an old revision of a name, or one that its page had under an earlier name. For an erased
// text, the error is a *[storage.ErasedError].
func (s *Service) Revision(name Name, h storage.Hash) (*storage.Commit, []byte, error) {
	c, err := s.store.Commit(h)
	if errors.Is(err, storage.ErrNotFound) || err == nil && !isPageKind(c.Kind) {
		return nil, nil, fmt.Errorf("revision %s of %q: %w", h, name, ErrNoRevision)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("read revision %s of %q: %w", h, name, err)
	}
	if c.Path != name.Path() {
		place, err := s.follow(c)
		if err != nil || !slices.Contains(place.Via, name) {
			return nil, nil, cmp.Or(err, fmt.Errorf("revision %s of %q: %w", h, name, ErrNoRevision))
		}
	}
	if r, err := s.store.Revision(h); err != nil || r.Revoked {
		return nil, nil, fmt.Errorf("revision %s of %q: %w", h, name, errors.Join(ErrNoRevision, err))
	}
	if c.Kind == storage.KindDelete {
		return c, nil, nil
	}
	text, err := s.store.Content(h)
	if err != nil {
		return nil, nil, fmt.Errorf("read text of %s: %w", h, err)
	}
	return c, text, nil
}

// History lists the revisions of a page, the newest arrival first, before an
// arrival number (0: from the newest).
func (s *Service) History(name Name, before uint64, limit int) ([]storage.Revision, error) {
	revisions, err := s.store.History(name.Path(), before, bound(limit))
	if err != nil {
		return nil, fmt.Errorf("read history of %q: %w", name, err)
	}
	return revisions, nil
}

// Recent lists the newest revisions of all pages and files.
func (s *Service) Recent(before uint64, limit int) ([]storage.Revision, error) {
	return s.RecentOf(storage.ChangeQuery{Before: before, Limit: limit})
}

// RecentOf lists the newest revisions that q selects.
func (s *Service) RecentOf(q storage.ChangeQuery) ([]storage.Revision, error) {
	q.Limit = bound(q.Limit)
	return s.store.Changes(q)
}

// IsListedRename reports whether the commit h gives a page or file a new name, and [Service.Recent] lists it as that.
func (s *Service) IsListedRename(h storage.Hash) (bool, error) {
	r, err := s.store.Revision(h)
	if errors.Is(err, storage.ErrNotFound) {
		return false, nil
	}
	return err == nil && r.From != nil && !r.Erased && !r.Revoked, err
}

// bound limits the length of a list. It allows one entry more than MaxList, so that a
// caller can check whether the list continues.
func bound(limit int) int { return max(1, min(limit, MaxList+1)) }

// Difference holds two revisions of a page, to compare them.
type Difference struct {
	Name Name
	From *storage.Commit // nil: compare with an empty text
	To   *storage.Commit // nil: the current text, if it is a merge of heads
	// Before and After are the texts of From and To.
	Before, After []byte
	heads         []storage.Hash // of After
}

// Diff compares two revisions. If to is zero, it is the current text. If from is zero,
// it is the first parent of to, or the latest of the merged heads. It steps over erased parents, and takes an
// empty text for a parent whose page has moved out of the caller's sight.
func (s *Service) Diff(ctx context.Context, name Name, from, to storage.Hash) (*Difference, error) {
	d := &Difference{Name: name}
	var err error
	if to.IsZero() {
		p, err := s.Page(ctx, name)
		if err != nil {
			return nil, err
		}
		if p.Latest == nil {
			return nil, fmt.Errorf("compare revisions of %q: %w", name, ErrNoPage)
		}
		d.To, d.heads = p.TextCommit(), p.Heads
		if p.Live {
			d.After = p.Text
		}
		if d.To == nil && from.IsZero() {
			from = p.Latest.Hash
		}
	} else if d.To, d.After, err = s.Revision(name, to); err != nil {
		return nil, err
	} else {
		d.heads = []storage.Hash{to}
	}
	if from.IsZero() && d.To != nil && len(d.To.Parents) > 0 && !s.isLeftBehind(d.To.Parents[0]) {
		if from, err = s.lastReadable(d.To.Parents[0]); err != nil {
			return nil, err
		}
	}
	if !from.IsZero() {
		if d.From, d.Before, err = s.Revision(name, from); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// Hunks returns the first lines of the difference, at most limit, and how many are left.
func (d *Difference) Hunks(ctx context.Context, limit int) (hunks []merge.Hunk, left int, err error) {
	return merge.Diff(ctx, string(d.Before), string(d.After), limit)
}

// Unified returns the difference as a unified diff. It is empty for equal texts.
func (d *Difference) Unified(ctx context.Context) (string, error) {
	return merge.Unified(ctx, "a/"+d.Name.Path(), "b/"+d.Name.Path(), string(d.Before), string(d.After))
}

// Listed is a wiki page in a list.
type Listed struct {
	Name  Name
	Heads []storage.Head
}

// Pages lists live pages whose names begin with prefix, ordered by path, after a
// cursor. The empty cursor is the start; an empty next is the end. Unlike NewestPages,
// it lists every page that exists during the whole listing, even if pages change.
func (s *Service) Pages(prefix, after string, limit int) (pages []Listed, next string, err error) {
	read := func(after string, limit int) ([]storage.PathHeads, error) { return s.store.Paths(prefix, after, limit) }
	return collect(after, limit, read, func(p storage.PathHeads) (Listed, bool, error) {
		name, ok := NameOfPath(p.Path)
		return Listed{name, p.Heads}, ok && strings.HasPrefix(string(name), prefix) && hasText(p.Heads), nil
	})
}

// collect lists the wanted ones of the paths that read returns, after a cursor. It reads
// about maxScanned paths.
func collect[T any](after string, limit int, read func(after string, limit int) ([]storage.PathHeads, error), entry func(storage.PathHeads) (e T, wanted bool, err error)) (all []T, next string, err error) {
	limit = bound(limit)
	for looked := 0; looked < maxScanned; {
		batch, err := read(after, limit+1)
		if err != nil {
			return nil, "", fmt.Errorf("list paths: %w", err)
		}
		for _, p := range batch {
			e, wanted, err := entry(p)
			if err != nil {
				return nil, "", err
			}
			if wanted && len(all) == limit {
				return all, after, nil
			}
			if after = p.Path; wanted {
				all = append(all, e)
			}
		}
		if len(batch) <= limit {
			return all, "", nil
		}
		looked += len(batch)
	}
	return all, after, nil
}

// NewestPages lists live pages whose names begin with prefix, the last changed first.
// It starts before an arrival number, or at the newest for 0. The list is complete when
// next is 0; a short list may still continue.
func (s *Service) NewestPages(prefix string, before uint64, limit int) (pages []Listed, next uint64, err error) {
	paths, next, err := s.newestPaths(prefix, before, bound(limit), func(p storage.PathHeads) bool {
		if !hasText(p.Heads) {
			return false
		}
		name, ok := NameOfPath(p.Path)
		return ok && strings.HasPrefix(string(name), prefix)
	})
	for _, p := range paths {
		name, _ := NameOfPath(p.Path)
		pages = append(pages, Listed{name, p.Heads})
	}
	return pages, next, err
}

// NewestDeleted lists deleted pages, as NewestPages does. It leaves out old names of
// renamed pages, and erased ones.
func (s *Service) NewestDeleted(before uint64, limit int) (pages []Listed, next uint64, err error) {
	isGone := func(p storage.PathHeads) bool {
		if hasText(p.Heads) || s.areErased(p.Heads) {
			return false
		}
		_, isPage := NameOfPath(p.Path)
		return isPage
	}
	return collectDeleted(s, "", before, limit, isGone, func(p storage.PathHeads) (Listed, bool, error) {
		name, _ := NameOfPath(p.Path)
		isRenamed, err := s.WasRenamed(hashes(p.Heads))
		return Listed{name, p.Heads}, !isRenamed, err
	})
}

// collectDeleted lists the paths that are gone and that entry calls deleted, the newest first. It passes over at most
// maxVacated other ones, such as the old names that the rename of a folder leaves.
func collectDeleted[T any](
	s *Service, prefix string, before uint64, limit int,
	isGone func(storage.PathHeads) bool, entry func(storage.PathHeads) (e T, isDeleted bool, err error),
) (all []T, next uint64, err error) {
	gone, next, err := s.newestPaths(prefix, before, maxVacated, isGone)
	if err != nil {
		return nil, 0, err
	}
	for i, p := range gone {
		e, isDeleted, err := entry(p)
		if err != nil {
			return nil, 0, err
		}
		if !isDeleted {
			continue
		}
		if len(all) == bound(limit) {
			return all, gone[i-1].NewestArrival(), nil
		}
		all = append(all, e)
	}
	return all, next, nil
}

// newestPaths lists at most limit wanted paths, in the order of NewestPages.
func (s *Service) newestPaths(prefix string, before uint64, limit int, wanted func(storage.PathHeads) bool) (paths []storage.PathHeads, next uint64, err error) {
	paths, err = s.store.NewestPaths(storage.PathQuery{Prefix: prefix, Before: before, Limit: limit + 1, IsWanted: wanted})
	if err != nil {
		return nil, 0, fmt.Errorf("list pages: %w", err)
	}
	if len(paths) <= limit {
		return paths, 0, nil
	}
	return paths[:limit], paths[limit-1].NewestArrival(), nil
}

// NewestConflicts is Conflicts, with the old name of each [Split], in the order of NewestPages. Each call looks at as
// many pages with several heads as Conflicts does; it sorts all of them.
func (s *Service) NewestConflicts(ctx context.Context, before uint64, limit int) (pages []*Page, next uint64, err error) {
	var forked []storage.PathHeads
	for after := ""; ; {
		batch, err := s.store.Diverged(after, maxScanned)
		if err != nil {
			return nil, 0, fmt.Errorf("list conflicts: %w", err)
		}
		for _, p := range batch {
			after = p.Path
			if before == 0 || p.NewestArrival() < before {
				forked = append(forked, p)
			}
		}
		if len(batch) < maxScanned {
			break
		}
	}
	slices.SortFunc(forked, func(a, b storage.PathHeads) int { return cmp.Compare(b.NewestArrival(), a.NewestArrival()) })
	limit = bound(limit)
	for looked, p := range forked {
		if looked == maxScanned {
			return pages, forked[looked-1].NewestArrival(), nil
		}
		page, err := s.conflictOrSplitAt(ctx, p)
		if err != nil {
			return nil, 0, err
		}
		if page == nil {
			continue
		}
		if len(pages) == limit {
			return pages, next, nil
		}
		pages, next = append(pages, page), p.NewestArrival()
	}
	return pages, 0, nil
}

func hasText(heads []storage.Head) bool {
	return slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Kind == storage.KindPage })
}

// Conflicts lists pages and files in conflict, ordered by path, with a cursor as in
// Pages.
func (s *Service) Conflicts(ctx context.Context, after string, limit int) (pages []*Page, next string, err error) {
	return collect(after, limit, s.store.Diverged, func(p storage.PathHeads) (*Page, bool, error) {
		page, err := s.conflictAt(ctx, p)
		return page, page != nil, err
	})
}

// fileConflict returns a file in conflict as the list shows it, or nil.
func (s *Service) fileConflict(name FileName, heads []storage.Head) (*Page, error) {
	f, err := s.FileAt(name, heads)
	if err != nil || !f.Conflict {
		return nil, err
	}
	v := &View{Heads: f.Heads, Conflict: true, Distinct: len(f.Versions), Latest: f.Shown.Commit}
	for _, other := range f.Versions {
		if other.Author.Time > v.Latest.Author.Time {
			v.Latest = other.Commit
		}
	}
	return &Page{Name: Name(name.Shown()), View: v, File: true}, nil
}

// conflictAt returns the page at p if it is in conflict, or nil.
func (s *Service) conflictAt(ctx context.Context, p storage.PathHeads) (*Page, error) {
	if name, ok := FileOfPath(p.Path); ok {
		return s.fileConflict(name, p.Heads)
	}
	name, ok := NameOfPath(p.Path)
	if !ok {
		return nil, nil
	}
	page, err := s.PageAt(ctx, name, p.Heads)
	if err != nil || !page.Conflict {
		return nil, err
	}
	return page, nil
}
