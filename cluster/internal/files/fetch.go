package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Sizes and times of pieces. The length of the next piece adapts to the time of the
// last one. Notices wait behind a piece, so it must be short: some milliseconds on a
// healthy link, a second on a slow one.
const (
	pieceHealthy = 8 << 10
	pieceSlow    = 256

	minHealthy = 4 << 10
	minSlow    = 256
	maxSlow    = 16 << 10

	quickPiece = 20 * time.Millisecond  // faster: the next piece is twice as long
	longPiece  = 100 * time.Millisecond // slower: the next piece is half as long
	slowPiece  = 1200 * time.Millisecond

	askHealthy = 15 * time.Second // bounds one piece
	askSlow    = 2 * time.Minute
	// recheckTime is how often a queue checks the speed class of its link.
	recheckTime = 2 * time.Second
	// yieldTime is how long a piece waits for running pulls of pages.
	yieldTime = 10 * time.Minute
)

var (
	errLinkClass  = errors.New("cluster: link speed class changed")
	errWrongSize  = errors.New("cluster: chunk has the wrong size")
	errWrongBytes = errors.New("cluster: chunk has the wrong hash")
	errMixed      = errors.New("cluster: pieces of several neighbors do not match")
)

// sources returns the neighbors whose links the queue serves, the nearest first,
// and all neighbors on fast links.
func (f *Fetcher) sources(q queue) (sources, healthy []storage.NodeID) {
	all := f.node.Neighbors()
	slices.SortStableFunc(all, func(a, b mesh.NeighborInfo) int { return cmp.Compare(a.RTT, b.RTT) })
	for _, info := range all {
		kind := healthyQueue
		switch info.State {
		case "up":
			healthy = append(healthy, info.ID)
		case "slow":
			kind = slowQueue
		default:
			continue
		}
		if kind == q {
			sources = append(sources, info.ID)
		}
	}
	return sources, healthy
}

// choose returns a missing chunk and its source, or the time to wait for work.
func (f *Fetcher) choose(q queue, sources, healthy []storage.NodeID) (m storage.MissingChunk, from storage.NodeID, wait time.Duration) {
	now := time.Now()
	wait = idleTime
	f.mu.Lock()
	defer f.mu.Unlock()
	usable := sources[:0:0]
	for _, id := range sources {
		if at := f.peer(id).paused.at; at.After(now) {
			wait = min(wait, at.Sub(now))
		} else {
			usable = append(usable, id)
		}
	}
	for _, u := range f.urgent {
		if f.store.HasChunk(u.ID) { // it has come by stick
			u.finish()
		}
		if u.over {
			continue
		}
		id, later, found := f.source(q, u.ID, usable, healthy, now)
		if found {
			return u.MissingChunk, id, 0
		}
		wait = min(wait, max(later, avoidMin))
		if later > 0 {
			if u.none[q] = true; u.none[healthyQueue] && u.none[slowQueue] {
				u.finish()
			}
		}
	}
	if len(usable) == 0 { // the core may not know a new link yet
		return m, from, min(wait, recheckTime/2)
	}
	var at storage.MissingChunk
	for range maxScan / scanStep {
		missing, err := f.store.MissingChunks(at, scanStep)
		if err != nil {
			f.log.Error("list missing chunks", "err", err)
			return m, from, idleTime
		}
		for _, m := range missing {
			id, later, found := f.source(q, m.ID, usable, healthy, now)
			if found {
				return m, id, 0
			}
			if later == 0 {
				later = recheckTime
			}
			wait = min(wait, later)
		}
		if len(missing) < scanStep {
			break
		}
		at = missing[len(missing)-1]
	}
	return m, from, max(wait, avoidMin/10)
}

// source returns the neighbor to ask for a chunk, or the time until the next attempt.
// The time is 0 if the other queue must try first. The caller holds mu.
func (f *Fetcher) source(q queue, id storage.ChunkID, sources, healthy []storage.NodeID, now time.Time) (from storage.NodeID, later time.Duration, found bool) {
	later = idleTime
	if at := f.flight[id]; at != nil && (at.queue == healthyQueue || at.queue == q) {
		return from, 0, false
	}
	by := f.avoid[id]
	if q == slowQueue {
		for _, peer := range healthy {
			if _, asked := by[peer]; !asked {
				return from, 0, false
			}
		}
	}
	for _, peer := range sources {
		at := by[peer].at
		if !at.After(now) {
			return peer, 0, true
		}
		later = min(later, at.Sub(now))
	}
	return from, later, false
}

