// Package files replicates the contents of files. A commit names only the chunks of a file; the [Fetcher] gets the
// missing ones from neighbors, and the [Server] sends them.
//
// A chunk travels in pieces. Enough of them are in flight to fill the link, but not its queue, because pages must not
// wait behind files (window.go). A transfer that was interrupted goes on where it stopped, also at another neighbor.
// A chunk is stored only if its hash is correct.
//
// A node fetches ahead only what it has room for (room.go, plan.go). Other chunks pass through its memory (transit.go)
// when a reader asks for them (readers.go). It claims the room of old backups for files that it could get (claim.go).
//
// One goroutine lists what is missing (backlog.go), and decides whom to ask (schedule.go). Each request has a goroutine
// that waits for its piece, and stores it (fetch.go).
package files

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	// lookEvery is how often the links are looked at while something is missing.
	lookEvery = 250 * time.Millisecond
	// idleTime is how long a fetcher without work sleeps, and for how long an unused window stays valid.
	idleTime = time.Minute
	// maxWriters bounds the pieces that are written to the disk at the same time.
	maxWriters = 8
)

// Node is what a fetcher needs from its node.
type Node interface {
	// FileSources returns the links to all neighbors, and tunnels to the nodes behind those that lack room.
	FileSources() []routing.Source
	// FileRoom returns how many more bytes of files the operator lets the node fetch ahead.
	FileRoom() int64
	// AnnounceShortage tells the other nodes for which files this one lacks room. It gets nil if all fit.
	AnnounceShortage(*api.Shortage) error
	// InFirstCopy reports whether the commits of the node's first copy are arriving.
	InFirstCopy() bool
	// NoteRate reports the rate at which a neighbor delivers.
	NoteRate(peer storage.NodeID, sample bandwidth.Rate)
	// PullConn returns the connection on which pages are pulled from a neighbor, and opens it if necessary.
	PullConn(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error)
	// DialFiles opens a new connection for files. The node reads it, and closes it in the end.
	DialFiles(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error)
	// Pulling reports whether pages are being pulled.
	Pulling() bool
	// Count adds to the inputs that were refused for a reason.
	Count(reason string, times int)
}

// Fetcher fetches missing chunks. All methods are safe for concurrent use, and none waits for a neighbor while it holds
// the lock.
type Fetcher struct {
	life    context.Context
	store   *storage.Store
	node    Node
	log     *slog.Logger
	storing *task.Attempts
	wake    chan struct{}
	writers chan struct{}
	pieces  sync.WaitGroup // their goroutines

	mu        sync.Mutex
	backlog   backlog
	allowance allowance
	transit   transit
	diskFull  bool    // the store takes no chunks
	peers     []*peer // the best first
	lookedAt  time.Time
	held      int       // the memory of pieces that are requested, and not stored yet
	parts     int       // transfers of more than one piece
	busyAt    time.Time // since when pieces have been in flight without a break
	progress  progress
	// waitingSince is when a chunk became missing, or a piece arrived last. Zero: nothing is missing.
	waitingSince time.Time
}

// NewFetcher returns a fetcher that works from Start until life ends.
func NewFetcher(life context.Context, store *storage.Store, node Node, log *slog.Logger) *Fetcher {
	return &Fetcher{
		life: life, store: store, node: node, log: log, storing: task.NewAttempts("store fetched chunks", log),
		wake:    make(chan struct{}, 1),
		writers: make(chan struct{}, maxWriters),
		backlog: backlog{byID: make(map[storage.ChunkID]*chunk)},
		transit: newTransit(),
	}
}

// Start runs the fetcher in a goroutine that it gets from spawn. When it returns, a shortage is known and announced.
func (f *Fetcher) Start(spawn func(func())) {
	now := time.Now()
	f.measureRoom(now)
	f.listMissing(now)
	spawn(f.run)
}

// WakeUp makes the fetcher look for missing chunks at once. It never waits.
func (f *Fetcher) WakeUp() {
	f.backlog.outdated.Store(true)
	f.signal()
}

// signal makes the fetcher request what it has room for.
func (f *Fetcher) signal() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

func (f *Fetcher) run() {
	defer f.pieces.Wait()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-f.life.Done():
			return
		case <-f.wake:
		case <-timer.C:
		}
		timer.Reset(f.step(time.Now()))
	}
}

// step requests pieces, and returns the time until it has to look again.
func (f *Fetcher) step(now time.Time) time.Duration {
	f.measureRoom(now)
	f.listMissing(now)
	f.lookAtLinks(now)
	diskFull := f.store.DiskFull()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.diskFull = diskFull
	f.schedule(now)
	b := &f.backlog
	switch {
	case b.outdated.Load() || b.changed:
		return min(b.pause(), lookEvery)
	case len(b.byID) > 0 || f.held > 0:
		return lookEvery
	case b.shortage != nil: // room may come
		return listEvery
	}
	return idleTime
}
