package storage

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
)

// readStep is how much of an upload is read at once, in bytes.
const readStep = 64 << 10

// Upload is a file whose chunks are on the disk, but in no commit yet. Call Release
// after the commit was saved, or has failed.
type Upload struct {
	s        *Store
	manifest Manifest
	held     []ChunkID          // chunks that must not be removed
	created  map[ChunkID]string // new chunks → their files
}

// Manifest returns the manifest of the upload.
func (u *Upload) Manifest() *Manifest { return &u.manifest }

// Upload reads a file to its end and makes its chunks durable. It keeps one chunk in
// memory at a time. It returns ErrTooLarge if the file has more than most bytes,
// and errors of r unchanged. After an error it leaves nothing on the disk.
func (s *Store) Upload(ctx context.Context, r io.Reader, most int64) (*Upload, error) {
	u := &Upload{s: s, created: make(map[ChunkID]string)}
	err := u.read(ctx, r, min(most, MaxFile))
	if err == nil {
		err = u.moveChunks()
	}
	if err != nil {
		return nil, errors.Join(err, u.Release())
	}
	return u, nil
}

func (u *Upload) read(ctx context.Context, r io.Reader, most int64) error {
	whole := sha256.New()
	buffer := make([]byte, 0, readStep) // enough for most files
	for {
		sum := sha256.New()
		data, ended, err := u.s.readChunk(ctx, r, buffer, io.MultiWriter(sum, whole))
		if err != nil {
			return err
		}
		buffer = data[:0]
		if u.manifest.Size += int64(len(data)); u.manifest.Size > most {
			return fmt.Errorf("%w: file of more than %d bytes", ErrTooLarge, most)
		}
		if len(data) > 0 {
			id := ChunkID(sum.Sum(nil))
			u.manifest.Chunks = append(u.manifest.Chunks, id)
			if err := u.addChunk(ctx, id, data); err != nil {
				return err
			}
		}
		if ended {
			whole.Sum(u.manifest.SHA256[:0])
			return nil
		}
	}
}

// readChunk appends to data until it is a whole chunk or r has ended, and writes the same to sums.
// Unlike io.ReadFull it returns an unexpected end of r as an error.
func (s *Store) readChunk(ctx context.Context, r io.Reader, data []byte, sums io.Writer) (_ []byte, ended bool, err error) {
	for len(data) < MaxChunk && err == nil {
		n := len(data)
		if n == cap(data) {
			data = slices.Grow(data, MaxChunk-n)
		}
		var more int
		more, err = r.Read(data[n:min(cap(data), MaxChunk, n+readStep)])
		data = data[:n+more]
		sums.Write(data[n:]) // a hash returns no error
		if waitErr := s.throttleUpload(ctx, more); waitErr != nil {
			return data, false, waitErr
		}
	}
	if errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return data, true, nil
	}
	return data, false, err
}

// addChunk writes a chunk, unless it is here already.
func (u *Upload) addChunk(ctx context.Context, id ChunkID, data []byte) error {
	s := u.s
	if err := ctx.Err(); err != nil {
		return err
	}
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	if _, twice := u.created[id]; twice || u.hold(id) {
		return nil
	}
	if err := s.dir.checkSpace(len(data)); err != nil {
		return err
	}
	path, err := s.chunks.Create(ctx, data)
	u.created[id] = path
	return err
}

// hold reports whether a chunk is here, and keeps it until Release.
func (u *Upload) hold(id ChunkID) bool {
	use := &u.s.chunkUse
	use.mu.Lock()
	defer use.mu.Unlock()
	if !u.s.chunks.Has(id) {
		return false
	}
	if _, unused := use.mu.unused[id]; unused {
		use.mu.unused[id]++
		u.held = append(u.held, id)
	}
	return true
}

// moveChunks moves new chunks to their places. It writes them to the database first,
// so that after a crash those without a commit are removed.
func (u *Upload) moveChunks() error {
	s := u.s
	if !s.db.beginCall() {
		return ErrClosed
	}
	defer s.db.endCall()
	s.chunkUse.moveMu.Lock()
	defer s.chunkUse.moveMu.Unlock()
	var moving []ChunkID
	batch := s.db.NewBatch()
	defer batch.Close()
	for id := range u.created {
		if u.hold(id) {
			continue // a concurrent upload has the same chunk
		}
		moving = append(moving, id)
		if err := batch.Set(unusedChunkKey(nil, id), nil, nil); err != nil {
			return err
		}
	}
	if len(moving) == 0 {
		return nil
	}
	if err := batch.Commit(pebble.Sync); err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.mu.poison(errors.Join(errors.New("write keys of uploaded chunks"), err))
	}
	s.chunkUse.add(moving)
	u.held = append(u.held, moving...)
	defer s.chunks.Show(moving)
	for _, id := range moving {
		if err := s.chunks.Move(u.created[id], id); err != nil {
			return err
		}
		delete(u.created, id)
	}
	return s.finishMove(moving)
}

// Release removes the chunks that neither a commit nor another upload needs.
func (u *Upload) Release() error {
	s := u.s
	if !s.db.beginCall() {
		return ErrClosed // the next start removes them
	}
	defer s.db.endCall()
	var err error
	for _, path := range u.created {
		err = errors.Join(err, s.fs.Remove(path))
	}
	u.created = nil
	s.chunkUse.moveMu.Lock()
	defer s.chunkUse.moveMu.Unlock()
	unused := u.releaseChunks()
	defer s.chunks.Show(unused)
	return errors.Join(err, s.removeChunks(unused))
}

// releaseChunks returns the chunks that are no longer needed, and hides them.
func (u *Upload) releaseChunks() (unused []ChunkID) {
	use := &u.s.chunkUse
	u.s.mu.Lock() // a concurrent save may need a chunk
	defer u.s.mu.Unlock()
	use.mu.Lock()
	defer use.mu.Unlock()
	for _, id := range u.held {
		if n, found := use.mu.unused[id]; found && n > 1 {
			use.mu.unused[id] = n - 1
		} else if found {
			delete(use.mu.unused, id)
			u.s.chunks.Hide(id)
			unused = append(unused, id)
		}
	}
	u.held = nil
	return unused
}

func (c *chunkUse) add(ids []ChunkID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range ids {
		c.mu.unused[id] = 1
	}
}

func (c *chunkUse) isUnused(id ChunkID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, unused := c.mu.unused[id]
	return unused
}

// markUsed records that commits name these chunks.
func (c *chunkUse) markUsed(ids []ChunkID) {
	if len(ids) == 0 {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range ids {
		delete(c.mu.unused, id)
	}
}

// checkChunks returns ErrMissingChunk if a chunk of a file is missing.
func (s *Store) checkChunks(content []byte) error {
	m, err := format.ParseManifest(content)
	if err != nil {
		return err
	}
	for _, id := range m.Chunks {
		if !s.chunks.Has(id) {
			return fmt.Errorf("%w: chunk %s", ErrMissingChunk, id)
		}
	}
	return nil
}
