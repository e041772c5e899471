package files

import (
	"sync"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

// nextChunk opens a chunk while the one before it is sent. Checking its hash takes as long as sending it. Its owner calls
// take or discard, which both accept nil.
type nextChunk struct {
	id      storage.ChunkID
	opening sync.WaitGroup
	opened  *storage.Chunk // nil after an error, which a second attempt reports
}

func openNextChunk(store server.FileChunks, id storage.ChunkID) *nextChunk {
	n := &nextChunk{id: id}
	n.opening.Go(func() { n.opened, _ = store.OpenChunk(id) })
	return n
}

// take returns the chunk if it is the one with an ID, and could be opened. Otherwise it returns nil.
func (n *nextChunk) take(id storage.ChunkID) *storage.Chunk {
	if n == nil || n.id != id {
		n.discard()
		return nil
	}
	n.opening.Wait()
	return n.opened
}

func (n *nextChunk) discard() {
	if n == nil {
		return
	}
	if n.opening.Wait(); n.opened != nil {
		_ = n.opened.Close() // nothing was written
		n.opened = nil
	}
}
