package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage/format"
)

// The keys of files and their chunks.
const (
	keyMissingChunk   = 0x0c // arrival, index → chunk, size: a missing chunk of that commit
	keyMissingByChunk = 0x0d // chunk, arrival, index → nothing: the same, by chunk
	keyUnusedChunk    = 0x0e // chunk → nothing: a chunk that no commit names yet
	keyFilePath       = 0x0f // path of a file with heads → nothing
)

// missingChunkKey appends to dst the key which says that chunk number index of a file is missing. arrival is the serial
// number of the file's commit on this node. All such keys of one commit share their first 9 bytes.
func missingChunkKey(dst []byte, arrival uint64, index int) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, keyMissingChunk), arrival)
	return binary.BigEndian.AppendUint16(dst, uint16(index))
}

// missingByChunkKey appends to dst the key which says that a file lacks the chunk id at position index. arrival is the
// local serial number of the file's commit. These keys sort by id, so a fetched chunk finds all files that wait for it.
func missingByChunkKey(dst []byte, id ChunkID, arrival uint64, index int) []byte {
	dst = append(append(dst, keyMissingByChunk), id[:]...)
	dst = binary.BigEndian.AppendUint64(dst, arrival)
	return binary.BigEndian.AppendUint16(dst, uint16(index))
}

// unusedChunkKey appends to dst the key which says that no commit names the chunk id. A start removes all chunks that
// have such a key.
func unusedChunkKey(dst []byte, id ChunkID) []byte {
	return append(append(dst, keyUnusedChunk), id[:]...)
}

// MissingChunk is a chunk that the commit of a file names, and that this node has yet to fetch. A chunk that several
// files lack is listed once for each use.
type MissingChunk struct {
	ID      ChunkID
	Size    int
	Arrival uint64 // arrival of the commit
	Index   int    // index of the chunk in the file
}

// parseMissingChunk decodes an entry of the list of missing chunks. key is a whole key from missingChunkKey, and value
// holds the chunk's id and size. A wrong length gives ErrCorrupt.
func parseMissingChunk(key, value []byte) (m MissingChunk, err error) {
	if len(key) != 11 || len(value) != len(m.ID)+4 {
		return m, fmt.Errorf("%w: missing chunk of %d and %d bytes", ErrCorrupt, len(key), len(value))
	}
	m.Arrival, m.Index = binary.BigEndian.Uint64(key[1:]), int(binary.BigEndian.Uint16(key[9:]))
	copy(m.ID[:], value)
	m.Size = int(binary.BigEndian.Uint32(value[len(m.ID):]))
	return m, nil
}

// missingChunks returns one page of the list of chunks that have yet to be fetched, with at most limit entries. The
// cursor, after, is the last entry of the previous page, or zero for the first page. Files are listed newest first, and
// the chunks of each file in their natural order.
func (f *fileStore) missingChunks(after MissingChunk, limit int) ([]MissingChunk, error) {
	if !f.db.beginCall() {
		return nil, ErrClosed
	}
	defer f.db.endCall()
	var all []MissingChunk
	upper := []byte{keyMissingChunk + 1}
	if after.Arrival != 0 {
		upper = missingChunkKey(nil, after.Arrival, 0)
		rest, err := f.missingOf(after.Arrival)
		if err != nil {
			return nil, fmt.Errorf("list missing chunks: %w", err)
		}
		all = slices.DeleteFunc(rest, func(m MissingChunk) bool { return m.Index <= after.Index })
	}
	older, err := f.missingBelow(upper, limit-len(all))
	if err != nil {
		return nil, fmt.Errorf("list missing chunks: %w", err)
	}
	all = append(all, older...)
	return all[:min(len(all), limit)], nil
}

// missingBelow returns the missing chunks of whole files whose keys are less than upper, in the order of missingChunks,
// until it has at least count. It only steps backwards, since a seek for each file would cost ten times as much.
func (f *fileStore) missingBelow(upper []byte, count int) (all []MissingChunk, err error) {
	it, err := newIterator(f.db, []byte{keyMissingChunk}, upper)
	if err != nil {
		return nil, f.db.wrapError(err)
	}
	first := 0 // where the last file in all begins
	for valid := count > 0 && it.Last(); valid; valid = it.Prev() {
		m, err := parseMissingChunk(it.Key(), it.Value())
		if err != nil {
			return nil, errors.Join(err, it.Close())
		}
		if len(all) > 0 && m.Arrival != all[first].Arrival {
			if len(all) >= count {
				break
			}
			slices.Reverse(all[first:])
			first = len(all)
		}
		all = append(all, m)
	}
	slices.Reverse(all[first:])
	return all, f.db.wrapError(it.Close())
}

