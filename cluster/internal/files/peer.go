package files

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	// The requests in flight stay below what a connection serves, because a place is freed only after its response.
	// On the connection for pulls, they leave room for pages.
	sharedRequests    = pullconn.MaxServed / 2
	pipelinedRequests = pullconn.MaxPieces - pullconn.MaxServed
	// requestsPerSecond stays below what a neighbor takes for a flood.
	requestsPerSecond = 2500

	// A neighbor has failed if it answers no request for stallTime, or for thinStallTime on a thin line.
	stallTime     = 15 * time.Second
	thinStallTime = 2 * time.Minute
	// minThinPause is the least pause after a failure on a thin line.
	minThinPause = 5 * time.Second
)

var (
	errStalled     = errors.New("cluster: no piece has arrived in time")
	errLinkChanged = errors.New("cluster: the link has changed")
)

// peer is a neighbor as a source of files. Fetcher.mu guards it.
type peer struct {
	link      routing.Source
	pipeline  *pipeline
	requests  *rate.Limiter
	transfers []*transfer // the oldest first
	cursor    int         // the chunks of the backlog before it are not for this neighbor

	paused  retry     // it is asked for nothing
	lacks   retry     // its last answer was "not here", so it is asked only for what better ones lack
	wrong   int       // chunks in a row that had a wrong hash
	pieceAt time.Time // when its last piece arrived
}

// pipeline is a series of requests to a neighbor, until a failure or a change of the link.
type pipeline struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	conn   *pullconn.Conn // its own, if it has one
	window window
	meter  bandwidth.Meter

	order    task.Order // in which requests leave
	waiting  int        // requests that have left, and are not answered
	activeAt time.Time  // of the last answer, or since when one is awaited
}

func (p *peer) isPaused(now time.Time) bool { return now.Before(p.paused.at) }

// failed returns the retry after another failure. The pauses double, up to a minute.
func (r retry) failed(now time.Time, first time.Duration) retry {
	pause := task.Backoff{First: first, Max: time.Minute}.After(r.failures + 1)
	return retry{at: now.Add(pause), failures: r.failures + 1}
}

// findPeer returns nil for a node without a link. The caller holds mu.
func (f *Fetcher) findPeer(id storage.NodeID) *peer {
	for _, p := range f.peers {
		if p.link.Node == id {
			return p
		}
	}
	return nil
}

// LinkUp handles a new link. Its neighbor is asked again for all chunks.
func (f *Fetcher) LinkUp(id storage.NodeID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.removePeer(id, errLinkChanged)
	for _, c := range f.backlog.byID {
		delete(c.retries, id)
	}
}

// LinkDown closes the connection for files with a neighbor.
func (f *Fetcher) LinkDown(id storage.NodeID, reason error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.removePeer(id, reason)
}

// removePeer forgets a neighbor, until the next look finds its link. The caller holds mu.
func (f *Fetcher) removePeer(id storage.NodeID, reason error) {
	if p := f.findPeer(id); p != nil {
		f.closePipeline(p, reason)
		f.peers = slices.DeleteFunc(f.peers, func(other *peer) bool { return other == p })
	}
	f.lookedAt = time.Time{}
	f.signal()
}

// lookAtLinks brings the peers up to date, if that is due.
func (f *Fetcher) lookAtLinks(now time.Time) {
	if !f.beginLook(now) {
		return
	}
	links := f.node.FileSources()
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, p := range slices.Clone(f.peers) {
		if !slices.ContainsFunc(links, func(l routing.Source) bool { return l.Node == p.link.Node }) {
			f.removePeer(p.link.Node, errLinkChanged)
		}
	}
	for _, link := range links {
		p := f.findPeer(link.Node)
		if p == nil {
			p = &peer{requests: rate.NewLimiter(requestsPerSecond, pullconn.MaxPieces)}
			f.peers = append(f.peers, p)
		}
		p.link = link
		f.checkPipeline(now, p)
	}
	f.backlog.changed = true // and pauses may have ended
}

func (f *Fetcher) beginLook(now time.Time) (due bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if now.Sub(f.lookedAt) < lookEvery {
		return false
	}
	f.lookedAt = now
	return true
}

// checkPipeline fits the pipeline of a neighbor to its link. The caller holds mu.
func (f *Fetcher) checkPipeline(now time.Time, p *peer) {
	line := p.pipeline
	if line == nil {
		return
	}
	switch idle := now.Sub(line.activeAt); {
	case line.window.thin != p.link.Thin(), line.window.swamped:
		f.closePipeline(p, errLinkChanged)
	case line.waiting > 0 && idle > patience(line.window.thin):
		f.pause(now, p, errStalled)
	case line.window.requests == 0 && idle > idleTime:
		line.window = newWindow(p.link, maxRequests(p))
	default:
		line.window.linkTrip = p.link.RoundTrip
		line.window.maxRequests = min(line.window.maxRequests+1, maxRequests(p)) // undoes a refusal
	}
}

// patience returns how long a source may take for a connection or an answer, by whether its line is thin.
func patience(thin bool) time.Duration {
	if thin {
		return thinStallTime
	}
	return stallTime
}

func maxRequests(p *peer) int {
	if p.link.Thin() {
		return sharedRequests
	}
	return pipelinedRequests
}

// openPipeline gives a neighbor a pipeline, unless it has one. The caller holds mu.
func (f *Fetcher) openPipeline(p *peer) *pipeline {
	if p.pipeline == nil {
		ctx, cancel := context.WithCancelCause(f.life)
		p.pipeline = &pipeline{ctx: ctx, cancel: cancel, window: newWindow(p.link, maxRequests(p))}
	}
	return p.pipeline
}

// closePipeline ends all transfers from a neighbor. Closing the connection keeps a whole window from filling a line
// that has slowed down. The caller holds mu.
func (f *Fetcher) closePipeline(p *peer, reason error) {
	line := p.pipeline
	if line == nil {
		return
	}
	p.pipeline = nil
	line.cancel(reason)
	if line.conn != nil {
		line.conn.Close(reason)
	}
	for len(p.transfers) > 0 {
		f.end(p.transfers[0])
	}
	f.backlog.changed = true
}

// pause follows a failure of the connection, the neighbor, or the local disk. The caller holds mu.
func (f *Fetcher) pause(now time.Time, p *peer, reason error) {
	first := time.Second
	if p.link.Thin() {
		first = minThinPause
	}
	p.paused = p.paused.failed(now, first)
	f.closePipeline(p, reason)
}
