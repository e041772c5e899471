package storage

import (
	"fmt"
	"sync"

	"github.com/erwik/erwik/storage/chunk"
	"github.com/erwik/erwik/storage/format"
)

// fileStore records which chunks on the disk belong to no commit yet. Lock order:
// moveMu, Store.mu, mu.
type fileStore struct {
	dir    *directory
	db     *database
	write  *writeLock
	erased *erasedState // only read

	chunks     *chunk.Dir
	incomplete int        // commits with missing chunks; guarded by write
	moveMu     sync.Mutex // held while chunks move to their place or are removed
	throttleMu sync.Mutex // held, with no other lock, while an upload yields to saves
	mu         struct {
		sync.Mutex
		unused map[ChunkID]int // chunks without a commit → number of uploads that need them
	}
}

// open opens the directory of chunks and removes what a crash has left.
func (f *fileStore) open() error {
	if err := f.chunks.Open(); err != nil {
		return err
	}
	f.mu.unused = make(map[ChunkID]int)
	var unused []ChunkID
	err := f.db.scan([]byte{keyUnusedChunk}, func(key, _ []byte) error {
		if len(key) != len(ChunkID{}) {
			return fmt.Errorf("%w: key of a chunk has %d bytes", ErrCorrupt, len(key))
		}
		unused = append(unused, ChunkID(key))
		return nil
	})
	if err != nil {
		return err
	}
	if err := f.removeChunks(unused); err != nil {
		return err
	}
	if err := f.chunks.RemoveParts(f.isMissingChunk); err != nil {
		return err
	}
	return f.countIncomplete()
}

// removeChunks removes chunks without a commit, first from the disk and then from the
// database.
func (f *fileStore) removeChunks(ids []ChunkID) error {
	if len(ids) == 0 {
		return nil
	}
	if err := f.chunks.Remove(ids); err != nil { // Windows removes no chunk that is being downloaded
		f.addLeftovers(ids)
		return err
	}
	if f.dir.readOnly { // the next start removes their keys
		return nil
	}
	batch := f.db.NewBatch()
	defer batch.Close()
	for _, id := range ids {
		if err := batch.Delete(unusedChunkKey(nil, id), nil); err != nil {
			return err
		}
	}
	return f.db.commitUnsynced(batch)
}

// addLeftovers notes chunks that nobody needs, but that could not be removed. A commit may still come to name them.
func (f *fileStore) addLeftovers(ids []ChunkID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range ids {
		if _, known := f.mu.unused[id]; !known {
			f.mu.unused[id] = 0
		}
	}
}

// removeLeftovers tries those again. The caller holds moveMu.
func (f *fileStore) removeLeftovers() error {
	var left []ChunkID
	f.write.Lock() // a concurrent save may need a chunk
	f.mu.Lock()
	for id, uploads := range f.mu.unused {
		if uploads == 0 {
			delete(f.mu.unused, id)
			f.chunks.Hide(id)
			left = append(left, id)
		}
	}
	f.mu.Unlock()
	f.write.Unlock()
	defer f.chunks.Show(left)
	return f.removeChunks(left)
}

// finishMove makes moved chunks durable and available. The caller holds moveMu.
func (f *fileStore) finishMove(ids []ChunkID) error {
	err := f.chunks.Sync(ids)
	f.chunks.Show(ids)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if err := f.chunkArrived(id); err != nil {
			return err
		}
	}
	return nil
}

func (f *fileStore) openChunk(id ChunkID) (*Chunk, error) {
	if !f.db.beginCall() {
		return nil, ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.Read(id)
}

func (f *fileStore) readChunkAt(id ChunkID, at int64, b []byte) (n int, size int64, err error) {
	if !f.db.beginCall() {
		return 0, 0, ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.ReadRange(id, at, b)
}

func (f *fileStore) noteApplied(incomplete int, used []ChunkID) {
	f.incomplete += incomplete
	f.markUsed(used)
}

func (f *fileStore) noteErased(incomplete int, unneeded map[ChunkID]bool) {
	f.incomplete -= incomplete
	for id := range unneeded {
		f.chunks.Hide(id)
	}
}

func (f *fileStore) addUnused(ids []ChunkID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range ids {
		f.mu.unused[id] = 1
	}
}

func (f *fileStore) isUnused(id ChunkID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, unused := f.mu.unused[id]
	return unused
}

// markUsed records that commits name these chunks.
func (f *fileStore) markUsed(ids []ChunkID) {
	if len(ids) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range ids {
		delete(f.mu.unused, id)
	}
}

// checkChunks returns ErrMissingChunk if a chunk of a file is missing.
func (f *fileStore) checkChunks(content []byte) error {
	m, err := format.ParseManifest(content)
	if err != nil {
		return err
	}
	for _, id := range m.Chunks {
		if !f.chunks.Has(id) {
			return fmt.Errorf("%w: chunk %s", ErrMissingChunk, id)
		}
	}
	return nil
}

// indexFile adds the missing chunks of a new file to the index. All other chunks belong
// to a commit from now on.
func (t *tx) indexFile(content []byte, arrival uint64) error {
	m, err := format.ParseManifest(content)
	if err != nil {
		return err
	}
	missing, err := t.s.files.writeMissingChunks(t.batch, m, arrival)
	if err != nil {
		return err
	}
	if missing > 0 {
		t.incomplete++
	}
	for _, id := range m.Chunks {
		if t.s.files.isUnused(id) {
			t.usedChunks = append(t.usedChunks, id)
			if err := t.batch.Delete(unusedChunkKey(make([]byte, 0, 40), id), nil); err != nil {
				return err
			}
		}
	}
	return nil
}
