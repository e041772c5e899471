package storage

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// Upload is a file whose chunks are on the disk, but perhaps in no commit yet. It keeps those chunks from being
// removed. Save a commit with its Manifest, and then call Release, whether or not the save has succeeded.
type Upload struct {
	files      *fileStore
	checkSpace func(bytes int) error

	mu       sync.Mutex // guards the lists below while the file is read
	manifest Manifest
	held     []ChunkID          // chunks that must not be removed
	created  map[ChunkID]string // new chunks → their files
}

// Manifest returns the size, the checksum and the list of chunks of the uploaded file. Its encoding is the content of
// the commit that saves the file.
func (u *Upload) Manifest() *Manifest { return &u.manifest }

// upload returns an upload with durable chunks, which stay on the disk at least until it is released. fill writes the
// new ones to temporary files, which are moved into place only when it has ended. After an error, upload removes what it
// has written.
func (f *fileStore) upload(checkSpace func(bytes int) error, fill func(*Upload) error) (*Upload, error) {
	u := &Upload{files: f, checkSpace: checkSpace, created: make(map[ChunkID]string)}
	err := fill(u)
	if err == nil {
		err = u.moveChunks()
	}
	if err != nil {
		return nil, errors.Join(err, u.Release())
	}
	return u, nil
}

// addChunk enters data, whose hash is id, into the manifest as the chunk with the given index, and writes it to a temporary file that
// moveChunks will put in its place. It returns ErrDiskFull if there is no room. Several calls may run at once.
func (u *Upload) addChunk(ctx context.Context, index int, id ChunkID, data []byte) error {
	f := u.files
	if err := ctx.Err(); err != nil {
		return err
	}
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	if !u.enter(index, id) {
		return nil
	}
	if err := u.checkSpace(len(data)); err != nil {
		return err
	}
	path, err := f.chunks.Create(ctx, data)
	u.mu.Lock()
	defer u.mu.Unlock()
	u.created[id] = path
	return err
}

// enter puts id into the manifest at index. It reports whether the caller has to write that chunk, because it is new
// to both this upload and the store.
func (u *Upload) enter(index int, id ChunkID) (isNew bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	isRepeated := slices.Contains(u.manifest.Chunks, id)
	for len(u.manifest.Chunks) <= index {
		u.manifest.Chunks = append(u.manifest.Chunks, ChunkID{})
	}
	u.manifest.Chunks[index] = id
	return !isRepeated && !u.hold(id)
}

// hold reports whether the store already has the chunk with the given id. A chunk that no commit references yet is
// deleted when its last upload is released. So hold adds a reference from u to such a chunk, which keeps it until u is
// released too.
func (u *Upload) hold(id ChunkID) bool {
	f := u.files
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.chunks.Has(id) {
		return false
	}
	if _, unused := f.mu.unused[id]; unused {
		f.mu.unused[id]++
		u.held = append(u.held, id)
	}
	return true
}

// moveChunks turns the upload's temporary files into durable chunks, except those that a concurrent upload has stored
// meanwhile. Before it moves any, it lists them as unused in a synced batch, so that after a crash the next start
// removes the chunks whose commit was never saved.
func (u *Upload) moveChunks() error {
	f := u.files
	if !f.db.beginCall() {
		return ErrClosed
	}
	defer f.db.endCall()
	defer f.lockMove(slices.Collect(maps.Keys(u.created))...)()
	var moving []ChunkID
	batch := f.db.NewBatch()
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
		f.write.Lock()
		defer f.write.Unlock()
		return f.write.poison(errors.Join(errors.New("write keys of uploaded chunks"), err))
	}
	f.addUnused(moving)
	u.held = append(u.held, moving...)
	defer f.chunks.Show(moving)
	for _, id := range moving {
		if err := f.chunks.Move(u.created[id], id); err != nil {
			return err
		}
		delete(u.created, id)
	}
	return f.finishMove(moving)
}

// Release ends the upload. It removes the upload's temporary files, and those of its chunks that neither a commit nor
// another upload needs. So the file stays if it was saved, and leaves nothing behind if it was not.
func (u *Upload) Release() error {
	f := u.files
	if !f.db.beginCall() {
		return ErrClosed // the next start removes them
	}
	defer f.db.endCall()
	var err error
	for _, path := range u.created {
		err = errors.Join(err, f.dir.fs.Remove(path))
	}
	u.created = nil
	if !slices.ContainsFunc(u.held, f.isUnused) { // as after each save, so that no release waits for the moves of others
		u.held = nil
		return err
	}
	f.moveMu.Lock()
	defer f.moveMu.Unlock()
	unused := u.releaseChunks()
	defer f.chunks.Show(unused)
	return errors.Join(err, f.removeChunks(unused))
}

// releaseChunks gives up the upload's claim on its chunks, and returns those that no commit or other upload needs. It
// hides them under the write lock, so that no concurrent save names them before the caller removes them. The caller
// holds moveMu.
func (u *Upload) releaseChunks() (unused []ChunkID) {
	f := u.files
	f.write.Lock() // a concurrent save may need a chunk
	defer f.write.Unlock()
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range u.held {
		if n, found := f.mu.unused[id]; found && n > 1 {
			f.mu.unused[id] = n - 1
		} else if found {
			delete(f.mu.unused, id)
			f.chunks.Hide(id)
			unused = append(unused, id)
		}
	}
	u.held = nil
	return unused
}
