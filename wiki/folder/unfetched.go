package folder

import (
	"errors"
	"maps"
	"time"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// The missing attachments that are large, or that the node has no room for, are looked for again after unfetchedPause,
// and unfetchedPauseEach for each.
const (
	unfetchedPause     = time.Second
	unfetchedPauseEach = time.Millisecond
)

var errUnfetched = errors.New("folder: the file is missing at this node for a long time")

// awaitChunk returns why the attachment of size bytes at git cannot be written while the node lacks the chunk id. Its
// baseline stays as it is, so the gap in the folder never counts as a deletion.
func (f *Folder) awaitChunk(git string, id storage.ChunkID, size int64) error {
	if !filesize.IsLarge(size) && (f.cfg.LacksRoom == nil || !f.cfg.LacksRoom()) {
		return errWait // it comes soon
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.unfetched[git] = id
	return errUnfetched
}

// watchUnfetched has each attachment of awaitChunk compared again when its chunk has arrived.
func (f *Folder) watchUnfetched() {
	var unfetched map[string]storage.ChunkID
	for task.Sleep(f.ctx, unfetchedPause+time.Duration(len(unfetched))*unfetchedPauseEach) {
		f.mu.Lock()
		unfetched = maps.Clone(f.unfetched)
		f.mu.Unlock()
		for git, id := range unfetched {
			if f.cfg.Store.HasChunk(id) {
				f.jobs.Add(git, 0)
			}
		}
	}
}

// notUnfetched ends the wait of awaitChunk for the path git.
func (f *Folder) notUnfetched(git string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.unfetched, git)
}
