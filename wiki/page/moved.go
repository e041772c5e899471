package page

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
)

// maxMoves is how many moves of one page are followed.
const maxMoves = 16

// MovedTo returns the current names of a page that was moved from p, even if it was
// deleted there. There are several if nodes moved it at the same time.
func (s *Service) MovedTo(ctx context.Context, p *Page) ([]Name, error) {
	var last []Name
	seen := map[Name]bool{p.Name: true}
	for queue := []*Page{p}; len(queue) > 0 && len(seen) <= maxMoves; queue = queue[1:] {
		at, moved := queue[0], false
		for _, h := range at.Heads {
			if at.Live {
				break
			}
			name, err := s.MovedBy(h)
			if err != nil {
				return nil, err
			}
			moved = moved || name != ""
			if name == "" || seen[name] {
				continue
			}
			seen[name] = true
			next, err := s.Page(ctx, name)
			if err != nil {
				return nil, err
			}
			queue = append(queue, next)
		}
		if !moved && at != p {
			last = append(last, at.Name)
		}
	}
	slices.Sort(last)
	return last, nil
}

// Leads reports whether the address of a page or file shows one: it exists, or was renamed.
func (s *Service) Leads(name string) bool { return s.Exists(name) || len(s.renamed(Name(name))) > 0 }

// RenamedTo returns the name under which readers find a page that was renamed, or "".
func (s *Service) RenamedTo(old Name) Name {
	if to := s.renamed(old); len(to) == 1 && !s.IsLive(old) {
		return to[0]
	}
	return ""
}

// renamed returns the pages to which an old name leads.
func (s *Service) renamed(old Name) []Name {
	heads, err := s.store.Heads(old.Path())
	if err != nil || !slices.ContainsFunc(heads, func(h storage.Head) bool {
		to, err := s.MovedBy(h.Hash)
		return err == nil && to != ""
	}) {
		return nil
	}
	p, err := s.Page(context.Background(), old)
	if err != nil {
		return nil
	}
	to, err := s.MovedTo(context.Background(), p)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(to, func(name Name) bool { return !s.IsLive(name) })
}

// MovedBy returns where a page went that the commit h deleted, or "". A deletion that only settles a
// conflict with a move leads to the same place.
func (s *Service) MovedBy(h storage.Hash) (Name, error) {
	queue := []storage.Hash{h}
	for i := 0; i < min(len(queue), MaxShown); i++ {
		gone, err := s.store.Commit(queue[i])
		if err != nil {
			return "", fmt.Errorf("read commit %s: %w", queue[i], err)
		}
		arrival, err := s.arrivalOf(gone)
		if err != nil {
			return "", err
		}
		if arrival != nil {
			name, _ := NameOfPath(arrival.Path)
			return name, nil
		}
		if gone.Kind == storage.KindDelete && len(gone.Parents) > 1 {
			queue = append(queue, gone.Parents...)
		}
	}
	return "", nil
}

// arrivalOf returns the commit under the new name if gone is the deletion of a move, or nil. A move
// saves the page under its new name just before it deletes the old one, so the two commits follow
// each other in their log.
func (s *Service) arrivalOf(gone *storage.Commit) (*storage.Commit, error) {
	if gone.Kind != storage.KindDelete || gone.Previous.IsZero() {
		return nil, nil
	}
	c, err := s.store.Commit(gone.Previous)
	if errors.Is(err, storage.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read commit %s: %w", gone.Previous, err)
	}
	if c.From == nil || c.From.Path != gone.Path || !slices.Contains(gone.Parents, c.From.Commit) {
		return nil, nil
	}
	return c, nil
}

// followMove directs an edit of a moved page to the new name, and reports whether it did. An
// edit that was begun after the move keeps its name, and creates a page there.
func (s *Service) followMove(ctx context.Context, e *Edit, gone *View) (bool, error) {
	if gone.Live || e.Delete || e.OnTop || len(e.Base) == 0 || sameSet(gone.Heads, e.Base) {
		return false, nil
	}
	to, err := s.MovedTo(ctx, &Page{Name: e.Name, View: gone})
	if err != nil || len(to) != 1 {
		return false, err
	}
	if missing, err := s.missingBase(e.Base, e.Name.Path()); err == nil && len(missing) == 0 {
		if moved, err := s.followLineage(e, gone.Heads); err != nil || moved { // the last page of this name may be another one
			return moved, err
		}
	}
	e.oldPath, e.Name = e.Name.Path(), to[0]
	return true, nil
}

// findOldName looks whether e was begun on a revision that its page had under an old
// name.
func (s *Service) findOldName(ctx context.Context, e *Edit) error {
	c, err := s.store.Commit(e.Base[0])
	if errors.Is(err, storage.ErrNotFound) || err == nil && c.Path == e.Name.Path() {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read base %s: %w", e.Base[0], err)
	}
	old, ok := NameOfPath(c.Path)
	if !ok {
		return nil
	}
	p, err := s.Page(ctx, old)
	if err != nil || p.Live {
		return err
	}
	to, err := s.MovedTo(ctx, p)
	if slices.Contains(to, e.Name) {
		e.oldPath = c.Path
	}
	return err
}

// Restore saves the text that a deleted page had last. If it was in conflict, all its
// versions are back, and so is the conflict. e.Text and e.Base are ignored.
//
// Errors: those of [Service.Save], and [ErrPageExists] if the page is not deleted.
func (s *Service) Restore(ctx context.Context, e Edit) (Saved, error) {
	if err := e.check(); err != nil {
		return Saved{}, err
	}
	if e.Summary == "" {
		e.Summary = "restored"
	}
	p, err := s.Page(ctx, e.Name)
	if err != nil {
		return Saved{}, err
	}
	if p.Live {
		return Saved{}, fmt.Errorf("restore %q: %w", e.Name, ErrPageExists)
	}
	for v := p.View; v.Latest != nil; {
		if v, err = s.viewOf(ctx, sortedSet(v.Latest.Parents)); err != nil {
			return Saved{}, fmt.Errorf("read last text of %q: %w", e.Name, err)
		}
		if v.Live {
			return s.restore(ctx, &e, p.View, v)
		}
	}
	return Saved{}, fmt.Errorf("restore %q: %w", e.Name, ErrNoPage)
}

func (s *Service) restore(ctx context.Context, e *Edit, gone, last *View) (Saved, error) {
	versions := []Version{{Text: last.Text}}
	if last.Conflict {
		versions = slices.DeleteFunc(slices.Clone(last.Versions), func(v Version) bool { return v.Deleted })
	}
	drafts := make([]storage.Draft, len(versions))
	for i, v := range versions {
		drafts[i] = s.draftOf(e, v.Text, gone, false).draft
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
