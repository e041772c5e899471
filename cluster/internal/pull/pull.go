// Package pull transfers commits between neighbors. The [Puller] requests ranges of logs and stores what arrives,
// and the [Server] responds.
//
// Package mesh decides what to pull from whom. This package adds only the pulls that a received commit calls for:
// of its missing parents, and in search of a fork. The store verifies every commit.
package pull

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/storage"
)

// pullSilence is how long a pull may have waited for its first byte before its connection is
// replaced. A NAT can drop an idle connection without a word, while the link stays up.
const pullSilence = 50 * time.Second

// ErrSilent is the reason for closing a connection on which nothing arrives.
var ErrSilent = errors.New("cluster: no response")

// Node is what a puller needs from its node.
type Node interface {
	// PullConn returns the connection with a neighbor, and opens it if necessary.
	PullConn(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error)
	// Spawn runs a function in a goroutine for which the node waits when it closes.
	Spawn(func())
	// Count adds to the inputs that were refused for a reason.
	Count(reason string, times int)
	// Blame reports a refused message of a neighbor.
	Blame(peer storage.NodeID, reason mesh.Drop)
	// RoundTrip returns that of the link with a neighbor.
	RoundTrip(peer storage.NodeID) time.Duration
	// NoteRate reports the rate at which a long pull arrives.
	NoteRate(peer storage.NodeID, sample bandwidth.Rate)
	// UpdateMembers makes the node read its members from the store again.
	UpdateMembers()
}

// Observer follows the pulls that were given to Start. A cancelled one is neither done nor failed.
type Observer interface {
	PullProgress(id uint64, bytes int)
	PullDone(id uint64, bytes int, took time.Duration)
	PullFailed(id uint64)
	// Pulled reports whether a neighbor works as a source: err is nil if it does.
	Pulled(peer storage.NodeID, err error)
}

// Config connects a puller to its node. All fields are required.
type Config struct {
	Store    *storage.Store
	Packer   *batch.Packer
	Node     Node
	Observer Observer
	Logger   *slog.Logger
}

// Puller fetches commits from neighbors, and stores them. All methods are safe for concurrent use.
type Puller struct {
	life    context.Context
	cfg     Config
	holders atomic.Int32 // pulls that collect commits; see intake

	mu        sync.Mutex
	cancels   map[uint64]context.CancelCauseFunc // of the running pulls
	conns     map[uint64]*pullconn.Conn          // of those that have one
	searching map[storage.LogID]bool             // logs with a running search for a fork
}

// New returns a puller whose work ends with life.
func New(life context.Context, cfg Config) *Puller {
	return &Puller{
		life: life, cfg: cfg, cancels: make(map[uint64]context.CancelCauseFunc),
		conns: make(map[uint64]*pullconn.Conn), searching: make(map[storage.LogID]bool),
	}
}

// Start begins a pull that the core wants. It does not wait.
func (p *Puller) Start(wanted mesh.Pull) {
	ctx := p.begin(wanted.ID)
	p.cfg.Node.Spawn(func() { p.run(ctx, wanted) })
}

// begin returns the context of a pull, which Cancel ends.
func (p *Puller) begin(id uint64) context.Context {
	ctx, cancel := context.WithCancelCause(p.life)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cancels[id] = cancel
	return ctx
}

// Cancel ends a pull, if it is running.
func (p *Puller) Cancel(id uint64) {
	p.mu.Lock()
	cancel := p.cancels[id]
	delete(p.cancels, id)
	delete(p.conns, id)
	p.mu.Unlock()
	if cancel != nil {
		cancel(nil)
	}
}

// Abort is Cancel, and closes the pull's connection: the rest of a frame could fill a slow line for a quarter of an hour.
func (p *Puller) Abort(id uint64) {
	p.mu.Lock()
	conn, cancel := p.conns[id], p.cancels[id]
	p.mu.Unlock()
	if cancel != nil {
		cancel(errAborted)
	}
	if conn != nil {
		conn.Close(errAborted)
	}
}

