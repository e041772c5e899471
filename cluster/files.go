package cluster

import (
	"context"
	"errors"
	"sync"
	"time"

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
	// avoidWrong is this time after a chunk with wrong bytes. shunWrong is the time
	// for which that neighbor is asked for no chunk at all.
	avoidWrong = 10 * time.Minute
	shunWrong  = 30 * time.Second
	// maxAvoid bounds the stored retry times. Above it, all are deleted.
	maxAvoid = 1 << 16
	// scanStep is the number of missing chunks in one step. maxScan is the number
	// after which a queue pauses.
	scanStep = 256
	maxScan  = 16384
	// idleTime is how long a queue without work sleeps.
	idleTime = time.Minute
)

// files fetches missing chunks. It never waits while it holds its lock.
type files struct {
	node *Node
	wake [queues]chan struct{}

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
	shunned retry
	length  [queues]int // length of the next piece in bytes
	conn    *pullConn

	slowRate    float64   // bytes a second in which pieces have crossed a slow link; 0: none has
	slowPieceAt time.Time // of the last one
}

func (f *files) init(n *Node) {
	f.node = n
	for i := range f.wake {
		f.wake[i] = make(chan struct{}, 1)
	}
	f.urgent = make(map[storage.ChunkID]*urgentChunk)
	f.flight = make(map[storage.ChunkID]*flight)
	f.avoid = make(map[storage.ChunkID]map[storage.NodeID]retry)
	f.peers = make(map[storage.NodeID]*filePeer)
}

// signal wakes both queues.
func (f *files) signal() {
	for _, wake := range f.wake {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

// up handles a new link. Its neighbor is asked again for all chunks.
func (f *files) up(peer storage.NodeID) {
	f.mu.Lock()
	delete(f.peers, peer)
	for id, by := range f.avoid {
		if delete(by, peer); len(by) == 0 {
			delete(f.avoid, id)
		}
	}
	f.mu.Unlock()
	f.signal()
}

func (f *files) down(peer storage.NodeID, reason error) {
	f.mu.Lock()
	p := f.peers[peer]
	delete(f.peers, peer)
	f.mu.Unlock()
	if p != nil && p.conn != nil {
		p.conn.close(reason)
	}
}

// peer returns the facts about a neighbor. The caller holds mu.
func (f *files) peer(id storage.NodeID) *filePeer {
	p := f.peers[id]
	if p == nil {
		p = &filePeer{length: [queues]int{pieceHealthy, pieceSlow}}
		f.peers[id] = p
	}
	return p
}

// run is the loop of one queue.
func (f *files) run(l queue) {
	n := f.node
	for n.ctx.Err() == nil {
		again := f.step(l)
		if again <= 0 {
			continue
		}
		timer := time.NewTimer(again)
		select {
		case <-n.ctx.Done():
		case <-f.wake[l]:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// step fetches one chunk, or returns the time to sleep.
func (f *files) step(l queue) time.Duration {
	n := f.node
	if !f.noteMissing() {
		return idleTime
	}
	if n.cfg.Store.DiskFull() { // no neighbor is to blame, and no piece would be kept
		return time.Second
	}
	sources, healthy := n.fileSources(l)
	m, from, wait := f.choose(l, sources, healthy)
	if wait > 0 {
		return wait
	}
	ctx, cancel := context.WithCancel(n.ctx)
	defer cancel()
	if !f.begin(m.ID, l, cancel) {
		return time.Millisecond
	}
	err := n.fetchChunk(ctx, l, m, from)
	f.end(m.ID, l)
	f.record(l, m, from, err)
	return 0
}

// noteMissing reports whether chunks are missing, and notes since when they could have arrived.
func (f *files) noteMissing() bool {
	missing := f.node.cfg.Store.Stats().Incomplete > 0
	awaited := missing && !f.node.cfg.Store.DiskFull()
	f.mu.Lock()
	defer f.mu.Unlock()
	if !awaited {
		f.waitingSince = time.Time{}
	} else if f.waitingSince.IsZero() {
		f.waitingSince = time.Now()
	}
	return missing
}

// stalled returns for how long chunks have been missing without a piece arriving.
func (f *files) stalled() time.Duration {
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
func (f *files) begin(id storage.ChunkID, l queue, cancel context.CancelFunc) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if other := f.flight[id]; other != nil {
		if other.queue == healthyQueue {
			return false
		}
		other.cancel()
	}
	f.flight[id] = &flight{l, cancel}
	return true
}

func (f *files) end(id storage.ChunkID, l queue) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if at := f.flight[id]; at != nil && at.queue == l {
		delete(f.flight, id)
	}
}

// record stores the outcome of a request.
func (f *files) record(l queue, m storage.MissingChunk, from storage.NodeID, err error) {
	n, now := f.node, time.Now()
	if err == nil {
		f.arrived(m.ID)
		return
	}
	n.log.Debug("fetch chunk", "chunk", m.ID.String(), "from", from.Short(), "err", err)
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
		f.peer(from).shunned = retry{now.Add(shunWrong), shunWrong}
	default: // failure of the connection, the neighbor, or the local disk
		p := f.peer(from)
		p.shunned.after = min(max(2*p.shunned.after, 10*avoidMin), avoidMax)
		p.shunned.at = now.Add(p.shunned.after)
		if l == slowQueue {
			p.shunned.at = now.Add(max(p.shunned.after, 5*time.Second))
		}
	}
}

// avoidFor delays the next request to a neighbor for a chunk. 0 doubles the last
// delay. The caller holds mu.
func (f *files) avoidFor(id storage.ChunkID, peer storage.NodeID, now time.Time, d time.Duration) {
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
func (f *files) arrived(id storage.ChunkID) {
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

// FetchChunk fetches a missing chunk before all others. It returns when the chunk has
// arrived, when no reachable neighbor has it, or when ctx ends.
func (n *Node) FetchChunk(ctx context.Context, m storage.MissingChunk) error {
	f := &n.files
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
	f.signal()
	select {
	case <-u.done:
	case <-ctx.Done():
		return ctx.Err()
	case <-n.ctx.Done():
		return ErrClosed
	}
	if !n.cfg.Store.HasChunk(m.ID) {
		return errors.New("cluster: no reachable neighbor has this part of the file")
	}
	return nil
}
