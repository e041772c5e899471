package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
)

// pullSilence is how long a pull may have waited for its first byte before its connection is
// replaced. A NAT can drop an idle connection without a word, while the link stays up.
const pullSilence = 50 * time.Second

var errSilent = errors.New("cluster: no response")

// pull fetches the commits that the core wants, and reports the outcome to it.
func (n *Node) pull(ctx context.Context, p mesh.Pull) {
	spans := make([]storage.Span, len(p.Ranges))
	for i, r := range p.Ranges {
		// The upper end is open, so newer commits of the source arrive too.
		spans[i] = storage.Span{Log: r.Log, After: r.After}
	}
	conn, err := n.pullConn(ctx, p.From) // the time to connect says nothing about the speed of the link
	start, bytes := time.Now(), 0
	if err == nil {
		before := conn.received()
		bytes, err = n.pullSpans(ctx, p.From, p.ID, spans, 0)
		if conn.received() == before && time.Since(start) > pullSilence {
			conn.close(errSilent)
		}
	}
	if errors.Is(err, errNoDeltaBase) { // repeat the pull without deltas
		bytes, err = n.pullSpans(ctx, p.From, p.ID, spans, requestNoDeltas)
	}
	took := time.Since(start)
	// The core has cancelled the pull, or the node closes. cancelPull also ends ctx.
	cancelled := ctx.Err() != nil
	n.cancelPull(p.ID)
	if !cancelled || conn == nil {
		n.health.pulled(p.From, err)
	}
	if cancelled {
		return
	}
	if err != nil {
		n.log.Debug("pull", "from", p.From.Short(), "err", err)
		n.put(func(c *mesh.Core, now mesh.Time) { c.PullFailed(now, p.ID) })
		return
	}
	n.put(func(c *mesh.Core, now mesh.Time) { c.PullDone(now, p.ID, bytes, took) })
}

// pullSpans fetches commits from peer, and returns the number of received bytes. pull is
// the core's number of the pull, or 0.
func (n *Node) pullSpans(ctx context.Context, peer storage.NodeID, pull uint64, spans []storage.Span, flags byte) (int, error) {
	conn, err := n.pullConn(ctx, peer)
	if err != nil {
		return 0, err
	}
	body := []byte{flags}
	for _, s := range spans {
		body = appendSpan(body, s)
	}
	a, err := conn.ask(frameRequest, body)
	if err != nil {
		return 0, err
	}
	return n.receive(ctx, conn.Peer(), a, pull)
}

// receive stores the answer of a request. pull is as for pullSpans.
func (n *Node) receive(ctx context.Context, peer storage.NodeID, a *openRequest, pull uint64) (int, error) {
	defer a.forget()
	// progress reports received bytes to the core, also within a long frame. Otherwise
	// the core would cancel and repeat the pull on a slow link.
	progress := func(bytes int) {
		if pull != 0 {
			n.put(func(c *mesh.Core, now mesh.Time) { c.PullProgress(now, pull, bytes) })
		}
	}
	in := &intake{node: n, peer: peer, recent: newContents(), source: a.Frames(), busy: func() { progress(1) }}
	total, ended, err := in.readAll(ctx, a, progress)
	if !ended {
		a.Cancel()
	}
	return total, errors.Join(err, in.flush())
}

// readAll passes the data frames of a response to add, and returns their bytes. ended is whether the last frame came.
func (in *intake) readAll(ctx context.Context, a *openRequest, progress func(bytes int)) (total int, ended bool, err error) {
	reported := 0 // bytes of the current frame
	report := func(bytes int) {
		reported += bytes
		progress(bytes)
	}
	for {
		f, queued := in.dequeue()
		err := ctx.Err()
		if !queued {
			f, err = a.awaitUntil(ctx, in.due(), report)
		}
		if errors.Is(err, errDue) {
			if err := in.flush(); err != nil {
				return total, false, err
			}
			continue
		}
		if err != nil {
			return total, false, err
		}
		total += len(f.body) + pullHead
		if f.kind == frameEnd {
			return total, true, endError(f.body)
		}
		progress(max(len(f.body)-reported, 1))
		reported = 0
		if err := in.add(ctx, f.body); err != nil {
			return total, false, err
		}
	}
}

// errDue means that AwaitUntil has reached its deadline.
var errDue = errors.New("cluster: no frame before the deadline")

// awaitUntil is Await that returns ErrDue at a deadline, unless that is zero.
func (a *openRequest) awaitUntil(ctx context.Context, due time.Time, progress func(bytes int)) (pullFrame, error) {
	if due.IsZero() {
		return a.await(ctx, progress)
	}
	limited, cancel := context.WithDeadline(ctx, due)
	defer cancel()
	f, err := a.await(limited, progress)
	if ctx.Err() == nil && limited.Err() != nil && err == limited.Err() {
		return f, errDue
	}
	return f, err
}

