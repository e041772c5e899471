package server

import "sync/atomic"

// farBehind is the number of commits from which a follower's results are marked as outdated.
const farBehind = 256

// followerLag tells whether a follower of the change feed is far behind. One that was stays so until it has all
// that was there at that time. Only the follower calls note and reach.
type followerLag struct {
	reached atomic.Uint64 // position in the feed
	goal    atomic.Uint64 // the last arrival when the follower was last far behind
}

// note takes the last arrival before a change is handled.
func (l *followerLag) note(last uint64) {
	if last >= l.reached.Load()+farBehind {
		l.goal.Store(last)
	}
}

// reach takes the position of a change that was handled.
func (l *followerLag) reach(position uint64) { l.reached.Store(position) }

func (l *followerLag) isFar(last uint64) bool {
	reached := l.reached.Load()
	return reached < l.goal.Load() || last >= reached+farBehind
}

// CatalogLags reports whether the catalog is far behind the store, as after a copy or a large import.
func (v *View) CatalogLags() bool { return v.whole.catalogLag.isFar(v.Store.LastArrival()) }

// Unindexed returns how many commits the catalog or the search has yet to read.
func (s *Server) Unindexed() uint64 {
	reached := min(s.catalogLag.reached.Load(), s.searchLag.reached.Load())
	return max(s.Store.LastArrival(), reached) - reached
}

// SearchLags reports whether the search index is far behind the store, as after a copy, a large import, or a
// start without an index.
func (v *View) SearchLags() bool {
	s := v.whole
	if s.searchLag.isFar(s.Store.LastArrival()) {
		return true
	}
	owed := s.searchOwes.Load()
	if owed == 0 {
		return false
	}
	if s.Search.Position() < owed { // the last batch is not written yet
		return true
	}
	s.searchOwes.CompareAndSwap(owed, 0)
	return false
}