// missingOf returns the missing chunks of one file, in their order. arrival is the local serial number of its commit.
func (f *fileStore) missingOf(arrival uint64) (chunks []MissingChunk, err error) {
	prefix := missingChunkKey(nil, arrival, 0)[:9]
	err = f.db.scan(prefix, func(key, value []byte) error {
		m, err := parseMissingChunk(slices.Concat(prefix, key), value)
		chunks = append(chunks, m)
		return err
	})
	return chunks, err
}

// missingBytes adds up the sizes of a file's chunks that have yet to be fetched. arrival is the local serial number of
// the file's commit. The result is 0 for a complete file, and for an unknown number.
func (f *fileStore) missingBytes(arrival uint64) (bytes int64, err error) {
	if !f.db.beginCall() {
		return 0, ErrClosed
	}
	defer f.db.endCall()
	chunks, err := f.missingOf(arrival)
	for _, m := range chunks {
		bytes += int64(m.Size)
	}
	return bytes, err
}

// isMissingChunk reports whether the chunk id is listed as missing for any commit, and so is worth fetching. It asks
// the database, not the folder of chunks.
func (f *fileStore) isMissingChunk(id ChunkID) (bool, error) {
	return f.db.hasPrefix(missingByChunkKey(nil, id, 0, 0)[:1+len(id)])
}

// findMissingChunk returns the newest entry for the chunk id in the list of missing chunks, or ErrNotFound.
func (f *fileStore) findMissingChunk(id ChunkID) (m MissingChunk, err error) {
	if !f.db.beginCall() {
		return m, ErrClosed
	}
	defer f.db.endCall()
	var key []byte
	err = f.db.scan(missingByChunkKey(nil, id, 0, 0)[:1+len(id)], func(place, _ []byte) error {
		key = append([]byte{keyMissingChunk}, place...)
		return nil
	})
	if err == nil && key != nil {
		err = f.db.scan(key, func(_, value []byte) (err error) {
			m, err = parseMissingChunk(key, value)
			return err
		})
	}
	if err == nil && m.Arrival == 0 {
		err = ErrNotFound
	}
	return m, err
}

// isIncomplete reports whether chunks of a file have yet to be fetched. arrival is the local serial number of the
// file's commit. It returns false for a commit that has no chunks.
func (f *fileStore) isIncomplete(arrival uint64) (bool, error) {
	return f.db.hasPrefix(missingChunkKey(nil, arrival, 0)[:9])
}

// countIncomplete sets f.incomplete to the number of commits with missing chunks when the store opens. It also takes
// chunks off the list that are on the disk after all: the list is updated without a sync, so a crash can leave it
// behind the disk.
func (f *fileStore) countIncomplete() error {
	batch := f.db.NewBatch()
	defer batch.Close()
	f.incomplete = 0
	last := uint64(0)
	err := f.db.scan([]byte{keyMissingChunk}, func(key, value []byte) error {
		m, err := parseMissingChunk(append([]byte{keyMissingChunk}, key...), value)
		if err != nil {
			return err
		}
		if f.chunks.Has(m.ID) {
			return deleteMissing(batch, m)
		}
		if m.Arrival != last {
			f.incomplete++
			last = m.Arrival
		}
		return nil
	})
	if err != nil || f.dir.readOnly {
		return err
	}
	return f.db.commitUnsynced(batch)
}

// deleteMissing adds to batch the deletion of both keys that list m as missing: the key by commit, and the key by
// chunk.
func deleteMissing(batch pebbleBatch, m MissingChunk) error {
	return errors.Join(
		batch.Delete(missingChunkKey(nil, m.Arrival, m.Index), nil),
		batch.Delete(missingByChunkKey(nil, m.ID, m.Arrival, m.Index), nil))
}