// await waits for a frame. It calls progress with the received bytes of a long frame.
func (a *openRequest) await(ctx context.Context, progress func(bytes int)) (pullFrame, error) {
	select {
	case f := <-a.frames:
		return f, nil
	default:
	}
	conn := a.conn
	var look <-chan time.Time
	if progress != nil {
		ticker := time.NewTicker(progressEach)
		defer ticker.Stop()
		look = ticker.C
	}
	for last := conn.received(); ; {
		select {
		case f := <-a.frames:
			return f, nil
		case <-conn.done:
			select {
			case f := <-a.frames:
				return f, nil
			default:
				return pullFrame{}, conn.err
			}
		case <-ctx.Done():
			return pullFrame{}, ctx.Err()
		case <-look:
			if received := conn.received(); received != last {
				progress(int(received - last))
				last = received
			}
		}
	}
}

// endError returns the error that the last frame of a response reports, or nil.
func endError(body []byte) error {
	if len(body) > 0 && body[0] == endComplete {
		return nil
	}
	if len(body) == 0 {
		return errRecords
	}
	return fmt.Errorf("cluster: neighbor refused the pull: %.200q", body[1:])
}

// want pulls the missing parents of pending commits from peer.
func (n *Node) want(peer storage.NodeID, hashes []storage.Hash) {
	n.spawn(func() {
		ctx, cancel := context.WithTimeout(n.ctx, time.Minute)
		defer cancel()
		if err := n.fetchFrom(ctx, peer, hashes); err != nil {
			n.log.Debug("fetch missing parents", "from", peer.Short(), "err", err)
		}
	})
}

// fetchFrom asks peer in which logs the commits are, and at which sequences. Then it pulls
// these logs up to there.
func (n *Node) fetchFrom(ctx context.Context, peer storage.NodeID, hashes []storage.Hash) error {
	conn, err := n.pullConn(ctx, peer)
	if err != nil {
		return err
	}
	var body []byte
	for _, h := range hashes[:min(len(hashes), maxLocate)] {
		body = append(body, h[:]...)
	}
	answer, err := conn.request(ctx, frameLocate, body)
	if err != nil {
		return err
	}
	spans, err := parseSpans(answer)
	if err != nil {
		return err
	}
	vouched, err := n.cfg.Store.Vouched()
	if err != nil {
		return err
	}
	var missing []storage.Span
	for _, s := range spans {
		s.After = n.cfg.Store.Position(s.Log).Sequence
		isTaken := n.cfg.Store.Accepts(s.Log.Node) || slices.Contains(vouched.Incomplete, s.Log.Node)
		if s.UpTo > s.After && isTaken {
			missing = append(missing, s)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	_, err = n.pullSpans(ctx, peer, 0, missing, 0)
	return err
}

// Fetch fetches missing commits. It ends when all have arrived, when all neighbors
// have been asked, or when ctx ends.
func (n *Node) Fetch(ctx context.Context, hashes []storage.Hash) error {
	var last error
	for _, peer := range n.linked() {
		missing := n.missing(hashes)
		if len(missing) == 0 {
			return nil
		}
		if err := n.fetchFrom(ctx, peer, missing); err != nil {
			last = err
		}
		if ctx.Err() != nil {
			break
		}
	}
	if len(n.missing(hashes)) == 0 {
		return nil
	}
	return errors.Join(errors.New("cluster: no reachable neighbor has the commit"), last, ctx.Err())
}

func (n *Node) missing(hashes []storage.Hash) (missing []storage.Hash) {
	for _, h := range hashes {
		if _, err := n.cfg.Store.Commit(h); err != nil {
			missing = append(missing, h)
		}
	}
	return missing
}

// contents holds recent contents of a pull, to which its deltas apply.
type contents struct {
	cache *lru.Cache[storage.Hash, []byte]
}

// maxContents bounds the bytes of contents of one pull.
const maxContents = 32 << 20

func newContents() *contents { return &contents{lru.New[storage.Hash, []byte](maxContents, nil)} }

func (c *contents) get(h storage.Hash) ([]byte, bool) { return c.cache.Get(h) }

func (c *contents) add(r storage.Record) {
	if _, twice := c.cache.Get(r.Hash); !twice {
		c.cache.Put(r.Hash, r.Content, len(r.Content)+200)
	}
}

// dropParents makes room, since few commits have a second child. The store must have the parents.
func (c *contents) dropParents(records ...storage.Record) {
	for _, r := range records {
		for _, parent := range r.Parents {
			c.cache.Delete(parent)
		}
	}
}
