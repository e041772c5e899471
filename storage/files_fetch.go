package storage

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
)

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

func (f *fileStore) dropPart(id ChunkID) error {
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.DropPart(id)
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
