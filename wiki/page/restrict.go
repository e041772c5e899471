package page

import "slices"

// Through returns the service for one caller. store must be a filter of the service's own store, and
// visible filters the starter pages. checkWrite refuses an edit before anything is read or uploaded.
func (s *Service) Through(store Store, visible func(name string) bool, checkWrite func(name string) error) *Service {
	restricted := *s
	restricted.store, restricted.checkWrite, restricted.filtered = store, checkWrite, true
	restricted.starter = func(name Name) ([]byte, bool) {
		if !visible(string(name)) {
			return nil, false
		}
		return s.starter(name)
	}
	return &restricted
}

// reread returns a cached view with its commits as this service's store shows them.
func (s *Service) reread(v *View) (_ *View, err error) {
	if !s.filtered || v.Latest == nil {
		return v, nil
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
