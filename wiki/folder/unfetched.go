package folder

import (
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/storage"
)

var errUnfetched = errors.New("folder: the content of the file is not at this node yet")

// unfetched holds the attachments that wait for a chunk. Their baselines stay as they are, so a gap in the folder never
// counts as a deletion. The zero value is ready, and its methods may be called concurrently.
type unfetched struct {
	mu      sync.Mutex
	byPath  map[string]awaitedChunk
	byChunk map[storage.ChunkID][]string
}

type awaitedChunk struct {
	id      storage.ChunkID
	isLarge bool // its file is
}

func (u *unfetched) add(git string, chunk awaitedChunk) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.byPath == nil {
		u.byPath, u.byChunk = map[string]awaitedChunk{}, map[storage.ChunkID][]string{}
	}
	u.byPath[git] = chunk
	u.byChunk[chunk.id] = append(u.byChunk[chunk.id], git)
}

func (u *unfetched) remove(git string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	chunk, found := u.byPath[git]
	if !found {
		return
	}
	delete(u.byPath, git)
	u.byChunk[chunk.id] = slices.DeleteFunc(u.byChunk[chunk.id], func(other string) bool { return other == git })
	if len(u.byChunk[chunk.id]) == 0 {
		delete(u.byChunk, chunk.id)
	}
	if len(u.byPath) == 0 { // a map keeps the memory of its largest size
		u.byPath, u.byChunk = nil, nil
	}
}

func (u *unfetched) get(git string) (chunk awaitedChunk, found bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	chunk, found = u.byPath[git]
	return chunk, found
}

func (u *unfetched) has(git string) bool {
	_, found := u.get(git)
	return found
}

// waitingFor returns the git paths that wait for a chunk.
func (u *unfetched) waitingFor(id storage.ChunkID) []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.byChunk[id])
}

func (u *unfetched) chunks() []storage.ChunkID {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Collect(maps.Keys(u.byChunk))
}

// count returns how many small and large attachments wait.
func (u *unfetched) count() (small, large int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, chunk := range u.byPath {
		if chunk.isLarge {
			large++
		}
	}
	return len(u.byPath) - large, large
}

// checkFetched returns errUnfetched if this node lacks a chunk of m. The git path is compared again when that has come.
func (f *Folder) checkFetched(git string, m *storage.Manifest) error {
	for _, id := range slices.Backward(m.Chunks) { // the last one arrives last
		if f.cfg.Store.HasChunk(id) {
			continue
		}
		f.unfetched.add(git, awaitedChunk{id, filesize.IsLarge(m.Size)})
		if f.cfg.Store.HasChunk(id) { // it has come just now
			f.jobs.Add(git, 0)
		}
		return errUnfetched
	}
	return nil
}

// chunkArrived has the attachments compared that have waited for a chunk.
func (f *Folder) chunkArrived(id storage.ChunkID) { f.jobs.AddAll(f.unfetched.waitingFor(id), 0) }

// addFetched finds the chunks that have come unannounced, as from a repair by hand.
func (f *Folder) addFetched() {
	for _, id := range f.unfetched.chunks() {
		if f.cfg.Store.HasChunk(id) {
			f.chunkArrived(id)
		}
	}
}

func (f *Folder) lacksRoom() bool { return f.cfg.LacksRoom != nil && f.cfg.LacksRoom() }

// mayStayUnfetched reports whether the attachment at a git path waits for a chunk that may not come soon.
func (f *Folder) mayStayUnfetched(git string) bool {
	chunk, found := f.unfetched.get(git)
	return found && (chunk.isLarge || f.lacksRoom())
}
