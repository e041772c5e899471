package storage

import (
	"context"
	"io"

	"github.com/erwik/erwik/storage/chunk"
)

// Upload reads a file to its end and makes its chunks durable. It keeps one chunk in
// memory at a time. It returns ErrTooLarge if the file has more than most bytes,
// and errors of r unchanged. After an error it leaves nothing on the disk.
func (s *Store) Upload(ctx context.Context, r io.Reader, most int64) (*Upload, error) {
	return s.files.upload(ctx, r, most)
}

// OpenFile reads a file from its start. It returns ErrNotFound if a chunk is missing here.
func (s *Store) OpenFile(m *Manifest) io.ReadCloser {
	return &fileReader{files: s.files, left: m.Chunks}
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

// ReadChunkAt reads bytes of a chunk for a neighbor, and returns the chunk's size too.
func (s *Store) ReadChunkAt(id ChunkID, at int64, b []byte) (n int, size int64, err error) {
	return s.files.readChunkAt(id, at, b)
}

// Busy reports whether pages were saved or received just now. Transfers of files
// should wait then.
func (s *Store) Busy() bool { return s.files.chunks.Busy() }

// MissingChunks lists missing chunks after the given one, at most limit. Chunks of
// the newest commits come first, and those of one commit in the order of the file.
// The zero value starts at the newest commit.
func (s *Store) MissingChunks(after MissingChunk, limit int) ([]MissingChunk, error) {
	return s.files.missingChunks(after, limit)
}

// MissingBytes returns the number of missing bytes of a file, by the arrival of its
// commit.
func (s *Store) MissingBytes(arrival uint64) (bytes int64, err error) {
	return s.files.missingBytes(arrival)
}

// RecheckChunks looks for the chunks of a file again, and returns how many are missing. Call it
// if a chunk is missing but not listed.
func (s *Store) RecheckChunks(h Hash) (missing int, err error) {
	return s.files.recheckChunks(h)
}

// PartSize returns the number of fetched bytes of a chunk.
func (s *Store) PartSize(id ChunkID) int64 { return s.files.chunks.PartSize(id) }

// AddPart appends fetched bytes to a chunk. The chunk must have exactly at bytes so
// far.
func (s *Store) AddPart(ctx context.Context, id ChunkID, at int64, data []byte) error {
	return s.files.addPart(ctx, id, at, data)
}

// DropPart removes the fetched bytes of a chunk.
func (s *Store) DropPart(id ChunkID) error {
	return s.files.dropPart(id)
}

// FinishPart makes a completely fetched chunk available. It returns ErrInvalid and
// removes the bytes if they do not match the name.
func (s *Store) FinishPart(id ChunkID) error {
	return s.files.finishPart(id)
}

// PutMissingChunk stores a whole chunk if a commit lacks it, also while it is being fetched. It returns ErrInvalid if the
// bytes do not match the name.
func (s *Store) PutMissingChunk(ctx context.Context, id ChunkID, data []byte) (stored bool, err error) {
	return s.files.putMissingChunk(ctx, id, data)
}
