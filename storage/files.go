package storage

import (
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/storage/chunk"
	"github.com/erwik/erwik/storage/format"
)

// fileStore is the part of the store that keeps the bytes of files. The commit of a file holds only a manifest, which
// lists chunks by their SHA-256. The chunks lie outside the database, and may arrive before the commit (an upload) or
// after it (a fetch from a neighbor). So fileStore tracks "unused" chunks, which no commit names, and "missing" chunks,
// which a commit names but the disk lacks.
//
// Invariants:
//  1. A new chunk counts as present only once it is durable.
//  2. An uploaded chunk is durably listed as unused before it moves to its place. The batch of the first commit that
//     names the chunk deletes that entry. So a start can remove all chunks that are listed as unused.
//  3. Each missing chunk is listed twice, by commit and by chunk. Both keys change in one batch, under the write lock.
//     incomplete counts the commits with such keys.
//  4. In an open store, an unneeded chunk is hidden under the write lock before it is removed. A save checks its chunks
//     under that lock, so it never names a chunk that is about to go.
//
// Lock order: moveMu, moving in ascending order, the write lock, mu. Erase and Purge also hold moveMu while they remove chunks.
type fileStore struct {
	dir    *directory
	db     *database
	write  *writeLock
	erased *erasedState // only read

	chunks     *chunk.Dir
	incomplete int             // commits with missing chunks; guarded by write
	moveMu     sync.RWMutex    // held for reading while chunks move to their place, and for writing while they are removed
	moving     [256]sync.Mutex // held while a chunk moves, by its first byte
	arrivals   chunkWatchers
	throttleMu sync.Mutex          // held, with no other lock, while an upload yields to saves
	writers    *semaphore.Weighted // the goroutines that write chunks for long uploads
	buffers    sync.Pool           // of *[]byte, for those chunks
	mu         struct {
		sync.Mutex
		unused map[ChunkID]int // chunks without a commit → number of uploads that need them
	}
}

// open prepares the folder of chunks when the store opens, and cleans up after a crash: it removes unfinished uploads,
// chunks that no commit names, and partly fetched chunks that no commit lacks any more. Then it counts the files with
// missing chunks.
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

// removeChunks deletes the chunks ids, which no commit names. It removes the files first and their entries in the list
// of unused chunks second, so that the next start can finish the work after a crash. If the files cannot be removed, it
// remembers ids for removeLeftovers. The caller holds moveMu, unless the store is opening.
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

// addLeftovers remembers the chunks ids, whose removal has failed, as unused chunks that no upload holds.
// removeLeftovers will try again, unless a commit or an upload has come to need them by then.
func (f *fileStore) addLeftovers(ids []ChunkID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range ids {
		if _, known := f.mu.unused[id]; !known {
			f.mu.unused[id] = 0
		}
	}
}

// removeLeftovers retries the deletion of chunks that could not be deleted earlier, unless a commit or an upload needs
// them now. [Store.Purge] calls it, because such chunks may hold content that was ordered erased. The caller holds
// moveMu, but not the write lock.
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

// lockMove keeps others from moving the chunks ids, and from removing any chunk, until unlock is called. Other chunks may
// move meanwhile, so that files which arrive together share their syncs.
func (f *fileStore) lockMove(ids ...ChunkID) (unlock func()) {
	var firsts []byte
	for _, id := range ids {
		firsts = append(firsts, id[0])
	}
	slices.Sort(firsts)
	firsts = slices.Compact(firsts)
	f.moveMu.RLock()
	for _, first := range firsts {
		f.moving[first].Lock()
	}
	return func() {
		for _, first := range firsts {
			f.moving[first].Unlock()
		}
		f.moveMu.RUnlock()
	}
}

// finishMove completes the arrival of the chunks ids, which have just been renamed to their final paths. It syncs their
// folders, lets readers see the chunks, and takes them off the list of missing chunks. The caller has called lockMove,
// and does not hold the write lock.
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
		f.arrivals.tell(id)
	}
	return nil
}

// openChunk opens the chunk id after checking its bytes against id, which is their SHA-256. It returns ErrNotFound if
// the chunk is absent or damaged, and moves a damaged one aside. The caller closes the result.
func (f *fileStore) openChunk(id ChunkID) (*Chunk, error) {
	if !f.db.beginCall() {
		return nil, ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.Read(id)
}

// readChunkAt reads part of a chunk into b, starting at the given offset. It returns the number of bytes read and the
// size of the whole chunk. Only a read at offset 0 verifies the chunk's hash, because the neighbor that fetches the
// chunk verifies it again.
func (f *fileStore) readChunkAt(id ChunkID, at int64, b []byte) (n int, size int64, err error) {
	if !f.db.beginCall() {
		return 0, 0, ErrClosed
	}
	defer f.db.endCall()
	return f.chunks.ReadRange(id, at, b)
}

// noteApplied updates the in-memory bookkeeping of chunks after a batch of commits was written. The arguments are the
// number of files in the batch that still lack chunks, and the uploaded chunks that a commit now references for the
// first time. Those chunks are kept from now on. The caller holds the write lock.
func (f *fileStore) noteApplied(incomplete int, used []ChunkID) {
	f.incomplete += incomplete
	f.markUsed(used)
}

// noteErased updates the in-memory bookkeeping of chunks after files were permanently erased. The first argument is how
// many of these files were still being fetched. The second is the set of chunks that the caller is about to delete.
// They are made to look absent, so that no concurrent save references them. The caller holds moveMu and the write lock.
func (f *fileStore) noteErased(incomplete int, unneeded map[ChunkID]bool) {
	f.incomplete -= incomplete
	for id := range unneeded {
		f.chunks.Hide(id)
	}
}

// addUnused records that no commit names the newly uploaded chunks ids yet, and that exactly one upload holds each of
// them. Releasing the last upload that holds such a chunk removes it.
func (f *fileStore) addUnused(ids []ChunkID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range ids {
		f.mu.unused[id] = 1
	}
}

// isUnused reports whether the chunk id is listed as belonging to no commit, as it is between its upload and the save
// of its file. It returns false for an unknown chunk.
func (f *fileStore) isUnused(id ChunkID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, unused := f.mu.unused[id]
	return unused
}

// markUsed takes the chunks ids off the list of unused chunks in memory, because a commit names them now. Releasing
// their uploads will no longer remove them. The caller holds the write lock, and deletes the matching keys.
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

// checkChunks returns ErrMissingChunk unless each chunk of the manifest in content is on the disk, or is named by an
// earlier commit. A save calls it under the write lock, so that this node never acknowledges new content whose bytes it
// lacks. But it can rename, copy and restore the files that it has no room for.
func (f *fileStore) checkChunks(content []byte) error {
	m, err := format.ParseManifest(content)
	if err != nil {
		return err
	}
	for _, id := range m.Chunks {
		if f.chunks.Has(id) {
			continue
		}
		named, err := f.isMissingChunk(id)
		if err != nil {
			return err
		}
		if !named {
			return fmt.Errorf("%w: chunk %s", ErrMissingChunk, id)
		}
	}
	return nil
}

// isLargeFile reports whether content is the manifest of a file above MaxFile.
func isLargeFile(content []byte) bool {
	m, err := format.ParseManifest(content)
	return err == nil && filesize.IsLarge(m.Size)
}

// indexFile adds to the batch what the commit of a file means for its chunks. content is the file's list of chunks, and
// arrival the commit's serial number on this node. Chunks that the disk lacks are listed as missing, so that they are
// fetched. Uploaded chunks are no longer listed as unused, so that they are kept.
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
