package files

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	// retryAbsent is the first pause before a neighbor is asked again for a chunk that it lacked.
	retryAbsent = 100 * time.Millisecond
	// A neighbor that delivers other chunks is probably fetching that one. Its pauses grow only to relayRetry, or to
	// relayRetryEach for each missing chunk.
	relayRetry     = time.Second
	relayRetryEach = 20 * time.Millisecond
	// retryWrong is that pause after wrong bytes. After two such chunks in a row, the neighbor is asked for nothing
	// during pauseWrong.
	retryWrong = 10 * time.Minute
	pauseWrong = 30 * time.Second
)

var (
	errWrongSize  = errors.New("cluster: chunk has the wrong size")
	errWrongBytes = errors.New("cluster: chunk has the wrong hash")
	errDisk       = errors.New("cluster: store a fetched chunk")
	errMixed      = errors.New("cluster: pieces of several transfers do not match")
)

// transfer fetches the rest of one chunk from one neighbor. Fetcher.mu guards it.
type transfer struct {
	chunk *chunk
	peer  *peer
	from  storage.NodeID
	began time.Time
	first int // the offset at which it began
	// onDisk says that the chunk was there and yet missing, as after a failed write. A whole fetch repairs that.
	onDisk   bool
	passing  bool // the chunk passes through; see transit
	promised int  // its part of allowance.promised

	next     int        // the offset of the next request
	arrived  int        // bytes
	order    task.Order // in which pieces are stored
	doubtful bool       // the neighbor may lack the chunk, so one short piece finds that out first
	isPart   bool       // it counts in Fetcher.parts
	ended    bool

	mixed bool // other transfers have written bytes, too; guarded by chunk.writing
}

func (t *transfer) wantsPiece() bool {
	return t.next < t.chunk.Size && (!t.doubtful || t.next == t.first)
}

func (t *transfer) hasArrived() bool { return t.first+t.arrived == t.chunk.Size }

// begin starts a transfer where the last one has stopped. The caller holds mu.
func (f *Fetcher) begin(now time.Time, p *peer, c *chunk) *transfer {
	stored := int64(len(c.buffer))
	if !c.isPassing() {
		stored = f.store.PartSize(c.ID)
	}
	c.stored = int(min(stored, int64(c.Size-1))) // a whole part is finished by its last byte
	t := &transfer{
		chunk: c, peer: p, from: p.link.Node, began: now,
		first: c.stored, next: c.stored, mixed: c.stored > 0,
		onDisk:   f.store.HasChunk(c.ID),
		doubtful: p.lacks.failures > 0,
		passing:  c.isPassing(),
	}
	if !t.passing {
		f.allowance.promise(t, c.Size-c.stored)
	}
	c.transfers = append(c.transfers, t)
	p.transfers = append(p.transfers, t)
	return t
}

// end ends a transfer. Its pieces in flight are dropped when they arrive. The caller holds mu.
func (f *Fetcher) end(t *transfer) {
	same := func(other *transfer) bool { return other == t }
	t.chunk.transfers = slices.DeleteFunc(t.chunk.transfers, same)
	t.peer.transfers = slices.DeleteFunc(t.peer.transfers, same)
	t.ended = true
	f.allowance.promise(t, 0)
	if t.isPart {
		t.isPart = false
		f.parts--
	}
}

func (f *Fetcher) hasEnded(t *transfer) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return t.ended
}

// fail ends a transfer, and decides when its neighbor is asked again. The caller holds mu.
func (f *Fetcher) fail(t *transfer, err error) {
	if t.ended {
		return
	}
	now, c, p := time.Now(), t.chunk, t.peer
	f.log.Debug("fetch chunk", "chunk", c.ID.String(), "from", t.from.Short(), "err", err)
	f.end(t)
	f.backlog.changed = true
	switch {
	case errors.Is(err, errRefused), errors.Is(err, errMixed), errors.Is(err, context.Canceled):
	case errors.Is(err, errAbsent) && t.began.Before(c.askedAt): // a reader needs a newer answer
	case errors.Is(err, errAbsent):
		c.retryLater(t.from, f.retryAbsent(now, t))
		if !now.Before(p.lacks.at) {
			p.lacks = p.lacks.failed(now, longTransfer)
		}
	case errors.Is(err, errFailed):
		c.retryLater(t.from, c.retries[t.from].failed(now, time.Second))
	case errors.Is(err, errWrongSize):
		c.retryLater(t.from, retry{at: now.Add(time.Minute), failures: 1})
	case errors.Is(err, errWrongBytes):
		c.retryLater(t.from, retry{at: now.Add(retryWrong), failures: 1})
		if p.wrong++; p.wrong > 1 {
			f.pause(now, p, err)
			p.paused.at = now.Add(pauseWrong)
		}
	case errors.Is(err, errDisk):
		f.storing.Note(err)
		f.pause(now, p, err)
	default:
		f.pause(now, p, err)
	}
}

