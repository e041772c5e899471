package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// Restore saves the text that a deleted page had last. If it was in conflict, all its
// versions are back, and so is the conflict. e.Text and e.Base are ignored. A page that was
// renamed and then deleted comes back under its last name.
//
// The name of a file begins with [FilesFolder]. Only the version that readers got comes back, and a name that the file
// has left is refused.
//
// Errors: those of [Service.Save], and [ErrPageExists] if the page is not deleted, or has moved out of sight.
func (s *Service) Restore(ctx context.Context, e Edit) (Saved, error) {
	if file, isFile := fileOf(e.Name); isFile {
		return s.restoreFile(ctx, file, e)
	}
	if err := e.check(); err != nil {
		return Saved{}, err
	}
	if e.Summary == "" {
		e.Summary = editkind.RestoreSummary
	}
	p, err := s.Page(ctx, e.Name)
	if err != nil {
		return Saved{}, err
	}
	if p.Live {
		return Saved{}, fmt.Errorf("restore %q: %w", e.Name, ErrPageExists)
	}
	place, err := s.placeAfter(p.Heads)
	if err != nil {
		return Saved{}, err
	}
	if place.outOfSight() {
		return Saved{}, &outOfSightError{e.Name}
	}
	if len(place.Names) > 0 {
		return Saved{}, fmt.Errorf("restore %q: it was renamed to %q: %w", e.Name, place.target(e.Name), ErrPageExists)
	}
	if to := place.target(e.Name); to != "" && to != e.Name {
		e.Name = to
		return s.Restore(ctx, e)
	}
	last, err := s.lastLive(ctx, p)
	if err != nil {
		return Saved{}, err
	}
	if last == nil {
		return Saved{}, fmt.Errorf("restore %q: %w", e.Name, ErrNoPage)
	}
	return s.restore(ctx, &e, p.View, last)
}

// lastLive returns a deleted page as readers saw it last, or nil.
func (s *Service) lastLive(ctx context.Context, p *Page) (*View, error) {
	for v := p.View; v.Latest != nil; {
		before, err := s.caches().lineage.Predecessors(v.Latest) // its parents may include an edit of a page that had the name earlier
		if err == nil {
			v, err = s.viewOf(ctx, sortedSet(before))
		}
		if err != nil {
			return nil, fmt.Errorf("read last text of %q: %w", p.Name, err)
		}
		if v.Live {
			return v, nil
		}
	}
	return nil, nil
}

func (s *Service) restore(ctx context.Context, e *Edit, gone, last *View) (Saved, error) {
	versions := []Version{{Text: last.Text}}
	if last.Conflict {
		versions = slices.DeleteFunc(slices.Clone(last.Versions), func(v Version) bool { return v.Deleted || v.Commit.Erased })
	}
	if len(versions) == 0 || last.Clean() && last.Latest.Erased {
		return Saved{}, fmt.Errorf("restore %q: %w", e.Name, cmp.Or(s.erasures.Check(last.Heads...), ErrBusy))
	}
	drafts := make([]storage.Draft, len(versions))
	for i, v := range versions {
		drafts[i] = s.draftOf(e, v.Text, gone, false).draft
		editkind.Mark(&drafts[i], editkind.Revert)
		drafts[i].CheckHeads = i == 0 // the first draft moves them
		if v.Commit != nil {
			drafts[i].Author.Name = v.Commit.Author.Name
		}
	}
	commits, err := s.store.Save(ctx, drafts...)
	if errors.Is(err, storage.ErrHeadsMoved) {
		err = ErrBusy
	}
	if err != nil {
		return Saved{}, fmt.Errorf("restore %q: %w", e.Name, err)
	}
	saved := Saved{Name: e.Name, Commit: commits[0], Created: true}
	for _, c := range commits {
		saved.Heads = append(saved.Heads, c.Hash)
	}
	slices.SortFunc(saved.Heads, storage.Hash.Compare)
	return saved, nil
}

// IsDeleted reports whether a page was deleted under a name, and neither renamed nor erased. A save there continues it.
func (s *Service) IsDeleted(name Name) (bool, error) {
	heads, err := s.store.Heads(name.Path())
	if err != nil || len(heads) == 0 || hasText(heads) || s.areErased(heads) {
		return false, err
	}
	renamed, err := s.WasRenamed(hashes(heads))
	return !renamed, err
}

// Revert saves the text of an old revision as a new edit on e.Base, or on the current
// heads with [OnTop]. It ignores e.Text. The edit goes to the page of that revision, under its present
// name, and never to another page that has taken e.Name. For a file, e.Name is its present name below [FilesFolder].
func (s *Service) Revert(ctx context.Context, e Edit, to storage.Hash) (Saved, error) {
	if file, isFile := fileOf(e.Name); isFile {
		return s.revertFile(ctx, file, e, to)
	}
	c, text, err := s.Revision(e.Name, to)
	if err != nil {
		return Saved{}, err
	}
	if c.Kind == storage.KindDelete {
		return Saved{}, &EditError{Field: "rev", Why: "that revision deleted the page; delete the page instead"}
	}
	place, err := s.follow(c)
	if err != nil {
		return Saved{}, err
	}
	switch name := place.target(e.Name); {
	case slices.Contains(place.Names, e.Name):
	case place.outOfSight():
		return Saved{}, &EditError{Field: "rev", Why: movedOutOfSight}
	case name == "":
		return Saved{}, &EditError{Field: "rev", Why: "its page has lost this name; copy its text to a new page"}
	case name != e.Name:
		e.Name, e.Base, e.Mode = name, nil, OnTop
	}
	if err := s.mayFollow(&e, e.Name, c); err != nil {
		return Saved{}, err
	}
	e.Text = text
	if e.Summary == "" {
		e.Summary = editkind.RevertSummary(c)
	}
	e.Kind = editkind.Revert
	return s.Save(ctx, e)
}