// chunkArrived takes a chunk that is now on the disk off the list of missing chunks, and updates the number of
// incomplete files. The chunk may have come from a local upload of the same bytes. If a file was waiting for it, it is
// then marked as used, so that releasing the upload does not delete it. chunkArrived takes the write lock.
func (f *fileStore) chunkArrived(id ChunkID) error {
	f.write.Lock()
	defer f.write.Unlock()
	batch := f.db.NewBatch()
	defer batch.Close()
	files := make(map[uint64]bool)
	prefix := missingByChunkKey(nil, id, 0, 0)[:1+len(id)]
	err := f.db.scan(prefix, func(key, _ []byte) error {
		if len(key) != 10 {
			return fmt.Errorf("%w: key of a missing chunk has %d bytes", ErrCorrupt, len(prefix)+len(key))
		}
		m := MissingChunk{ID: id, Arrival: binary.BigEndian.Uint64(key), Index: int(binary.BigEndian.Uint16(key[8:]))}
		files[m.Arrival] = true
		return deleteMissing(batch, m)
	})
	if err != nil || len(files) == 0 {
		return err
	}
	if f.isUnused(id) { // from now on it belongs to a commit
		f.markUsed([]ChunkID{id})
		err = batch.Delete(unusedChunkKey(nil, id), nil)
	}
	if err = errors.Join(err, f.db.commitUnsynced(batch)); err != nil {
		return err
	}
	for arrival := range files {
		incomplete, err := f.isIncomplete(arrival)
		if err != nil {
			return err
		}
		if !incomplete {
			f.incomplete--
		}
	}
	return nil
}

// recheckChunks compares the manifest of the commit h with the disk, lists the absent chunks as missing so that they
// are fetched again, and returns their number. If the file was complete until now, it also notes that for
// [Losses.WasWhole]. An erased file lacks nothing. recheckChunks takes the write lock.
func (f *fileStore) recheckChunks(h Hash) (missing int, err error) {
	if !f.db.beginCall() {
		return 0, ErrClosed
	}
	defer f.db.endCall()
	if f.dir.readOnly {
		return 0, ErrDiskFull
	}
	f.write.Lock()
	defer f.write.Unlock()
	p, err := f.db.readLocation(h)
	if err != nil {
		return 0, fmt.Errorf("check chunks of commit %s: %w", h, err)
	}
	if f.erased.set.Load().IsStub(h) {
		return 0, nil
	}
	content, err := f.db.readContent(p)
	if err != nil {
		return 0, fmt.Errorf("check chunks of commit %s: %w", h, err)
	}
	m, err := format.ParseManifest(content)
	if err != nil {
		return 0, err
	}
	before, err := f.isIncomplete(p.arrival)
	if err != nil {
		return 0, err
	}
	batch := f.db.NewBatch()
	defer batch.Close()
	if missing, err = f.writeMissingChunks(batch, m, p.arrival); err != nil {
		return 0, err
	}
	if missing > 0 && !before {
		if err := batch.Set(lostContentKey(h), []byte{1}, nil); err != nil {
			return 0, err
		}
		f.incomplete++
	}
	return missing, f.db.commitUnsynced(batch)
}

// lostContentKey returns the key which says that the file of the commit h was complete on this node, and then lost
// chunks. The key lies among the values of [State], because a repair carries those over to the new database.
func lostContentKey(h Hash) []byte {
	return append([]byte{keyState}, "storage/lost-content/"+h.String()...)
}

// writeMissingChunks finds the chunks in the manifest m that are not on the disk, and returns their number. For each
// one it adds keys to batch that queue the chunk for fetching. arrival is the local serial number of the file's commit.
// The caller holds the write lock, and updates the count of incomplete files.
func (f *fileStore) writeMissingChunks(batch pebbleBatch, m *Manifest, arrival uint64) (missing int, err error) {
	var key [64]byte
	var value [len(ChunkID{}) + 4]byte
	for i, id := range m.Chunks {
		if f.chunks.Has(id) {
			continue
		}
		missing++
		copy(value[:], id[:])
		binary.BigEndian.PutUint32(value[len(id):], uint32(m.ChunkSize(i)))
		err = errors.Join(err,
			batch.Set(missingChunkKey(key[:0], arrival, i), value[:], nil),
			batch.Set(missingByChunkKey(key[:0], id, arrival, i), nil, nil))
	}
	return missing, err
}

// dropMissingChunks ends the fetching of files that are being erased; arrivals has the local serial numbers of their
// commits. It adds to batch the deletion of all entries for their missing chunks, and returns how many of the files had
// any. The caller holds the write lock.
func (f *fileStore) dropMissingChunks(batch pebbleBatch, arrivals map[uint64]bool) (int, error) {
	incomplete := 0
	for arrival := range arrivals {
		chunks, err := f.missingOf(arrival)
		for _, m := range chunks {
			err = errors.Join(err, deleteMissing(batch, m))
		}
		if err != nil {
			return 0, err
		}
		if len(chunks) > 0 {
			incomplete++
		}
	}
	return incomplete, nil
}