func (f *Fetcher) retryAbsent(now time.Time, t *transfer) retry {
	r := t.chunk.retries[t.from].failed(now, retryAbsent)
	relays := !t.peer.link.Thin() && now.Sub(t.peer.pieceAt) < idleTime
	soon := now.Add(max(relayRetry, time.Duration(len(f.backlog.list))*relayRetryEach))
	if relays && soon.Before(r.at) {
		r.at = soon
	}
	return r
}

func (c *chunk) retryLater(from storage.NodeID, r retry) {
	if c.retries == nil {
		c.retries = make(map[storage.NodeID]retry)
	}
	c.retries[from] = r
}

// write stores the next piece of a transfer, and with its last one the chunk.
func (f *Fetcher) write(t *transfer, at int, data []byte) error {
	if t.passing {
		return f.pass(t, at, data)
	}
	f.writers <- struct{}{}
	defer func() { <-f.writers }()
	c := t.chunk
	defer c.lockPart()()
	if f.hasEnded(t) {
		return nil
	}
	if err := f.storePiece(t, at, data); err != nil {
		return err
	}
	last := at+len(data) == c.Size
	f.mu.Lock()
	defer f.mu.Unlock()
	c.stored = at + len(data)
	f.allowance.written += int64(len(data))
	f.allowance.promise(t, max(t.promised-len(data), 0))
	if c.stored > c.furthest { // a chunk that fails at its end, again and again, is no progress
		c.furthest = c.stored
		t.peer.paused.failures = 0
		f.waitingSince = time.Now()
		f.progress.add(f.waitingSince, len(data))
	}
	if last {
		t.peer.wrong = 0
		f.finish(c)
	}
	return nil
}

// storePiece adds a piece to the part on the disk. A chunk that comes in one piece needs no part, unless it has one.
func (f *Fetcher) storePiece(t *transfer, at int, data []byte) error {
	c := t.chunk
	size := int(f.store.PartSize(c.ID))
	if size == 0 && len(data) == c.Size {
		_, err := f.store.PutMissingChunk(f.life, c.ID, data)
		return f.noteStored(t, err)
	}
	if err := f.extendPart(t, size, at, data); err != nil || at+len(data) < c.Size {
		return err
	}
	return f.noteStored(t, f.store.FinishPart(c.ID))
}

// extendPart appends those bytes of a piece that the part on the disk lacks, which has size bytes.
func (f *Fetcher) extendPart(t *transfer, size, at int, data []byte) error {
	if size < at { // the store has made room for other parts
		return errMixed
	}
	t.mixed = t.mixed || size > at
	if size >= at+len(data) {
		return nil
	}
	if err := f.store.AddPart(f.life, t.chunk.ID, int64(size), data[size-at:]); err != nil {
		return fmt.Errorf("%w: %w", errDisk, err)
	}
	return nil
}

// noteStored takes the result of verifying and storing the whole chunk of t, and returns what it means for the transfer.
func (f *Fetcher) noteStored(t *transfer, err error) error {
	c := t.chunk
	switch {
	case errors.Is(err, storage.ErrInvalid):
		return f.blame(t, err)
	case err != nil:
		return fmt.Errorf("%w: %w", errDisk, err)
	}
	f.log.Debug("chunk received", "chunk", c.ID.String(), "from", t.from.Short(), "bytes", c.Size-t.first, "kept", t.first, "took", time.Since(t.began))
	return nil
}

// blame returns the error for a transfer whose chunk has a wrong hash, as err says. The neighbor is blamed only if it
// has sent all of it.
func (f *Fetcher) blame(t *transfer, err error) error {
	if t.mixed {
		return fmt.Errorf("%w: %w", errMixed, err)
	}
	f.node.Count("file_bytes", 1)
	f.log.Warn("wrong chunk received", "from", t.from.String(), "err", err)
	return fmt.Errorf("%w: %w", errWrongBytes, err)
}
