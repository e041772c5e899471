package page

import (
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/automerge"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// Through returns the service for one caller. store must be a filter of the service's own store. checkWrite refuses an
// edit before anything is read or uploaded.
//
// visible reports whether the caller may read a name; nil means all names. It filters the starter pages, and the old
// revisions of pages and files by their present names.
func (s *Service) Through(store Store, visible func(name string) bool, checkWrite func(name string) error) *Service {
	// byName checks only the name under which a commit was saved. That is enough for current heads, and for walks
	// through ancestors whose texts and summaries the caller does not get.
	byName := new(*s)
	byName.store, byName.checkWrite, byName.filtered = store, checkWrite, true
	byName.byName = byName
	if visible == nil {
		return byName
	}
	byName.starter = func(name Name) ([]byte, bool) {
		if !visible(string(name)) {
			return nil, false
		}
		return s.starter(name)
	}
	restricted := new(*byName)
	restricted.store = presentNameFilter{store, s.caches, visible}
	return restricted
}

// checkWriteOfEdit refuses an edit early. One that was begun before a rename needs only the right to the new name, since
// the old one may have lost its writers with the page. The store checks the name under which it is saved.
func (s *Service) checkWriteOfEdit(e *Edit) error {
	err := s.checkWrite(string(e.Name))
	if err == nil || len(e.Base) == 0 {
		return err
	}
	if to := s.RenamedTo(e.Name); to != "" && s.checkWrite(string(to)) == nil {
		return nil
	}
	return err
}

// mayCross returns an error if text that was written under one path would get wider readers under a name.
func (s *Service) mayCross(fromPath string, to Name) error {
	from, _ := ShownPath(fromPath)
	if s.crossing == nil || from == string(to) {
		return nil
	}
	return s.crossing(from, string(to))
}

// mayFollow returns an error unless an edit may be saved under a name, although it was begun on commits under others.
func (s *Service) mayFollow(e *Edit, to Name, opened ...*storage.Commit) error {
	for _, c := range opened {
		if err := s.mayCross(c.Path, to); err != nil && !e.Confirm {
			return err
		}
	}
	return nil
}

// mayCarryTo reports whether some edits may follow their page without a question: they would get no wider readers,
// and their authors may write there.
func (s *Service) mayCarryTo(edits []storage.Hash, to Name) (bool, error) {
	for _, h := range edits {
		c, err := s.store.Commit(h)
		if err != nil {
			return false, fmt.Errorf("read edit %s: %w", h, err)
		}
		for _, edit := range automerge.Edits(s.store, c) {
			if s.mayCross(edit.Path, to) != nil || s.mayCarry != nil && !s.mayCarry(edit, string(to)) {
				return false, nil
			}
		}
	}
	return true, nil
}

// carriedSummary is the summary under an old name whose edits went to another, which it names if its readers may know.
func (s *Service) carriedSummary(old, to Name) string {
	if s.mayCross(PathOf(string(to)), old) != nil {
		return editkind.CarrySummary("")
	}
	return editkind.CarrySummary(string(to))
}

// reread returns a cached view with its commits as this service's store shows them.
func (s *Service) reread(v *View) (_ *View, err error) {
	if !s.filtered || v.Latest == nil {
		return v, nil
	}
	if s.byName != s { // a merged text has lines of every head
		for _, h := range v.Heads {
			if _, err := s.store.Commit(h); err != nil {
				return nil, err
			}
		}
	}
	v = new(*v)
	if v.Latest, err = s.store.Commit(v.Latest.Hash); err != nil {
		return nil, err
	}
	v.Versions = slices.Clone(v.Versions)
	for i := range v.Versions {
		if v.Versions[i].Commit, err = s.store.Commit(v.Versions[i].Commit.Hash); err != nil {
			return nil, err
		}
	}
	return v, nil
}
