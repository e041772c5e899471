package storage

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/chunk"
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

// commitUnsynced writes a batch that can be computed again after a crash.
func (db *database) commitUnsynced(batch *pebble.Batch) error {
	if batch.Empty() {
		return nil
	}
	return db.wrapError(batch.Commit(pebble.NoSync))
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

// HasChunk reports whether a file chunk is here.
func (s *Store) HasChunk(id ChunkID) bool { return s.files.chunks.Has(id) }

// Chunk is an open file chunk.
type Chunk = chunk.File

// OpenChunk opens a file chunk and checks its bytes. It returns ErrNotFound if the
// chunk is missing or damaged.
func (s *Store) OpenChunk(id ChunkID) (*Chunk, error) {
	return s.files.openChunk(id)
}

func (f *fileStore) openChunk(id ChunkID) (*Chunk, error) {
	if !f.db.beginCall() {
		return nil, ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.Read(id)
}

// ReadChunkAt reads bytes of a chunk for a neighbor, and returns the chunk's size too.
func (s *Store) ReadChunkAt(id ChunkID, at int64, b []byte) (n int, size int64, err error) {
	return s.files.readChunkAt(id, at, b)
}

func (f *fileStore) readChunkAt(id ChunkID, at int64, b []byte) (n int, size int64, err error) {
	if !f.db.beginCall() {
		return 0, 0, ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.ReadRange(id, at, b)
}

// Busy reports whether pages were saved or received just now. Transfers of files
// should wait then.
func (s *Store) Busy() bool { return s.files.chunks.Busy() }

// PartSize returns the number of fetched bytes of a chunk.
func (s *Store) PartSize(id ChunkID) int64 { return s.files.chunks.PartSize(id) }

// AddPart appends fetched bytes to a chunk. The chunk must have exactly at bytes so
// far.
func (s *Store) AddPart(ctx context.Context, id ChunkID, at int64, data []byte) error {
	return s.files.addPart(ctx, id, at, data)
}

func (f *fileStore) addPart(ctx context.Context, id ChunkID, at int64, data []byte) error {
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	if err := f.dir.checkSpace(len(data)); err != nil {
		return err
	}
	return f.chunks.AddPart(ctx, id, at, data)
}

// DropPart removes the fetched bytes of a chunk.
func (s *Store) DropPart(id ChunkID) error {
	return s.files.dropPart(id)
}

func (f *fileStore) dropPart(id ChunkID) error {
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.DropPart(id)
}

// FinishPart makes a completely fetched chunk available. It returns ErrInvalid and
// removes the bytes if they do not match the name.
func (s *Store) FinishPart(id ChunkID) error {
	return s.files.finishPart(id)
}

func (f *fileStore) finishPart(id ChunkID) error {
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	if err := f.chunks.CheckPart(id); err != nil {
		return err
	}
	f.moveMu.Lock()
	defer f.moveMu.Unlock()
	if missing, err := f.isMissingChunk(id); err != nil || !missing {
		return errors.Join(err, f.chunks.DropPart(id))
	}
	if err := f.chunks.MovePart(id); err != nil {
		f.chunks.Show([]ChunkID{id})
		return err
	}
	return f.finishMove([]ChunkID{id})
}

// PutMissingChunk stores a whole chunk if a commit lacks it, also while it is being fetched. It returns ErrInvalid if the
// bytes do not match the name.
func (s *Store) PutMissingChunk(ctx context.Context, id ChunkID, data []byte) (stored bool, err error) {
	return s.files.putMissingChunk(ctx, id, data)
}

func (f *fileStore) putMissingChunk(ctx context.Context, id ChunkID, data []byte) (stored bool, err error) {
	if !f.db.beginCall() {
		return false, ErrClosed
	}
	defer f.db.endCall()
	if missing, err := f.isMissingChunk(id); err != nil || !missing {
		return false, err
	}
	if len(data) > MaxChunk || sha256.Sum256(data) != id {
		return false, fmt.Errorf("%w: wrong bytes for chunk %s", ErrInvalid, id)
	}
	if err := f.dir.checkSpace(len(data)); err != nil {
		return false, err
	}
	path, err := f.chunks.Create(ctx, data)
	if err == nil {
		stored, err = f.moveIfMissing(path, id)
	}
	if !stored && path != "" {
		_ = f.dir.fs.Remove(path) // or the next start does
	}
	return stored, err
}

func (f *fileStore) moveIfMissing(path string, id ChunkID) (moved bool, err error) {
	f.moveMu.Lock()
	defer f.moveMu.Unlock()
	if missing, err := f.isMissingChunk(id); err != nil || !missing {
		return false, err
	}
	if err := f.chunks.Move(path, id); err != nil {
		f.chunks.Show([]ChunkID{id})
		return false, err
	}
	return true, f.finishMove([]ChunkID{id})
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
