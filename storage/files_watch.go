package storage

import (
	"slices"
	"sync"
)

// chunkWatchers are those who wait for chunks. The zero value is ready.
type chunkWatchers struct {
	mu  sync.Mutex
	all []*func(ChunkID)
}

// WatchChunks calls fn with each chunk that has become readable, by a fetch or an upload. fn must be quick, and must not
// call the store. After cancel returns, fn is not called again.
func (s *Store) WatchChunks(fn func(ChunkID)) (cancel func()) {
	w := &s.files.arrivals
	w.mu.Lock()
	defer w.mu.Unlock()
	w.all = append(w.all, &fn)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.all = slices.DeleteFunc(w.all, func(other *func(ChunkID)) bool { return other == &fn })
	}
}

func (w *chunkWatchers) tell(id ChunkID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, fn := range w.all {
		(*fn)(id)
	}
}
