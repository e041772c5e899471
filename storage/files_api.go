package storage

import (
	"context"
	"crypto/sha256"
	"io"

	"github.com/erwik/erwik/storage/chunk"
)

// Upload reads a file from r and stores it as durable chunks, for a commit that the caller saves next. The caller must
// release the result. Upload keeps only a few chunks in memory.
//
// The parameter most is the size limit in bytes; a larger file gives ErrTooLarge. Errors from r are
// passed on. After an error, Upload removes what it has written.
func (s *Store) Upload(ctx context.Context, r io.Reader, most int64) (*Upload, error) {
	return s.files.upload(s.files.dir.checkSpace, func(u *Upload) error { return u.read(ctx, r, most) })
}

// UploadHashed is Upload for a file in memory, of at most one chunk, whose SHA-256 the caller has just computed.
func (s *Store) UploadHashed(ctx context.Context, data []byte, sum [sha256.Size]byte) (*Upload, error) {
	return s.files.upload(s.files.dir.checkSpace, func(u *Upload) error { return u.takeHashed(ctx, data, sum) })
}

// Rescue is Upload for what an erasure would otherwise destroy. Like the erasure, it may use half of the disk's reserve.
func (s *Store) Rescue(ctx context.Context, r io.Reader, most int64) (*Upload, error) {
	return s.files.upload(s.files.dir.checkUrgent, func(u *Upload) error { return u.read(ctx, r, most) })
}

// OpenFile returns a reader for the bytes of the file that the manifest m describes. Chunks are opened only as they are
// read, so it is Read that returns ErrNotFound if one is missing here. The caller closes the reader.
func (s *Store) OpenFile(m *Manifest) io.ReadCloser {
	return &fileReader{files: s.files, left: m.Chunks}
}

// HasChunk reports whether the chunk id is durably on this node's disk. It does not verify the bytes.
func (s *Store) HasChunk(id ChunkID) bool { return s.files.chunks.Has(id) }

// Chunk is an open piece of a file, as [Store.OpenChunk] returns it. It must be closed.
type Chunk = chunk.File

// OpenChunk opens the chunk id after checking its bytes against id, which is their SHA-256. It returns ErrNotFound if
// the chunk is missing or damaged. The caller closes the result.
func (s *Store) OpenChunk(id ChunkID) (*Chunk, error) {
	return s.files.openChunk(id)
}

// ReadChunkAt reads part of a chunk into b, starting at the given offset, to serve a neighbor that is fetching the
// chunk. It returns the number of bytes read and the size of the whole chunk. Only a read at offset 0 verifies the
// chunk's hash.
func (s *Store) ReadChunkAt(id ChunkID, at int64, b []byte) (n int, size int64, err error) {
	return s.files.readChunkAt(id, at, b)
}

// Busy reports whether pages were saved or received just now. Transfers of files should wait then, so that they do not
// slow down people's edits.
func (s *Store) Busy() bool { return s.files.chunks.Busy() }

// MissingChunks lists at most limit chunks that this node has to fetch. Chunks of the newest commits come first, and
// those of one commit in the order of the file. For after, pass the zero value to begin, and the last result to
// continue.
func (s *Store) MissingChunks(after MissingChunk, limit int) ([]MissingChunk, error) {
	return s.files.missingChunks(after, limit)
}

// FindMissingChunk returns one use of the chunk id by a commit that lacks it, or ErrNotFound if there is none.
func (s *Store) FindMissingChunk(id ChunkID) (MissingChunk, error) {
	return s.files.findMissingChunk(id)
}

// MissingBytes returns how many bytes of a file this node has yet to fetch, counted in whole chunks. arrival is the
// serial number of the file's commit on this node. The result is 0 for a complete file.
func (s *Store) MissingBytes(arrival uint64) (bytes int64, err error) {
	return s.files.missingBytes(arrival)
}

// RecheckChunks looks on the disk for the chunks of the file that the commit h has saved, and returns how many are
// absent. Those are listed in [Store.MissingChunks] from then on, so that they are fetched again. Call it when a chunk
// of a supposedly complete file cannot be opened.
func (s *Store) RecheckChunks(h Hash) (missing int, err error) {
	return s.files.recheckChunks(h)
}

// PartSize returns how many bytes of the chunk id [Store.AddPart] has stored so far, which is the offset at which an
// interrupted fetch goes on.
func (s *Store) PartSize(id ChunkID) int64 { return s.files.chunks.PartSize(id) }

// AddPart appends data, fetched from a neighbor, to the unfinished chunk with the given id. The offset at must equal
// the number of bytes stored so far. The chunk cannot be read before [Store.FinishPart]. AddPart returns ErrDiskFull if
// there is no room.
func (s *Store) AddPart(ctx context.Context, id ChunkID, at int64, data []byte) error {
	return s.files.addPart(ctx, id, at, data)
}

// DropPart discards the bytes that [Store.AddPart] has stored for the chunk id, so that its fetch can start over.
func (s *Store) DropPart(id ChunkID) error {
	return s.files.dropPart(id)
}

// FinishPart makes the chunk id durable and readable after [Store.AddPart] has stored all its bytes. If their SHA-256
// is not id, it discards them and returns ErrInvalid. It also discards them, without an error, if no commit lacks the
// chunk any more.
func (s *Store) FinishPart(id ChunkID) error {
	return s.files.finishPart(id)
}

// PutMissingChunk stores data as the whole chunk id if a commit lacks that chunk, and reports whether it did. It is for
// chunks from another source than a neighbor, such as a backup, and works while the same chunk is being fetched. It
// returns ErrInvalid if the SHA-256 of data is not id.
func (s *Store) PutMissingChunk(ctx context.Context, id ChunkID, data []byte) (stored bool, err error) {
	return s.files.putMissingChunk(ctx, id, data)
}
