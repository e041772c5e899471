package carry

import (
	"cmp"
	"errors"
	"io"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/storage"
)

// This file delivers the contents of files.

// attachment is a commit that names chunks.
type attachment struct {
	time     int64
	log      storage.LogID
	sequence uint64
	chunks   chunkList
}

func chunksOf(r storage.Record) chunkList {
	if !r.Kind.HasChunks() {
		return nil
	}
	manifest, err := storage.ParseManifest(r.Content)
	if err != nil { // a stub, or an invalid commit
		return nil
	}
	return manifest.Chunks
}

func (d *delivery) noteFile(r storage.Record) {
	if chunks := chunksOf(r); chunks != nil {
		d.files[r.Hash] = attachment{r.Committer.Time, r.Log, r.Sequence, chunks}
	}
}

// wantedChunks returns those that are here and that a receiver lacks, with their sizes: those of new small files,
// those that it has asked for, and those of new large files. The newest files come first. The list may
// repeat one, or have one without a size. Those that are missing here, too, are noted in d.absent.
func (d *delivery) wantedChunks(n need) (order chunkList, sizes map[storage.ChunkID]int64) {
	store, held := d.cfg.Store, n.held()
	newestFirst := func(a, b attachment) int {
		return cmp.Or(cmp.Compare(b.time, a.time), cmp.Compare(b.sequence, a.sequence))
	}
	var large chunkList
	for _, a := range slices.SortedFunc(maps.Values(d.files), newestFirst) {
		switch {
		case a.sequence <= held[a.log]:
		case filesize.IsLarge(int64(len(a.chunks)) * storage.MaxChunk):
			large = append(large, a.chunks...)
		default:
			order = append(order, a.chunks...)
		}
	}
	order = slices.Concat(order, n.chunks, large)
	sizes = map[storage.ChunkID]int64{}
	for _, id := range order {
		if _, size, err := store.ReadChunkAt(id, storage.MaxChunk, nil); err == nil { // at the end, nothing is read
			sizes[id] = size
		} else {
			d.absent[id] = true
		}
	}
	erased := store.Erased()
	for commit := range erased.All() { // hidden files keep their chunks until they are destroyed
		if erased.IsStub(commit) {
			continue
		}
		if r, err := store.Record(commit); err == nil {
			for _, id := range chunksOf(r) {
				delete(sizes, id)
				delete(d.absent, id)
			}
		}
	}
	return order, sizes
}

func (d *delivery) writeChunks(n need, room *share) error {
	order, wanted := d.wantedChunks(n)
	maps.Copy(d.wanted, wanted)
	maps.DeleteFunc(wanted, func(id storage.ChunkID, _ int64) bool { return d.chunks[id] })
	d.reuseChunks(wanted, room)
	parts := d.out.parts(kindChunks, func(i item) { d.chunks[i.chunk] = true })
	total := len(wanted)
	for _, id := range order {
		size, isWanted := wanted[id]
		if !isWanted {
			continue
		}
		if !room.take(size) {
			return cmp.Or(parts.flush(), errShareUsed)
		}
		delete(wanted, id)
		d.progress(api.CarryProgress{Stage: "writing files", Done: total - len(wanted), Total: total})
		data, err := d.readChunk(id, size)
		if errors.Is(err, storage.ErrNotFound) { // it is damaged here, and counts as left
			continue
		}
		if err != nil {
			return err
		}
		if err := parts.add(item{data: data, chunk: id}); err != nil {
			return err
		}
	}
	return parts.flush()
}

// reuseChunks keeps the intact parts of which all is still wanted, and takes their chunks out of wanted.
func (d *delivery) reuseChunks(wanted map[storage.ChunkID]int64, room *share) {
	for _, f := range slices.Clone(d.out.spare) {
		if slices.ContainsFunc(f.Chunks, func(id storage.ChunkID) bool { return wanted[id] == 0 }) {
			continue
		}
		if f.size == 0 {
			d.stick.body(f)
		}
		if f.err != nil || !room.fits(int64(f.size)) || !d.out.reuse(f) {
			continue
		}
		room.take(int64(f.size))
		for _, id := range f.Chunks {
			d.chunks[id] = true
			delete(wanted, id)
		}
	}
}

func (d *delivery) readChunk(id storage.ChunkID, size int64) ([]byte, error) {
	chunk, err := d.cfg.Store.OpenChunk(id)
	if err != nil {
		return nil, err
	}
	defer chunk.Close()
	data := make([]byte, size)
	_, err = io.ReadFull(io.NewSectionReader(chunk, 0, size), data)
	return data, err
}