// fetchChunk fetches the missing pieces of a chunk.
func (f *Fetcher) fetchChunk(ctx context.Context, q queue, m storage.MissingChunk, from storage.NodeID) error {
	store := f.store
	at := store.PartSize(m.ID)
	if at > int64(m.Size) {
		if err := store.DropPart(m.ID); err != nil {
			return err
		}
		at = 0
	}
	onDisk := store.HasChunk(m.ID) // and yet missing, as after a failed write; a whole fetch repairs that
	first, looked, begun := at, time.Now(), time.Now()
	for at < int64(m.Size) {
		if err := f.waitForPages(ctx, q); err != nil {
			return err
		}
		if time.Since(looked) > recheckTime {
			if sources, _ := f.sources(q); !slices.Contains(sources, from) {
				return errLinkClass
			}
			looked = time.Now()
		}
		got, err := f.fetchPiece(ctx, q, m, from, at)
		if store.HasChunk(m.ID) && (!onDisk || store.Stats().Incomplete == 0) { // it has come by stick
			return store.DropPart(m.ID)
		}
		if err != nil {
			return err
		}
		at += int64(got)
	}
	err := store.FinishPart(m.ID)
	switch {
	case errors.Is(err, storage.ErrInvalid) && first > 0:
		return fmt.Errorf("%w: %w", errMixed, err)
	case errors.Is(err, storage.ErrInvalid):
		f.node.Count("file_bytes", 1)
		f.log.Warn("wrong chunk received", "from", from.String(), "err", err)
		return fmt.Errorf("%w: %w", errWrongBytes, err)
	case err != nil:
		return err
	}
	f.log.Debug("chunk received", "chunk", m.ID.String(), "from", from.Short(), "bytes", at-first, "kept", first, "took", time.Since(begun))
	return nil
}

// waitForPages waits for running pulls of pages, because a piece would delay them by
// seconds on a slow link.
func (f *Fetcher) waitForPages(ctx context.Context, q queue) error {
	for end := time.Now().Add(yieldTime); q == slowQueue && f.node.Pulling() && time.Now().Before(end); {
		if !task.Sleep(ctx, 50*time.Millisecond) {
			break
		}
	}
	return ctx.Err()
}

// fetchPiece fetches and stores one piece.
func (f *Fetcher) fetchPiece(ctx context.Context, q queue, m storage.MissingChunk, from storage.NodeID, at int64) (got int, err error) {
	limit := askHealthy
	if q == slowQueue {
		limit = askSlow
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	conn, err := f.fileConn(ctx, q, from)
	if err != nil {
		return 0, err
	}
	f.mu.Lock()
	length := f.peer(from).length[q]
	f.mu.Unlock()
	begun := time.Now()
	var took time.Duration
	err = askPiece(ctx, conn, m.ID, at, min(length, m.Size-int(at)), func(data []byte, size int64) error {
		took, got = time.Since(begun), len(data)
		if size != int64(m.Size) {
			return fmt.Errorf("%w: %d bytes, want %d", errWrongSize, size, m.Size)
		}
		return f.store.AddPart(ctx, m.ID, at, data)
	})
	if errors.Is(err, errPiece) {
		f.node.Count("file_piece", 1)
	}
	if err != nil {
		if q == healthyQueue && errors.Is(err, context.DeadlineExceeded) {
			conn.Close(err) // its answer may still arrive, but is ignored
		}
		return 0, err
	}
	f.mu.Lock()
	p := f.peer(from)
	p.length[q], p.paused = nextLength(q, length, got, took), retry{}
	f.waitingSince = time.Now()
	if q == slowQueue {
		p.noteSlowPiece(got, took)
	}
	f.mu.Unlock()
	return got, nil
}

// noteSlowPiece averages the time for a byte, not the rate: a shaper lets some pieces pass at once.
func (p *filePeer) noteSlowPiece(bytes int, took time.Duration) {
	perByte := max(took, time.Millisecond).Seconds() / float64(max(bytes, 1))
	if p.slowRate == 0 {
		p.slowRate = assumedFileRate
	}
	p.slowRate = 8 / (7/p.slowRate + perByte)
	p.slowPieceAt = time.Now()
}

// nextLength adapts the length of pieces to the time of the last one.
func nextLength(q queue, length, got int, took time.Duration) int {
	if q == slowQueue {
		want := int(float64(got) * float64(slowPiece) / float64(max(took, time.Millisecond)))
		return max(minSlow, min(want, 2*length, maxSlow))
	}
	switch {
	case took > longPiece:
		return max(minHealthy, length/2)
	case took < quickPiece && got == length:
		return min(2*length, pullconn.MaxPiece)
	}
	return length
}

// fileConn returns the connection for files. On healthy links it is separate, so that
// pages are not delayed. Slow links use the pull connection, because a new one needs
// ten seconds.
func (f *Fetcher) fileConn(ctx context.Context, q queue, peer storage.NodeID) (*pullconn.Conn, error) {
	if q == slowQueue {
		return f.node.PullConn(ctx, peer)
	}
	f.mu.Lock()
	conn := f.peer(peer).conn
	f.mu.Unlock()
	if conn != nil && !conn.Closed() {
		return conn, nil
	}
	conn, err := f.node.DialFiles(ctx, peer)
	if err != nil {
		return nil, err
	}
	f.mu.Lock()
	f.peer(peer).conn = conn
	f.mu.Unlock()
	return conn, nil
}
