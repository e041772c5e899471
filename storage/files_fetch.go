package storage

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
)

// addPart appends data to the partly fetched chunk with the given id. The offset at must equal the number of bytes
// stored so far. It returns ErrDiskFull if there is no room. It does not sync, because finishPart verifies the whole
// chunk.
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

// dropPart discards the bytes fetched so far for the chunk id, so that the next fetch starts at offset 0. A complete
// chunk with that id is not affected.
func (f *fileStore) dropPart(id ChunkID) error {
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.DropPart(id)
}

// finishPart turns the completely fetched bytes of the chunk id into a durable, readable chunk. If their SHA-256 is not
// id, it discards them and returns ErrInvalid. If no commit lacks the chunk any more, for example because the file was
// erased meanwhile, it discards them without an error.
func (f *fileStore) finishPart(id ChunkID) error {
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	if err := f.chunks.CheckPart(id); err != nil {
		return err
	}
	defer f.lockMove(id)()
	if missing, err := f.isMissingChunk(id); err != nil || !missing {
		return errors.Join(err, f.chunks.DropPart(id))
	}
	if err := f.chunks.MovePart(id); err != nil {
		f.chunks.Show([]ChunkID{id})
		return err
	}
	return f.finishMove([]ChunkID{id})
}

// putMissingChunk stores data as the chunk id if a commit lacks that chunk, and reports whether it did. It returns
// ErrInvalid if the SHA-256 of data is not id. It writes a temporary file of its own, so a running fetch of the same
// chunk does not interfere.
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

// moveIfMissing makes the synced temporary file at path the chunk id, if a commit still lacks that chunk. It checks
// this under lockMove, because a fetch or an erasure may have finished while the file was written. If moved is false, the
// caller removes the file.
func (f *fileStore) moveIfMissing(path string, id ChunkID) (moved bool, err error) {
	defer f.lockMove(id)()
	if missing, err := f.isMissingChunk(id); err != nil || !missing {
		return false, err
	}
	if err := f.chunks.Move(path, id); err != nil {
		f.chunks.Show([]ChunkID{id})
		return false, err
	}
	return true, f.finishMove([]ChunkID{id})
}

// checkUnfetched returns ErrMissingChunk if drafts name a chunk that is not on the disk, unless a node with all files
// can hear of them at once. Otherwise that node might erase the chunk as one of a deleted file, and nobody would have
// the bytes of an acknowledged save. The caller must not hold the write lock.
func (s *Store) checkUnfetched(drafts []Draft) error {
	isUnfetched := func(id ChunkID) bool { return !s.files.chunks.Has(id) }
	for i := range drafts {
		if !drafts[i].Kind.HasChunks() {
			continue
		}
		m, err := ParseManifest(drafts[i].Content)
		if err != nil || !slices.ContainsFunc(m.Chunks, isUnfetched) { // the save reports a bad manifest
			continue
		}
		if s.cfg.OthersHaveFiles != nil && s.cfg.OthersHaveFiles() {
			return nil
		}
		return fmt.Errorf("%w: %.200q is missing at this node, and no node with all files can be reached", ErrMissingChunk, drafts[i].Path)
	}
	return nil
}
