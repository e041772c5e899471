package page

import (
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
)

// followPage directs an edit with an outdated base to the page that its editor opened. cur is the view at e.Name.
// If it gives the edit another name, it returns [storage.ErrHeadsMoved]. A deletion never follows, and neither does
// an edit that was begun where no page stood.
func (s *Service) followPage(e *Edit, cur *View) error {
	opened, known, err := s.openedTexts(e.Base)
	if err != nil {
		return err
	}
	if !known {
		return s.followName(e, cur)
	}
	e.lost, e.outOfSight = false, false
	if len(opened) == 0 || slices.ContainsFunc(e.Base, func(h storage.Hash) bool { return slices.Contains(cur.Heads, h) }) {
		return nil
	}
	if opened[0].Path == e.Name.Path() {
		e.oldPath = ""
		if e.Mode == Beside && cur.Live { // it is carried later, if it has missed a rename
			return nil
		}
		quiet, err := s.caches().lineage.OnlyEditedSince(cur.Heads, e.Base)
		if err != nil || quiet {
			return err
		}
	}
	place, err := s.follow(opened...)
	if err != nil || !slices.Contains(place.Via, e.Name) {
		return err // findBase refuses the base of an unrelated page
	}
	to := place.target(e.Name)
	undecided := !cur.Live && len(place.shown()) > 1
	moves := to != "" && to != e.Name && !undecided && !e.Delete
	if moves && e.Mode == Beside && s.mayFollow(e, to, opened...) != nil {
		return nil // it stays with its readers, beside the rename
	}
	e.lost = to != e.Name && !moves
	e.outOfSight = place.outOfSight() && !e.Delete
	if moves {
		e.Name = to
	}
	if err := s.mayFollow(e, e.Name, opened...); err != nil && !e.Delete {
		return err
	}
	e.oldPath = ""
	if opened[0].Path != e.Name.Path() {
		e.oldPath = opened[0].Path
	}
	if moves {
		return storage.ErrHeadsMoved
	}
	return nil
}

// openedTexts returns the commits of a base that hold a text, and whether this node has all of the base.
func (s *Service) openedTexts(base []storage.Hash) (texts []*storage.Commit, known bool, err error) {
	for _, h := range base {
		c, err := s.byName.store.Commit(h)
		if errors.Is(err, storage.ErrNotFound) {
			return nil, false, nil
		}
		if err != nil {
			return nil, false, fmt.Errorf("read base %s: %w", h, err)
		}
		if c.Kind == storage.KindPage {
			texts = append(texts, c)
		}
	}
	return texts, true, nil
}

// followName is followPage for a base that is not here yet: the edit goes where its name leads.
func (s *Service) followName(e *Edit, cur *View) error {
	if cur.Live || e.Delete || e.oldPath != "" {
		return nil
	}
	place, err := s.placeAfter(cur.Heads)
	to := place.target(e.Name)
	if err != nil || to == "" || to == e.Name || len(place.shown()) > 1 {
		return err
	}
	e.oldPath, e.Name = e.Name.Path(), to
	return storage.ErrHeadsMoved
}
