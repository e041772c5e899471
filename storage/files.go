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

// chunkUse records which chunks on the disk belong to no commit yet. Lock order:
// moveMu, Store.mu, mu.
type chunkUse struct {
	moveMu     sync.Mutex // held while chunks move to their place or are removed
	throttleMu sync.Mutex // held, with no other lock, while an upload yields to saves
	mu         struct {
		sync.Mutex
		unused map[ChunkID]int // chunks without a commit → number of uploads that need them
	}
}

// openChunks opens the directory of chunks and removes what a crash has left.
func (s *Store) openChunks() error {
	if err := s.chunks.Open(); err != nil {
		return err
	}
	s.chunkUse.mu.unused = make(map[ChunkID]int)
	var unused []ChunkID
	err := s.db.scan([]byte{keyUnusedChunk}, func(key, _ []byte) error {
		if len(key) != len(ChunkID{}) {
			return fmt.Errorf("%w: key of a chunk has %d bytes", ErrCorrupt, len(key))
		}
		unused = append(unused, ChunkID(key))
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.removeChunks(unused); err != nil {
		return err
	}
	if err := s.chunks.RemoveParts(s.isMissingChunk); err != nil {
		return err
	}
	return s.countIncomplete()
}

// removeChunks removes chunks without a commit, first from the disk and then from the
// database.
func (s *Store) removeChunks(ids []ChunkID) error {
	if len(ids) == 0 {
		return nil
	}
	if err := s.chunks.Remove(ids); err != nil { // Windows removes no chunk that is being downloaded
		s.chunkUse.addLeftovers(ids)
		return err
	}
	if s.dir.readOnly { // the next start removes their keys
		return nil
	}
	batch := s.db.NewBatch()
	defer batch.Close()
	for _, id := range ids {
		if err := batch.Delete(unusedChunkKey(nil, id), nil); err != nil {
			return err
		}
	}
	return s.db.commitUnsynced(batch)
}

// addLeftovers notes chunks that nobody needs, but that could not be removed. A commit may still come to name them.
func (c *chunkUse) addLeftovers(ids []ChunkID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range ids {
		if _, known := c.mu.unused[id]; !known {
			c.mu.unused[id] = 0
		}
	}
}

// removeLeftovers tries those again. The caller holds moveMu.
func removeLeftovers(s *Store) error {
	use := &s.chunkUse
	var left []ChunkID
	s.mu.Lock() // a concurrent save may need a chunk
	use.mu.Lock()
	for id, uploads := range use.mu.unused {
		if uploads == 0 {
			delete(use.mu.unused, id)
			s.chunks.Hide(id)
			left = append(left, id)
		}
	}
	use.mu.Unlock()
	s.mu.Unlock()
	defer s.chunks.Show(left)
	return s.removeChunks(left)
}

// commitUnsynced writes a batch that can be computed again after a crash.
func (db *database) commitUnsynced(batch *pebble.Batch) error {
	if batch.Empty() {
		return nil
	}
	return db.wrapError(batch.Commit(pebble.NoSync))
}

// finishMove makes moved chunks durable and available. The caller holds moveMu.
func (s *Store) finishMove(ids []ChunkID) error {
	err := s.chunks.Sync(ids)
	s.chunks.Show(ids)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if err := s.chunkArrived(id); err != nil {
			return err
		}
	}
	return nil
}

// HasChunk reports whether a file chunk is here.
func (s *Store) HasChunk(id ChunkID) bool { return s.chunks.Has(id) }

// Chunk is an open file chunk.
type Chunk = chunk.File

// OpenChunk opens a file chunk and checks its bytes. It returns ErrNotFound if the
// chunk is missing or damaged.
func (s *Store) OpenChunk(id ChunkID) (*Chunk, error) {
	if !s.db.beginCall() {
		return nil, ErrClosed
	}
	defer s.db.endCall()
	return s.chunks.Read(id)
}

// ReadChunkAt reads bytes of a chunk for a neighbor, and returns the chunk's size too.
func (s *Store) ReadChunkAt(id ChunkID, at int64, b []byte) (n int, size int64, err error) {
	if !s.db.beginCall() {
		return 0, 0, ErrClosed
	}
	defer s.db.endCall()
	return s.chunks.ReadRange(id, at, b)
}

// Busy reports whether pages were saved or received just now. Transfers of files
// should wait then.
func (s *Store) Busy() bool { return s.chunks.Busy() }

// PartSize returns the number of fetched bytes of a chunk.
func (s *Store) PartSize(id ChunkID) int64 { return s.chunks.PartSize(id) }

// AddPart appends fetched bytes to a chunk. The chunk must have exactly at bytes so
// far.
func (s *Store) AddPart(ctx context.Context, id ChunkID, at int64, data []byte) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	if err := s.dir.checkSpace(len(data)); err != nil {
		return err
	}
	return s.chunks.AddPart(ctx, id, at, data)
}

// DropPart removes the fetched bytes of a chunk.
func (s *Store) DropPart(id ChunkID) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	return s.chunks.DropPart(id)
}

// FinishPart makes a completely fetched chunk available. It returns ErrInvalid and
// removes the bytes if they do not match the name.
func (s *Store) FinishPart(id ChunkID) error {
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	if err := s.chunks.CheckPart(id); err != nil {
		return err
	}
	s.chunkUse.moveMu.Lock()
	defer s.chunkUse.moveMu.Unlock()
	if missing, err := s.isMissingChunk(id); err != nil || !missing {
		return errors.Join(err, s.chunks.DropPart(id))
	}
	if err := s.chunks.MovePart(id); err != nil {
		s.chunks.Show([]ChunkID{id})
		return err
	}
	return s.finishMove([]ChunkID{id})
}

// PutMissingChunk stores a whole chunk if a commit lacks it, also while it is being fetched. It returns ErrInvalid if the
// bytes do not match the name.
func (s *Store) PutMissingChunk(ctx context.Context, id ChunkID, data []byte) (stored bool, err error) {
	if !s.db.beginCall() {
		return false, ErrClosed
	}
	defer s.db.endCall()
	if missing, err := s.isMissingChunk(id); err != nil || !missing {
		return false, err
	}
	if len(data) > MaxChunk || sha256.Sum256(data) != id {
		return false, fmt.Errorf("%w: wrong bytes for chunk %s", ErrInvalid, id)
	}
	if err := s.dir.checkSpace(len(data)); err != nil {
		return false, err
	}
	path, err := s.chunks.Create(ctx, data)
	if err == nil {
		stored, err = s.moveIfMissing(path, id)
	}
	if !stored && path != "" {
		_ = s.fs.Remove(path) // or the next start does
	}
	return stored, err
}

func (s *Store) moveIfMissing(path string, id ChunkID) (moved bool, err error) {
	s.chunkUse.moveMu.Lock()
	defer s.chunkUse.moveMu.Unlock()
	if missing, err := s.isMissingChunk(id); err != nil || !missing {
		return false, err
	}
	if err := s.chunks.Move(path, id); err != nil {
		s.chunks.Show([]ChunkID{id})
		return false, err
	}
	return true, s.finishMove([]ChunkID{id})
}
