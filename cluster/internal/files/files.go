// Package files replicates the contents of files. A commit names only the chunks of a file; the [Fetcher] gets the
// missing ones from neighbors, and the [Server] sends them.
//
// Pages must not wait behind files. So a chunk travels in pieces, whose length adapts to the link, and a transfer
// that was interrupted goes on where it stopped. A chunk is stored only if its hash is correct.
package files

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// queue is one of two that fetch missing file chunks, one chunk at a time. One uses healthy links,
// the other slow links. So a slow chunk does not block the others. The slow queue
// takes only chunks that no neighbor on a healthy link has.
type queue int

const (
	healthyQueue queue = iota
	slowQueue
	queues
)

const (
	// avoidMin and avoidMax bound the time for which a neighbor is not asked again
	// for a missing chunk. The time doubles with each attempt.
	avoidMin = 100 * time.Millisecond
	avoidMax = time.Minute
	// avoidWrong is this time after a chunk with wrong bytes. pauseWrong is the time
	// for which that neighbor is asked for no chunk at all.
	avoidWrong = 10 * time.Minute
	pauseWrong = 30 * time.Second
	// maxAvoid bounds the stored retry times. Above it, all are deleted.
	maxAvoid = 1 << 16
	// scanStep is the number of missing chunks in one step. maxScan is the number
	// after which a queue pauses.
	scanStep = 256
	maxScan  = 16384
	// idleTime is how long a queue without work sleeps.
	idleTime = time.Minute
)

// Node is what a fetcher needs from its node.
type Node interface {
	// Neighbors returns the state of all links.
	Neighbors() []mesh.NeighborInfo
	// PullConn returns the connection on which pages are pulled from a neighbor, and opens it if necessary.
	PullConn(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error)
	// DialFiles opens a new connection for files. The node reads it, and closes it in the end.
	DialFiles(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error)
	// Pulling reports whether pages are being pulled.
	Pulling() bool
	// Count adds to the inputs that were refused for a reason.
	Count(reason string, times int)
}

// Fetcher fetches missing chunks. All methods are safe for concurrent use, and none waits while it holds the lock.
type Fetcher struct {
	life  context.Context
	store *storage.Store
	node  Node
	log   *slog.Logger
	wake  [queues]chan struct{}

	mu     sync.Mutex
	urgent map[storage.ChunkID]*urgentChunk
	flight map[storage.ChunkID]*flight
	avoid  map[storage.ChunkID]map[storage.NodeID]retry
	peers  map[storage.NodeID]*filePeer
	// waitingSince is when a chunk became missing, or a piece arrived last. Zero: nothing is missing.
	waitingSince time.Time
}

// urgentChunk is a chunk that a reader waits for.
type urgentChunk struct {
	storage.MissingChunk
	readers int
	done    chan struct{} // closed when the chunk arrived, or no neighbor has it
	over    bool
	none    [queues]bool // the queue found no source
}

// flight is a chunk that a queue is fetching.
type flight struct {
	queue  queue
	cancel context.CancelFunc
}

// retry is the time of the next request.
type retry struct {
	at    time.Time
	after time.Duration
}

// filePeer holds facts about a neighbor.
type filePeer struct {
	paused retry
	length [queues]int // length of the next piece in bytes
	conn   *pullconn.Conn

	slowRate    float64   // bytes a second in which pieces have crossed a slow link; 0: none has
	slowPieceAt time.Time // of the last one
}

// NewFetcher returns a fetcher that works from Start until life ends.
func NewFetcher(life context.Context, store *storage.Store, node Node, log *slog.Logger) *Fetcher {
	f := &Fetcher{
		life: life, store: store, node: node, log: log,
		urgent: make(map[storage.ChunkID]*urgentChunk),
		flight: make(map[storage.ChunkID]*flight),
		avoid:  make(map[storage.ChunkID]map[storage.NodeID]retry),
		peers:  make(map[storage.NodeID]*filePeer),
	}
	for i := range f.wake {
		f.wake[i] = make(chan struct{}, 1)
	}
	return f
}

// Start runs the two queues, each in a goroutine that it gets from spawn.
func (f *Fetcher) Start(spawn func(func())) {
	for q := range queues {
		spawn(func() { f.run(q) })
	}
}

