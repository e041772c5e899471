package server

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// indexer is the follower that feeds the search index.
type indexer struct {
	mu      sync.Mutex // held while it is replaced
	stop    context.CancelFunc
	done    <-chan struct{}
	cleared uint64 // the state of the erasures at which the index was last emptied
}

// Forget removes what is erased from the files of the catalog and the search. The index then fills again in the
// background, and [View.SearchLags] says so.
func (s *Server) Forget(ctx context.Context) error {
	s.results.byID.Clear()
	if err := errors.Join(s.Catalog.DropSnapshot(), s.clearSearch(ctx)); err != nil {
		return fmt.Errorf("remove erased text from the catalog and the search: %w", err)
	}
	return nil
}

func (s *Server) clearSearch(ctx context.Context) error {
	s.indexer.mu.Lock()
	defer s.indexer.mu.Unlock()
	state := s.Pages.Erasures().Now()
	if state.IsEmpty() || state.Serial == s.indexer.cleared {
		return nil
	}
	s.indexer.stop() // it may hold a text that it read before the erasure
	select {
	case <-s.indexer.done:
	case <-s.running.Done():
		return s.running.Err()
	}
	defer s.fillSearch()
	s.searchLag.reach(0)
	s.searchLag.goal.Store(s.Store.LastArrival())
	if err := s.Search.Clear(ctx); err != nil {
		return err
	}
	s.indexer.cleared = state.Serial
	return nil
}
