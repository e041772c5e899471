package files

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/storage"
)

const (
	// maxListed bounds the missing chunks that the fetcher knows at a time.
	maxListed = 16384
	// listEvery is how often they are listed without a reason. A stick or an erasure may have changed them.
	listEvery = 2 * time.Second
	// After each pass over the list comes a pause of minPause, and of pausePerChunk for each chunk in it.
	minPause      = 2 * time.Millisecond
	pausePerChunk = 20 * time.Microsecond

	// The readAhead chunks after one that a reader wants go ahead of the backlog too, for readAheadTime, and while
	// fewer than maxReadAhead do.
	readAhead     = 16
	readAheadTime = 30 * time.Second
	maxReadAhead  = 256
)

var errUnavailable = errors.New("cluster: no reachable neighbor has this part of the file")

// chunk is a missing chunk. Fetcher.mu guards it.
type chunk struct {
	storage.MissingChunk
	stored    int         // bytes, as far as known
	furthest  int         // the most that was ever stored
	transfers []*transfer // a second one tries to take over
	retries   map[storage.NodeID]retry
	listedAt  time.Time
	doneAt    time.Time // when it arrived, or ceased to be wanted

	readers     []chan struct{} // each is closed when it has arrived, or no neighbor has it
	urgentUntil time.Time
	askedAt     time.Time // by the last reader

	writing chan struct{} // see lockPart
}

// retry says when a neighbor is asked again after a failure.
type retry struct {
	at       time.Time
	failures int
}

func (c *chunk) isDone() bool { return !c.doneAt.IsZero() }

// lockPart lets one goroutine at a time change the chunk's part on the disk. The caller must not hold Fetcher.mu.
func (c *chunk) lockPart() (unlock func()) {
	c.writing <- struct{}{}
	return func() { <-c.writing }
}

func (c *chunk) wakeReaders() {
	for _, reader := range c.readers {
		close(reader)
	}
	c.readers = nil
}

// backlog holds the missing chunks. Fetcher.mu guards all but outdated.
type backlog struct {
	byID      map[storage.ChunkID]*chunk
	list      []*chunk // of the newest files first
	urgent    []*chunk // in the order in which readers have asked
	listedAt  time.Time
	truncated bool        // more chunks are missing than the list has
	outdated  atomic.Bool // the store has other chunks

	changed   bool // chunks that a neighbor has passed over may be for it now
	rewoundAt time.Time
}

// pause keeps the passes over a long list from taking all of a processor.
func (b *backlog) pause() time.Duration { return minPause + time.Duration(len(b.list))*pausePerChunk }

// add returns the chunk that the store has found missing at some moment. It is done if it has arrived since.
func (b *backlog) add(m storage.MissingChunk, at time.Time) *chunk {
	c := b.byID[m.ID]
	if c == nil || c.isDone() && c.doneAt.Before(at) {
		c = &chunk{MissingChunk: m, writing: make(chan struct{}, 1)}
		b.byID[m.ID] = c
	}
	return c
}

// listMissing brings the backlog up to date, if that is due. Only the fetcher's goroutine changes the list.
func (f *Fetcher) listMissing(now time.Time) {
	b := &f.backlog
	if age := now.Sub(b.listedAt); age < b.pause() || age < listEvery && !b.outdated.Load() {
		return
	}
	b.outdated.Store(false)
	b.listedAt = now
	var missing []storage.MissingChunk
	if f.noteMissing() {
		var err error
		if missing, err = f.store.MissingChunks(storage.MissingChunk{}, maxListed); err != nil {
			f.log.Error("list missing chunks", "err", err)
			return
		}
	}
	for _, c := range f.replaceList(now, missing) {
		f.dropPart(c)
	}
}

// replaceList returns the chunks that were begun, and are no longer wanted.
func (f *Fetcher) replaceList(now time.Time, missing []storage.MissingChunk) (begun []*chunk) {
	f.mu.Lock()
	defer f.mu.Unlock()
	b := &f.backlog
	b.list = make([]*chunk, 0, len(missing))
	for _, m := range missing {
		if c := b.add(m, now); !c.listedAt.Equal(now) { // several files may have it
			c.listedAt = now
			b.list = append(b.list, c)
		}
	}
	b.truncated = len(missing) == maxListed
	f.rewind(now)
	for id, c := range b.byID {
		// A reader may have found a chunk missing after the list was made, or beyond its end.
		awaited := len(c.readers) > 0 && !f.store.HasChunk(id)
		if c.listedAt.Equal(now) || awaited || b.truncated && len(c.transfers) > 0 {
			continue
		}
		if !b.truncated && !c.isDone() && (c.stored > 0 || len(c.transfers) > 0) {
			begun = append(begun, c)
		}
		f.finish(c)
		delete(b.byID, id)
	}
	return begun
}

// finish ends all work on a chunk. The caller holds mu.
func (f *Fetcher) finish(c *chunk) {
	c.doneAt = time.Now()
	f.storing.Note(nil) // it is stored, or no longer wanted
	for len(c.transfers) > 0 {
		f.end(c.transfers[0])
	}
	c.wakeReaders()
}

// dropPart removes what was fetched of a finished chunk.
func (f *Fetcher) dropPart(c *chunk) {
	defer c.lockPart()()
	if err := f.store.DropPart(c.ID); err != nil && f.life.Err() == nil {
		f.log.Warn("remove a part of a chunk", "chunk", c.ID.String(), "err", err)
	}
}

// Find returns a chunk of the backlog.
func (f *Fetcher) Find(id storage.ChunkID) (m storage.MissingChunk, found bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if c := f.backlog.byID[id]; c != nil && !c.isDone() {
		return c.MissingChunk, true
	}
	return m, false
}

// Fetch fetches a missing chunk before all others, and then the rest of its file. It returns when the chunk has
// arrived, when no reachable neighbor has it, or when ctx ends.
func (f *Fetcher) Fetch(ctx context.Context, m storage.MissingChunk) error {
	asked := time.Now()
	if f.store.HasChunk(m.ID) {
		return nil
	}
	following, err := f.store.MissingChunks(m, readAhead)
	if err != nil {
		return err
	}
	following = slices.DeleteFunc(following, func(next storage.MissingChunk) bool { return next.Arrival != m.Arrival })
	done, leave := f.addReader(asked, m, following)
	defer leave()
	f.signal()
	select {
	case <-done:
	case <-ctx.Done():
		return ctx.Err()
	case <-f.life.Done():
		return context.Cause(f.life)
	}
	if !f.store.HasChunk(m.ID) {
		return errUnavailable
	}
	return nil
}

// addReader makes chunks urgent. The reader waits for done, and must leave afterwards.
func (f *Fetcher) addReader(now time.Time, m storage.MissingChunk, following []storage.MissingChunk) (done chan struct{}, leave func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	b := &f.backlog
	wanted := b.hurry(now, m)
	for _, next := range following {
		if len(b.urgent) < maxReadAhead {
			b.hurry(now, next)
		}
	}
	done = make(chan struct{})
	wanted.readers = append(wanted.readers, done)
	wanted.retries, wanted.askedAt = nil, now // ask all neighbors again
	if wanted.isDone() {
		wanted.wakeReaders()
	}
	return done, func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		wanted.readers = slices.DeleteFunc(wanted.readers, func(reader chan struct{}) bool { return reader == done })
	}
}

func (b *backlog) hurry(now time.Time, m storage.MissingChunk) *chunk {
	c := b.add(m, now)
	c.urgentUntil = now.Add(readAheadTime)
	if !slices.Contains(b.urgent, c) {
		b.urgent = append(b.urgent, c)
	}
	return c
}