// WakeUp makes the fetcher look for missing chunks at once.
func (f *Fetcher) WakeUp() {
	for _, wake := range f.wake {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

// LinkUp handles a new link. Its neighbor is asked again for all chunks.
func (f *Fetcher) LinkUp(peer storage.NodeID) {
	f.mu.Lock()
	delete(f.peers, peer)
	for id, by := range f.avoid {
		if delete(by, peer); len(by) == 0 {
			delete(f.avoid, id)
		}
	}
	f.mu.Unlock()
	f.WakeUp()
}

// LinkDown closes the connection for files with a neighbor.
func (f *Fetcher) LinkDown(peer storage.NodeID, reason error) {
	f.mu.Lock()
	p := f.peers[peer]
	delete(f.peers, peer)
	f.mu.Unlock()
	if p != nil && p.conn != nil {
		p.conn.Close(reason)
	}
}

// peer returns the facts about a neighbor. The caller holds mu.
func (f *Fetcher) peer(id storage.NodeID) *filePeer {
	p := f.peers[id]
	if p == nil {
		p = &filePeer{length: [queues]int{pieceHealthy, pieceSlow}}
		f.peers[id] = p
	}
	return p
}

// run is the loop of one queue.
func (f *Fetcher) run(q queue) {
	for f.life.Err() == nil {
		again := f.step(q)
		if again <= 0 {
			continue
		}
		timer := time.NewTimer(again)
		select {
		case <-f.life.Done():
		case <-f.wake[q]:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// step fetches one chunk, or returns the time to sleep.
func (f *Fetcher) step(q queue) time.Duration {
	if !f.noteMissing() {
		return idleTime
	}
	if f.store.DiskFull() { // no neighbor is to blame, and no piece would be kept
		return time.Second
	}
	sources, healthy := f.sources(q)
	m, from, wait := f.choose(q, sources, healthy)
	if wait > 0 {
		return wait
	}
	ctx, cancel := context.WithCancel(f.life)
	defer cancel()
	if !f.begin(m.ID, q, cancel) {
		return time.Millisecond
	}
	err := f.fetchChunk(ctx, q, m, from)
	f.end(m.ID, q)
	f.record(q, m, from, err)
	return 0
}

// noteMissing reports whether chunks are missing, and notes since when they could have arrived.
func (f *Fetcher) noteMissing() bool {
	missing := f.store.Stats().Incomplete > 0
	awaited := missing && !f.store.DiskFull()
	f.mu.Lock()
	defer f.mu.Unlock()
	if !awaited {
		f.waitingSince = time.Time{}
	} else if f.waitingSince.IsZero() {
		f.waitingSince = time.Now()
	}
	return missing
}

// Stalled returns for how long chunks have been missing without a piece arriving.
func (f *Fetcher) Stalled() time.Duration {
	f.noteMissing()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.waitingSince.IsZero() {
		return 0
	}
	return time.Since(f.waitingSince)
}

// begin assigns a chunk to a queue. The fast queue takes chunks away from the slow
// one.
func (f *Fetcher) begin(id storage.ChunkID, q queue, cancel context.CancelFunc) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if other := f.flight[id]; other != nil {
		if other.queue == healthyQueue {
			return false
		}
		other.cancel()
	}
	f.flight[id] = &flight{q, cancel}
	return true
}

func (f *Fetcher) end(id storage.ChunkID, q queue) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if at := f.flight[id]; at != nil && at.queue == q {
		delete(f.flight, id)
	}
}

// record stores the outcome of a request.
func (f *Fetcher) record(q queue, m storage.MissingChunk, from storage.NodeID, err error) {
	now := time.Now()
	if err == nil {
		f.arrived(m.ID)
		return
	}
	f.log.Debug("fetch chunk", "chunk", m.ID.String(), "from", from.Short(), "err", err)
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case errors.Is(err, errLinkClass), errors.Is(err, context.Canceled), errors.Is(err, errMixed):
	case errors.Is(err, errAbsent):
		f.avoidFor(m.ID, from, now, 0)
	case errors.Is(err, errWrongSize):
		f.avoidFor(m.ID, from, now, avoidMax)
	case errors.Is(err, errWrongBytes):
		f.avoidFor(m.ID, from, now, avoidWrong)
		f.peer(from).paused = retry{now.Add(pauseWrong), pauseWrong}
	default: // failure of the connection, the neighbor, or the local disk
		p := f.peer(from)
		p.paused.after = min(max(2*p.paused.after, 10*avoidMin), avoidMax)
		p.paused.at = now.Add(p.paused.after)
		if q == slowQueue {
			p.paused.at = now.Add(max(p.paused.after, 5*time.Second))
		}
	}
}

// avoidFor delays the next request to a neighbor for a chunk. 0 doubles the last
// delay. The caller holds mu.
func (f *Fetcher) avoidFor(id storage.ChunkID, peer storage.NodeID, now time.Time, d time.Duration) {
	if len(f.avoid) >= maxAvoid {
		clear(f.avoid)
	}
	by := f.avoid[id]
	if by == nil {
		by = make(map[storage.NodeID]retry)
		f.avoid[id] = by
	}
	if d == 0 {
		d = min(max(2*by[peer].after, avoidMin), avoidMax)
	}
	by[peer] = retry{now.Add(d), d}
}

// arrived removes the retry times of a chunk, and wakes its readers.
func (f *Fetcher) arrived(id storage.ChunkID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.avoid, id)
	if u := f.urgent[id]; u != nil {
		u.finish()
	}
}

// finish ends an urgent chunk. The caller holds mu.
func (u *urgentChunk) finish() {
	if !u.over {
		u.over = true
		close(u.done)
	}
}

// Fetch fetches a missing chunk before all others. It returns when the chunk has
// arrived, when no reachable neighbor has it, or when ctx ends.
func (f *Fetcher) Fetch(ctx context.Context, m storage.MissingChunk) error {
	f.mu.Lock()
	u := f.urgent[m.ID]
	if u == nil || u.over {
		u = &urgentChunk{MissingChunk: m, done: make(chan struct{})}
		f.urgent[m.ID] = u
	}
	u.readers++
	delete(f.avoid, m.ID) // ask all neighbors again
	f.mu.Unlock()
	defer func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		if u.readers--; u.readers == 0 && f.urgent[m.ID] == u {
			delete(f.urgent, m.ID)
		}
	}()
	f.WakeUp()
	select {
	case <-u.done:
	case <-ctx.Done():
		return ctx.Err()
	case <-f.life.Done():
		return context.Cause(f.life)
	}
	if !f.store.HasChunk(m.ID) {
		return errors.New("cluster: no reachable neighbor has this part of the file")
	}
	return nil
}
