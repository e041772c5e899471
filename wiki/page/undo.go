package page

import (
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// maxBetween is how many edits Between returns.
const maxBetween = 1000

// Between returns the edits that a difference spans, the latest first, at most maxBetween.
// They are the ancestors of its newer text that its older one lacks.
func (s *Service) Between(d *Difference) ([]*storage.Commit, error) {
	if d.From == nil {
		return s.acrossNames(d)
	}
	if len(d.heads) > 0 {
		if newer, err := s.store.Commit(d.heads[0]); err == nil && newer.Path != d.From.Path {
			return s.acrossNames(d)
		}
	}
	between, err := ancestry.Between(s.byName.store, d.heads, []storage.Hash{d.From.Hash}, maxBetween)
	if err != nil || s.byName == s {
		return between, err
	}
	var shown []*storage.Commit
	for _, c := range between {
		_, err := s.store.Commit(c.Hash)
		if errors.Is(err, errLeftBehind) {
			continue
		}
		if err != nil {
			return nil, err
		}
		shown = append(shown, c)
	}
	return shown, nil
}

// acrossNames is Between for revisions under different names, whose generations cannot be compared. Without an older
// text, it ends at the page's beginning, and so leaves out an earlier page of the same name.
func (s *Service) acrossNames(d *Difference) (edits []*storage.Commit, err error) {
	seen := map[storage.Hash]bool{}
	if d.From != nil {
		seen[d.From.Hash] = true
	}
	for queue := slices.Clone(d.heads); len(queue) > 0 && len(edits) < maxBetween; queue = queue[1:] {
		c, err := s.store.Commit(queue[0])
		if errors.Is(err, storage.ErrNotFound) || seen[queue[0]] { // its name may be hidden
			continue
		}
		if err != nil {
			return nil, err
		}
		seen[c.Hash] = true
		if d.From != nil && c.Path == d.From.Path && c.Generation < d.From.Generation {
			continue
		}
		before, err := s.caches().lineage.Predecessors(c)
		if err != nil {
			return nil, err
		}
		edits, queue = append(edits, c), append(queue, before...)
	}
	return edits, nil
}

// Undo takes back what one revision changed, and keeps later edits. It ignores e.Text and
// e.Base. The undo of a first version deletes the page, or brings back the text of the program.
//
// Errors: those of [Service.Save], and [ErrInConflict] if the page was in conflict before.
func (s *Service) Undo(ctx context.Context, e Edit, rev storage.Hash) (Saved, error) {
	c, _, err := s.Revision(e.Name, rev)
	if err != nil {
		return Saved{}, err
	}
	if slices.ContainsFunc(c.Parents, s.isLeftBehind) {
		return Saved{}, &EditError{Field: "rev", Why: movedOutOfSight}
	}
	before, err := s.viewOf(ctx, sortedSet(slices.Clone(c.Parents)))
	if err != nil {
		return Saved{}, err
	}
	if err := s.erasures.Check(c.Parents...); err != nil {
		return Saved{}, err
	}
	if before.Conflict {
		return Saved{}, ErrInConflict
	}
	if len(c.Parents) == 0 {
		before.Text, before.Live = s.starter(e.Name)
	}
	e.Text, e.Delete, e.Base = before.Text, !before.Live, []storage.Hash{rev}
	if e.Summary == "" {
		e.Summary = editkind.UndoSummary(c)
	}
	e.Kind = editkind.Revert
	return s.Save(ctx, e)
}
