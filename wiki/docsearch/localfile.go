package docsearch

import (
	"io"
	"io/fs"
	"sync"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
)

// maxOpenChunks is how many chunks of a file stay open. Opening one hashes it, and the reader of a PDF jumps about.
const maxOpenChunks = 32

// localFile reads any part of a file from this node's disk. A missing chunk gives [storage.ErrNotFound].
type localFile struct {
	store    *storage.Store
	manifest *storage.Manifest

	mu     sync.Mutex
	chunks *lru.Cache[storage.ChunkID, *storage.Chunk] // a chunk is closed when it leaves
}

// openLocal opens the file of commit. The caller closes it.
func openLocal(store *storage.Store, commit storage.Hash) (*localFile, error) {
	content, err := store.Content(commit)
	if err != nil {
		return nil, err
	}
	manifest, err := storage.ParseManifest(content)
	if err != nil {
		return nil, err
	}
	closeChunk := func(_ storage.ChunkID, c *storage.Chunk) { _ = c.Close() } // it was only read
	return &localFile{store: store, manifest: manifest, chunks: lru.New(maxOpenChunks, closeChunk)}, nil
}

func (f *localFile) close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.chunks.Clear()
}

// ReadAt implements io.ReaderAt.
func (f *localFile) ReadAt(p []byte, offset int64) (n int, err error) {
	if offset < 0 {
		return 0, fs.ErrInvalid
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for n < len(p) && err == nil {
		var more int
		more, err = f.readInChunk(p[n:], offset+int64(n))
		n += more
	}
	return n, err
}

// readInChunk fills p from offset on, but not beyond the end of a chunk.
func (f *localFile) readInChunk(p []byte, offset int64) (n int, err error) {
	if offset >= f.manifest.Size {
		return 0, io.EOF
	}
	number, within := int(offset/storage.MaxChunk), int(offset%storage.MaxChunk)
	id := f.manifest.Chunks[number]
	chunk, isOpen := f.chunks.Get(id)
	if !isOpen {
		if chunk, err = f.store.OpenChunk(id); err != nil {
			return 0, err
		}
		f.chunks.Put(id, chunk, 1)
	}
	length := min(len(p), f.manifest.ChunkSize(number)-within)
	return chunk.ReadAt(p[:length], int64(within))
}