var errAborted = errors.New("cluster: the commits have come another way")

func (p *Puller) noteConn(id uint64, conn *pullconn.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns[id] = conn
}

// Running reports whether a pull that was given to Start has not ended yet.
func (p *Puller) Running() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.cancels) > 0
}

// run fetches the commits of a pull, and reports the outcome.
func (p *Puller) run(ctx context.Context, wanted mesh.Pull) {
	spans := make([]storage.Span, len(wanted.Ranges))
	for i, r := range wanted.Ranges {
		// The upper end is open, so newer commits of the source arrive too.
		spans[i] = storage.Span{Log: r.Log, After: r.After}
	}
	conn, err := p.cfg.Node.PullConn(ctx, wanted.From) // the time to connect says nothing about the speed of the link
	start, bytes := time.Now(), 0
	if err == nil {
		p.noteConn(wanted.ID, conn)
		before := conn.Received()
		bytes, err = p.pullSpans(ctx, wanted.From, wanted.ID, spans, 0)
		if conn.Received() == before && time.Since(start) > pullSilence {
			conn.Close(ErrSilent)
		}
	}
	if errors.Is(err, batch.ErrNoDeltaBase) { // repeat the pull without deltas
		bytes, err = p.pullSpans(ctx, wanted.From, wanted.ID, spans, requestNoDeltas)
	}
	took := time.Since(start)
	// The core has cancelled the pull, or the node closes. Cancel also ends ctx.
	cancelled := ctx.Err() != nil
	p.Cancel(wanted.ID)
	if errors.Is(context.Cause(ctx), errAborted) {
		return
	}
	if !cancelled || conn == nil {
		p.cfg.Observer.Pulled(wanted.From, err)
	}
	if cancelled {
		return
	}
	if err != nil {
		p.cfg.Logger.Debug("pull", "from", wanted.From.Short(), "err", err)
		p.cfg.Observer.PullFailed(wanted.ID)
		return
	}
	p.cfg.Observer.PullDone(wanted.ID, bytes, took)
}

// FetchSpans fetches ranges of logs from a neighbor, unknown to the observer.
func (p *Puller) FetchSpans(ctx context.Context, peer storage.NodeID, spans []storage.Span) error {
	_, err := p.pullSpans(ctx, peer, 0, spans, 0)
	if errors.Is(err, batch.ErrNoDeltaBase) { // it is erased here
		_, err = p.pullSpans(ctx, peer, 0, spans, requestNoDeltas)
	}
	return err
}

// pullSpans fetches commits from peer, and returns the number of received bytes. pull is
// the core's number of the pull, or 0.
func (p *Puller) pullSpans(ctx context.Context, peer storage.NodeID, pull uint64, spans []storage.Span, flags byte) (int, error) {
	conn, err := p.cfg.Node.PullConn(ctx, peer)
	if err != nil {
		return 0, err
	}
	body := []byte{flags}
	for _, s := range spans {
		body = appendSpan(body, s)
	}
	if err := ctx.Err(); err != nil { // nobody would read the response
		return 0, err
	}
	a, err := conn.Ask(pullconn.FrameRequest, body)
	if err != nil {
		return 0, err
	}
	return p.receive(ctx, conn.Peer(), a, pull)
}

// receive stores the answer of a request. pull is as for pullSpans.
func (p *Puller) receive(ctx context.Context, peer storage.NodeID, a *pullconn.Call, pull uint64) (int, error) {
	defer a.Forget()
	// progress reports received bytes to the core, also within a long frame. Otherwise
	// the core would cancel and repeat the pull on a slow link.
	progress := func(bytes int) {
		if pull != 0 {
			p.cfg.Observer.PullProgress(pull, bytes)
		}
	}
	in := &intake{puller: p, peer: peer, recent: batch.NewCache(), source: a.Frames(), busy: func() { progress(1) }}
	total, ended, err := in.readAll(ctx, a, progress)
	if !ended {
		a.Cancel()
	}
	return total, errors.Join(err, in.flush())
}

