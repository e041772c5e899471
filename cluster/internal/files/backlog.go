package files

import (
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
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
	// After each plan comes a pause of pausePerEffort for each unit of its effort.
	pausePerEffort = 100 * time.Microsecond
)

// chunk is a missing chunk. Fetcher.mu guards it.
type chunk struct {
	storage.MissingChunk
	stored    int         // bytes, as far as known
	furthest  int         // the most that was ever stored
	transfers []*transfer // a second one tries to take over
	retries   map[storage.NodeID]retry
	doneAt    time.Time // when it arrived, or ceased to be wanted

	planned bool   // it is in the list
	isLarge bool   // the list has it for a large file
	buffer  []byte // its bytes so far, if it passes through; see transit

	// Each of the readers gets its bytes when it has passed through, or nil when it is stored or no neighbor has it.
	readers     []chan []byte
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

func (c *chunk) isPassing() bool { return c.buffer != nil }

// backlog holds the missing chunks. Fetcher.mu guards all but outdated.
type backlog struct {
	byID      map[storage.ChunkID]*chunk
	list      []*chunk // in the order of the plan
	urgent    []*chunk // in the order in which readers have asked
	listedAt  time.Time
	truncated bool        // there is room for more chunks than the list has
	outdated  atomic.Bool // the store has other chunks

	shortage *api.Shortage // nil if all missing chunks fit; replaced, never changed
	needed   int64         // see plan
	effort   int           // see plan
	absent   chunkSet      // that no neighbor had at the last claim; replaced, never changed
	// postponed means that the list was made during a first copy, and is not fetched. Pages get their room first, and
	// only the last commit tells which files are current.
	postponed bool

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
	postponed := f.node.InFirstCopy()
	if postponed != b.postponed {
		b.outdated.Store(true)
	}
	if !f.isListDue(now) {
		return
	}
	b.outdated.Store(false)
	b.listedAt = now
	next, shortage, err := f.nextPlan()
	differs := (shortage == nil) != (b.shortage == nil) || shortage.StopsGit() != b.shortage.StopsGit()
	if err == nil && differs {
		err = f.announce(shortage)
	}
	if err != nil {
		f.log.Error("list missing chunks", "err", err)
		return
	}
	f.mu.Lock()
	b.shortage, b.postponed = shortage, postponed
	begun := f.replaceList(now, next)
	f.mu.Unlock()
	f.noteMissing()
	for _, c := range begun {
		f.dropPart(c)
	}
}

// isListDue reports whether the missing chunks should be listed again. A node that has used up its room may lack
// thousands of them for years, so it waits for a reason.
func (f *Fetcher) isListDue(now time.Time) bool {
	b := &f.backlog
	age := now.Sub(b.listedAt)
	switch {
	case age < minPause+time.Duration(b.effort)*pausePerEffort:
		return false
	case b.outdated.Load() || age >= idleTime:
		return true
	case age < listEvery:
		return false
	case b.shortage == nil || len(b.list) > 0 || f.store.Stats().Incomplete != b.shortage.Files:
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.allowance.free() >= b.needed
}

// nextPlan returns the plan for the present room, and the shortage if not all missing chunks fit.
func (f *Fetcher) nextPlan() (plan, *api.Shortage, error) {
	files := f.store.Stats().Incomplete
	if files == 0 {
		return plan{}, nil, nil
	}
	p, room := f.newPlanner()
	if err := p.measure(); err != nil {
		return plan{}, nil, err
	}
	room.goal = room.written + p.plan.missing
	next, err := p.planFor(room.free())
	f.mu.Lock()
	f.allowance.goal = room.goal
	if !next.short {
		f.backlog.absent = nil
	}
	f.mu.Unlock()
	if err != nil || !next.short {
		return next, nil, err
	}
	return next, &api.Shortage{
		Files:     files,
		Bytes:     next.missing,
		Needed:    next.missing - room.free(),
		ByChoice:  next.missing > room.chosen.bytes-room.written,
		OnlyLarge: next.smallFit,
	}, nil
}

// newPlanner returns a planner, and the allowance of the same moment.
func (f *Fetcher) newPlanner() (*planner, allowance) {
	f.mu.Lock()
	defer f.mu.Unlock()
	stored := make(map[storage.ChunkID]int)
	for _, c := range f.backlog.list {
		if c.stored > 0 && !c.isPassing() && !c.isDone() {
			stored[c.ID] = c.stored
		}
	}
	return &planner{store: f.store, stored: stored, absent: f.backlog.absent}, f.allowance
}

// announce tells the log and the other nodes that a shortage has begun or changed, or that it has ended if it is nil.
func (f *Fetcher) announce(shortage *api.Shortage) error {
	if shortage == nil {
		f.log.Info("this node has room for all files again")
	} else {
		f.log.Info("this node has no room for all files; readers get the others through its neighbors", "by_choice", shortage.ByChoice)
	}
	return f.node.AnnounceShortage(shortage)
}

// Shortage returns what the node lacks if it has no room for all files, and otherwise nil. It lags by a moment.
func (f *Fetcher) Shortage() *api.Shortage {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.backlog.shortage == nil {
		return nil
	}
	return new(*f.backlog.shortage)
}

// replaceList makes the chunks of next the list. It returns the chunks that were begun, and are no longer wanted. The
// caller holds mu.
func (f *Fetcher) replaceList(now time.Time, next plan) (begun []*chunk) {
	b := &f.backlog
	for _, c := range b.list {
		c.planned = false
	}
	b.list = make([]*chunk, 0, len(next.chunks))
	for i, m := range next.chunks {
		if c := b.add(m, now); !c.planned { // several files may have it
			c.planned, c.isLarge = true, i >= next.small
			b.list = append(b.list, c)
		}
	}
	b.truncated, b.needed, b.effort = next.truncated, next.needed, next.effort
	f.rewind(now)
	partial := next.truncated || next.short
	for id, c := range b.byID {
		// A reader may have found a chunk missing after the list was made, or one that it leaves out.
		awaited := len(c.readers) > 0 && !f.store.HasChunk(id)
		underWay := len(c.transfers) > 0 || !c.isDone() && now.Before(c.urgentUntil)
		if c.planned || awaited || partial && underWay {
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
	f.transit.release(c)
	c.wakeReaders(nil)
}

// dropPart removes what was fetched of a finished chunk.
func (f *Fetcher) dropPart(c *chunk) {
	defer c.lockPart()()
	if err := f.store.DropPart(c.ID); err != nil && f.life.Err() == nil {
		f.log.Warn("remove a part of a chunk", "chunk", c.ID.String(), "err", err)
	}
}
