package files

import (
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

const (
	// movingTime is for how long after their last piece files count as moving.
	movingTime = 5 * time.Minute
	// assumedFileRate is in bytes a second, until a piece has crossed.
	assumedFileRate = 150
)

// Describe adds the missing files to an own line: if they are crossing it, or if no other site can have them.
func (f *Fetcher) Describe(line *api.Line, from storage.NodeID, onlySource bool) {
	f.mu.Lock()
	rate, last := f.peer(from).slowRate, f.peer(from).slowPieceAt
	f.mu.Unlock()
	if line.Speed == 0 {
		line.Speed = int64(rate)
	}
	line.In.FilesMoving = time.Since(last) < movingTime
	if !line.In.FilesMoving && !onlySource {
		return
	}
	if rate == 0 {
		rate = assumedFileRate
	}
	line.In.Files = f.store.Stats().Incomplete
	line.In.FileBytes = f.MissingBytes()
	line.In.Time += float64(line.In.FileBytes) / rate
}

// MissingBytes adds up the first maxScan missing chunks.
func (f *Fetcher) MissingBytes() (bytes int64) {
	store := f.store
	missing, err := store.MissingChunks(storage.MissingChunk{}, maxScan)
	if err != nil {
		f.log.Error("list missing chunks", "err", err)
	}
	counted := map[storage.ChunkID]bool{}
	for _, m := range missing {
		if !counted[m.ID] {
			counted[m.ID] = true
			bytes += max(0, int64(m.Size)-store.PartSize(m.ID))
		}
	}
	return bytes
}
