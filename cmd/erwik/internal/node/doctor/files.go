package doctor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// One check reads at most so much, and the next one continues behind it. The store's daily scrub reads all.
const (
	checkedBytes   = 32 << 20
	checkedCommits = 50_000
	arrivalsAtOnce = 500
	maxBroken      = 1000
)

// Files verifies attachments on demand, and has damaged ones fetched again. It has no goroutine, and is safe for
// concurrent use.
type Files struct {
	Store *storage.Store
	Fetch func(context.Context, storage.MissingChunk) error

	checking sync.Mutex
	position uint64 // the last arrival that was checked

	mu      sync.Mutex
	broken  map[storage.MissingChunk]string // chunks that were here, and the names of their files
	failure error
}

// Check continues the verification until ctx ends. It does nothing while another check runs.
func (f *Files) Check(ctx context.Context) {
	if !f.checking.TryLock() {
		return
	}
	defer f.checking.Unlock()
	err := f.verify(ctx)
	f.mu.Lock()
	f.failure = err
	maps.DeleteFunc(f.broken, f.isErased)
	broken := slices.Collect(maps.Keys(f.broken))
	f.mu.Unlock()
	for _, chunk := range broken {
		if len(f.Store.Members()) > 1 && !f.Store.HasChunk(chunk.ID) {
			f.Fetch(ctx, chunk) // Findings reports what is still missing
		}
	}
}

func (f *Files) verify(ctx context.Context) error {
	last, read := f.Store.LastArrival(), int64(0)
	for end := min(last, f.position+checkedCommits); f.position < end; {
		arrivals, next, err := f.Store.Arrivals(f.position, arrivalsAtOnce)
		if err != nil {
			return err
		}
		for _, arrival := range arrivals {
			if read >= checkedBytes || ctx.Err() != nil {
				return nil
			}
			f.position = arrival.Number
			size, err := f.verifyRevision(arrival)
			if err != nil {
				return err
			}
			read += size
		}
		f.position = next
	}
	if f.position >= last {
		f.position = 0
	}
	return nil
}

func (f *Files) verifyRevision(arrival storage.Arrival) (read int64, err error) {
	name, isFile := page.FileOfPath(arrival.Path)
	if !isFile {
		return 0, nil
	}
	revisions, err := f.Store.History(arrival.Path, arrival.Number+1, 1)
	if err != nil || len(revisions) == 0 || revisions[0].Kind != storage.KindFile {
		return 0, err
	}
	if awaited, err := f.Store.MissingBytes(arrival.Number); awaited > 0 || err != nil { // other findings have it
		return 0, err
	}
	text, err := f.Store.Content(revisions[0].Hash)
	if errors.Is(err, storage.ErrErased) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	manifest, err := storage.ParseManifest(text)
	if err != nil {
		return 0, err
	}
	whole := true
	for i, id := range manifest.Chunks {
		chunk, err := f.Store.OpenChunk(id)
		switch {
		case err == nil:
			chunk.Close()
		case errors.Is(err, storage.ErrNotFound):
			whole = false
			size := min(storage.MaxChunk, manifest.Size-int64(i)*storage.MaxChunk)
			f.noteBroken(storage.MissingChunk{ID: id, Size: int(size), Arrival: arrival.Number, Index: i}, string(name))
		default:
			return 0, err
		}
	}
	if !whole && !f.Store.DiskFull() {
		_, err = f.Store.RecheckChunks(revisions[0].Hash)
	}
	return manifest.Size, err
}

// isErased reports whether the revision that lacks a chunk no longer needs it.
func (f *Files) isErased(chunk storage.MissingChunk, name string) bool {
	revisions, err := f.Store.History(page.FileName(name).Path(), chunk.Arrival+1, 1)
	return err == nil && len(revisions) == 1 && revisions[0].Erased
}

func (f *Files) noteBroken(chunk storage.MissingChunk, name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.broken == nil {
		f.broken = map[storage.MissingChunk]string{}
	}
	if len(f.broken) < maxBroken {
		f.broken[chunk] = name
	}
}

// Findings names the attachments that checks have found damaged or gone since the start. backup is [Node.Backup].
func (f *Files) Findings(backup string) (all []api.Finding) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failure != nil {
		all = append(all, advise(api.LevelAct, "files", fmt.Sprint("they cannot be checked: ", f.failure), "check the disk"))
	}
	maps.DeleteFunc(f.broken, f.isErased)
	var lacking, back []string
	for chunk, name := range f.broken {
		if f.Store.HasChunk(chunk.ID) {
			back = append(back, name)
		} else {
			lacking = append(lacking, name)
		}
	}
	if len(lacking) > 0 {
		all = append(all, advise(api.LevelAct, "files", "damaged or gone on this disk, and no neighbor has sent them: "+listed(lacking),
			lostFileAdvice(slices.Min(lacking), backup)))
	}
	if len(back) > 0 {
		all = append(all, advise(api.LevelNote, "files", "damaged or gone on this disk, and replaced since: "+listed(back), "check the disk"))
	}
	return all
}

func listed(names []string) string {
	return words.List(slices.Compact(slices.Sorted(slices.Values(names))))
}

// incompleteNames returns the names of some attachments that lack chunks.
func incompleteNames(store *storage.Store) []string {
	return incompleteWhere(store, func(storage.Arrival) bool { return true })
}

func incompleteWhere(store *storage.Store, wanted func(storage.Arrival) bool) (names []string) {
	missing, _ := store.MissingChunks(storage.MissingChunk{}, maxBroken) // the count stands without names
	for _, chunk := range slices.CompactFunc(missing, func(a, b storage.MissingChunk) bool { return a.Arrival == b.Arrival }) {
		arrivals, _, _ := store.Arrivals(chunk.Arrival-1, 1)
		if len(arrivals) == 0 || arrivals[0].Number != chunk.Arrival {
			continue
		}
		if name, isFile := page.FileOfPath(arrivals[0].Path); isFile && wanted(arrivals[0]) {
			names = append(names, string(name))
		}
	}
	return names
}