// readAll passes the data frames of a response to add, and returns their bytes. ended is whether the last frame came.
func (in *intake) readAll(ctx context.Context, a *pullconn.Call, progress func(bytes int)) (total int, ended bool, err error) {
	reported := 0 // bytes of the current frame
	meter := &meter{puller: in.puller, peer: in.peer, received: a.Received}
	report := func(bytes int) {
		meter.look()
		reported += bytes
		progress(bytes)
	}
	for {
		f, queued := in.dequeue()
		err := ctx.Err()
		if !queued {
			f, err = a.AwaitUntil(ctx, in.due(), report)
		}
		if errors.Is(err, pullconn.ErrDue) {
			if err := meter.aside(in.flush); err != nil {
				return total, false, err
			}
			continue
		}
		if err != nil {
			return total, false, err
		}
		total += len(f.Body) + pullconn.HeaderSize
		if f.Kind == pullconn.FrameEnd {
			return total, true, pullconn.EndError(f.Body)
		}
		progress(max(len(f.Body)-reported, 1))
		reported = 0
		meter.look()
		if err := meter.aside(func() error { return in.add(ctx, f.Body) }); err != nil {
			return total, false, err
		}
	}
}

// fetchParents pulls the missing parents of pending commits from peer.
func (p *Puller) fetchParents(peer storage.NodeID, hashes []storage.Hash) {
	p.cfg.Node.Spawn(func() {
		ctx, cancel := context.WithTimeout(p.life, time.Minute)
		defer cancel()
		if err := p.fetchFrom(ctx, peer, hashes); err != nil {
			p.cfg.Logger.Debug("fetch missing parents", "from", peer.Short(), "err", err)
		}
	})
}

// fetchFrom asks peer in which logs the commits are, and at which sequences. Then it pulls
// these logs up to there.
func (p *Puller) fetchFrom(ctx context.Context, peer storage.NodeID, hashes []storage.Hash) error {
	conn, err := p.cfg.Node.PullConn(ctx, peer)
	if err != nil {
		return err
	}
	var body []byte
	for _, h := range hashes[:min(len(hashes), maxLocate)] {
		body = append(body, h[:]...)
	}
	answer, err := conn.Request(ctx, pullconn.FrameLocate, body)
	if err != nil {
		return err
	}
	spans, err := parseSpans(answer)
	if err != nil {
		return err
	}
	vouched, err := p.cfg.Store.Vouched()
	if err != nil {
		return err
	}
	var missing []storage.Span
	for _, s := range spans {
		s.After = p.cfg.Store.Position(s.Log).Sequence
		isTaken := p.cfg.Store.Accepts(s.Log.Node) || slices.Contains(vouched.Incomplete, s.Log.Node)
		if s.UpTo > s.After && isTaken {
			missing = append(missing, s)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return p.FetchSpans(ctx, peer, missing)
}

// Fetch fetches missing commits. It ends when all have arrived, when all of the peers
// have been asked, or when ctx ends.
func (p *Puller) Fetch(ctx context.Context, peers []storage.NodeID, hashes []storage.Hash) error {
	var last error
	for _, peer := range peers {
		missing := p.missing(hashes)
		if len(missing) == 0 {
			return nil
		}
		if err := p.fetchFrom(ctx, peer, missing); err != nil {
			last = err
		}
		if ctx.Err() != nil {
			break
		}
	}
	if len(p.missing(hashes)) == 0 {
		return nil
	}
	return errors.Join(errors.New("cluster: no reachable neighbor has the commit"), last, ctx.Err())
}

func (p *Puller) missing(hashes []storage.Hash) (missing []storage.Hash) {
	for _, h := range hashes {
		if _, err := p.cfg.Store.Commit(h); err != nil {
			missing = append(missing, h)
		}
	}
	return missing
}
