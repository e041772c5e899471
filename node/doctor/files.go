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
	begun    begunFile

	mu      sync.Mutex
	broken  map[storage.MissingChunk]string // chunks that were here, and the names of their files
	failure error
}

// begunFile is the revision in which a check has stopped.
type begunFile struct {
	arrival uint64
	chunks  int // that are checked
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
		if ctx.Err() == nil && len(f.Store.Members()) > 1 && !f.Store.HasChunk(chunk.ID) {
			f.Fetch(ctx, chunk) // Findings reports what is still missing
		}
	}
}

func (f *Files) verify(ctx context.Context) error {
	last, left := f.Store.LastArrival(), int64(checkedBytes)
	for end := min(last, f.position+checkedCommits); f.position < end; {
		arrivals, next, err := f.Store.Arrivals(f.position, arrivalsAtOnce)
		if err != nil {
			return err
		}
		for _, arrival := range arrivals {
			if left <= 0 || ctx.Err() != nil {
				return nil
			}
			finished, err := f.verifyRevision(ctx, arrival, &left)
			if !finished && err == nil {
				return nil
			}
			f.position, f.begun = arrival.Number, begunFile{} // also after an error, or it would hide all later files
			if err != nil {
				return err
			}
		}
		f.position = next
	}
	if f.position >= last {
		f.position = 0
	}
	return nil
}

// verifyRevision reads the chunks of a file from where the last check has stopped, and takes their sizes from left. It
// stops when nothing is left, or ctx ends.
func (f *Files) verifyRevision(ctx context.Context, arrival storage.Arrival, left *int64) (finished bool, err error) {
	commit, manifest, err := f.manifestOf(arrival)
	if err != nil || manifest == nil {
		return true, err
	}
	if f.begun.arrival != arrival.Number {
		if awaited, err := f.Store.MissingBytes(arrival.Number); awaited > 0 || err != nil { // other findings have it
			return true, err
		}
		f.begun = begunFile{arrival: arrival.Number}
	}
	whole := true
	for ; f.begun.chunks < len(manifest.Chunks) && *left > 0 && ctx.Err() == nil; f.begun.chunks++ {
		i := f.begun.chunks
		m := storage.MissingChunk{ID: manifest.Chunks[i], Size: manifest.ChunkSize(i), Arrival: arrival.Number, Index: i}
		*left -= int64(m.Size)
		chunk, err := f.Store.OpenChunk(m.ID)
		switch {
		case err == nil:
			chunk.Close()
		case errors.Is(err, storage.ErrNotFound):
			whole = false
			f.noteBroken(m, arrival.Path)
		default:
			return true, err
		}
	}
	if !whole && !f.Store.DiskFull() {
		_, err = f.Store.RecheckChunks(commit)
	}
	return f.begun.chunks == len(manifest.Chunks), err
}

// manifestOf returns the commit of an arrival and its manifest, which is nil unless it is an attachment with content.
func (f *Files) manifestOf(arrival storage.Arrival) (commit storage.Hash, manifest *storage.Manifest, err error) {
	if _, isFile := page.FileOfPath(arrival.Path); !isFile {
		return commit, nil, nil
	}
	revisions, err := f.Store.History(arrival.Path, arrival.Number+1, 1)
	if err != nil || len(revisions) == 0 || revisions[0].Kind != storage.KindFile {
		return commit, nil, err
	}
	commit = revisions[0].Hash
	text, err := f.Store.Content(commit)
	if errors.Is(err, storage.ErrErased) {
		return commit, nil, nil
	}
	if err != nil {
		return commit, nil, err
	}
	manifest, err = storage.ParseManifest(text)
	return commit, manifest, err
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

// Findings names the attachments that checks have found damaged or lost since the start. backup is [Node.Backup].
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
	if len(lacking) > 0 { // whether to give them up is for incompleteFinding to say, which knows the transfers
		text := "the disk has damaged or lost a revision of " + listed(lacking) + ", and no neighbor has sent it"
		all = append(all, explained(helpMissing, advise(api.LevelAct, "files", text, "check the disk. Then "+recoveryAdvice(backup))))
	}
	if len(back) > 0 {
		all = append(all, advise(api.LevelNote, "files", "damaged or lost by the disk, and replaced since: "+listed(back), "check the disk"))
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

// incompleteWhere is incompleteNames for the revisions with wanted arrivals.
func incompleteWhere(store *storage.Store, wanted func(storage.Arrival) bool) (names []string) {
	for _, r := range missingRevisions(store) {
		if wanted(storage.Arrival{Number: r.Arrival, Path: r.Path}) {
			names = append(names, r.Path)
		}
	}
	return names
}
