package page

import (
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/page/erased"
	"github.com/erwik/erwik/wiki/page/lineage"
)

// caches hold what was derived from the whole store while one set of commits was erased.
type caches struct {
	erased  *erased.State
	views   *lru.Cache[string, *View]  // views of pages with several heads
	marked  *lru.Cache[string, Marked] // texts with conflict markers, of pages in conflict
	lineage *lineage.Index
}

// caches returns those that are valid now. Take them before reading the store: a result that an erasure overtakes
// then goes into caches that nobody asks any more.
func (s *Service) caches() *caches {
	old, now := s.cached.Load(), s.erasures.Now()
	if old != nil && old.erased == now {
		return old
	}
	fresh := &caches{
		erased: now,
		views:  lru.New[string, *View](viewCacheCost, nil),
		marked: lru.New[string, Marked](viewCacheCost, nil),
		lineage: lineage.NewIndex(lineage.IndexConfig{
			Store: s.whole, IsPage: isPagePath, CacheBytes: lineageCacheCost, MaxRenames: maxMoves,
		}),
	}
	s.cached.CompareAndSwap(old, fresh)
	return fresh
}
