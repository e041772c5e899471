package page

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// This file answers for those who know only an old name: it leads to the page that had it last.

// MovedTo returns the current names of a page that was moved from p, even if it was
// deleted there. There are several if nodes moved it at the same time.
func (s *Service) MovedTo(_ context.Context, p *Page) ([]Name, error) {
	if p.Live {
		return nil, nil
	}
	place, err := s.placeAfter(p.Heads)
	names := s.visibleSet(slices.Concat(place.shown(), place.Deleted))
	return slices.DeleteFunc(names, func(name Name) bool { return name == p.Name }), err
}

// placeAfter returns the place of the pages that deletions have moved away.
func (s *Service) placeAfter(deletions []storage.Hash) (Place, error) {
	var arrivals []*storage.Commit
	for _, h := range deletions {
		moves, err := s.renamesBy(h)
		if err != nil {
			return Place{}, err
		}
		for _, r := range moves {
			arrivals = append(arrivals, r.Arrival)
		}
	}
	if len(arrivals) == 0 {
		return Place{}, nil
	}
	return s.follow(arrivals...)
}

// renamesBy returns the move that a deletion belongs to, or those whose conflict it settles.
func (s *Service) renamesBy(h storage.Hash) ([]*lineage.Rename, error) {
	gone, err := s.byName.store.Commit(h)
	if err != nil {
		return nil, fmt.Errorf("read commit %s: %w", h, err)
	}
	return s.caches().lineage.RenamesBy(gone)
}

// Leads reports whether the address of a page or file shows one: it exists, or was renamed.
func (s *Service) Leads(name string) bool { return s.Exists(name) || len(s.renamed(Name(name))) > 0 }

// RenamedTo returns the name under which readers find a page or file that was renamed, or "".
func (s *Service) RenamedTo(old Name) Name {
	if to := s.renamed(old); len(to) == 1 {
		return to[0]
	}
	return ""
}

// RenamedFrom returns the present names of all pages that have ever left a name, whatever stands there now.
func (s *Service) RenamedFrom(old Name) ([]Name, error) {
	history, err := s.byName.store.History(old.Path(), 0, math.MaxInt)
	if err != nil {
		return nil, fmt.Errorf("read history of %q: %w", old, err)
	}
	var deletions []storage.Hash
	for _, r := range history {
		if r.Kind == storage.KindDelete {
			deletions = append(deletions, r.Hash)
		}
	}
	place, err := s.placeAfter(deletions)
	return place.Names, err
}

// renamed returns the pages to which an old name leads.
func (s *Service) renamed(old Name) []Name {
	if strings.HasPrefix(string(old), FilesFolder) {
		if file := s.renamedFile(string(old)); file != "" {
			return []Name{file}
		}
		return nil
	}
	heads, err := s.store.Heads(old.Path())
	if err != nil || len(heads) == 0 || hasText(heads) {
		return nil
	}
	place, err := s.placeAfter(hashes(heads))
	if err != nil {
		return nil
	}
	return place.shown()
}

// MovedBy returns where a page or file went that the commit h deleted, or "". A deletion that only settles a
// conflict with a move leads to the same place.
func (s *Service) MovedBy(h storage.Hash) (Name, error) {
	moves, err := s.renamesBy(h)
	for _, r := range moves {
		if name, _ := ShownPath(r.Arrival.Path); !s.filtered || s.Holds(Name(name)) {
			return Name(name), nil
		}
	}
	return "", err
}

// WasRenamed reports whether a rename has deleted the name that has these heads, even to one that the caller may not read.
func (s *Service) WasRenamed(heads []storage.Hash) (bool, error) {
	for _, h := range heads {
		moves, err := s.renamesBy(h)
		if err != nil || len(moves) > 0 {
			return len(moves) > 0, err
		}
	}
	return false, nil
}

// Split is a page that nodes have renamed differently at the same time.
type Split struct {
	From    Name   // the name that it had
	Names   []Name // under which the caller can read it now; in a list, at least two
	Deleted []Name // under which it can be restored
}

// Splits lists the pages that have several names, by the name from which they were renamed, as Conflicts does.
func (s *Service) Splits(after string, limit int) (splits []Split, next string, err error) {
	return collect(after, limit, s.store.Diverged, func(p storage.PathHeads) (Split, bool, error) {
		split, err := s.splitAt(p)
		return split, len(split.Names) > 1, err
	})
}

// SplitsEver is Splits with those that are split again if a page is restored.
func (s *Service) SplitsEver(after string, limit int) (splits []Split, next string, err error) {
	return collect(after, limit, s.store.Diverged, func(p storage.PathHeads) (Split, bool, error) {
		split, err := s.splitAt(p)
		return split, len(split.Names)+len(split.Deleted) > 1, err
	})
}

// SplitOf returns the names to which concurrent renames have taken the page that had a name. There are none without such.
func (s *Service) SplitOf(old Name) (Split, error) {
	heads, err := s.store.Heads(old.Path())
	if err != nil {
		return Split{}, fmt.Errorf("read heads of %q: %w", old, err)
	}
	return s.splitAt(storage.PathHeads{Path: old.Path(), Heads: heads})
}

func (s *Service) splitAt(p storage.PathHeads) (Split, error) {
	name, isPage := NameOfPath(p.Path)
	if !isPage || len(p.Heads) < 2 || hasText(p.Heads) {
		return Split{}, nil
	}
	place, err := s.placeAfter(hashes(p.Heads))
	return Split{name, place.settled, place.Deleted}, err
}

// conflictOrSplitAt is conflictAt, which also returns the old name of a page that has several now.
func (s *Service) conflictOrSplitAt(ctx context.Context, p storage.PathHeads) (*Page, error) {
	split, err := s.splitAt(p)
	if err != nil {
		return nil, err
	}
	if len(split.Names) < 2 {
		return s.conflictAt(ctx, p)
	}
	return s.PageAt(ctx, split.From, p.Heads)
}
