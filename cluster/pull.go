package cluster

import (
	"context"
	"errors"
	"fmt"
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
	request, a, err := conn.ask(frameRequest, body)
	if err != nil {
		return 0, err
	}
	return n.receive(ctx, conn, request, a, pull)
}

// receive stores the answer of a request. pull is as for pullSpans.
func (n *Node) receive(ctx context.Context, conn *pullConn, request uint64, a *openRequest, pull uint64) (int, error) {
	defer conn.forget(request, a)
	total := 0
	recent := newContents()
	// progress reports received bytes to the core, also within a long frame. Otherwise
	// the core would cancel and repeat the pull on a slow link.
	reported := 0 // bytes of the current frame
	progress := func(bytes int) {
		reported += bytes
		if pull != 0 {
			n.put(func(c *mesh.Core, now mesh.Time) { c.PullProgress(now, pull, bytes) })
		}
	}
	for {
		f, err := a.await(ctx, conn, progress)
		if err != nil {
			if ctx.Err() != nil {
				conn.forget(request, a)
				conn.send(frameCancel, request, nil)
			}
			return total, err
		}
		total += len(f.body) + pullHead
		if f.kind == frameEnd {
			return total, endError(f.body)
		}
		progress(max(len(f.body)-reported, 1))
		reported = 0
		if err := n.storeFrame(ctx, conn.peer, f.body, recent); err != nil {
			conn.forget(request, a) // at once, so that no unread frame blocks the connection
			conn.send(frameCancel, request, nil)
			return total, err
		}
	}
}

// await waits for a frame. It calls progress with the received bytes of a long frame.
func (a *openRequest) await(ctx context.Context, conn *pullConn, progress func(bytes int)) (pullFrame, error) {
	select {
	case f := <-a.frames:
		return f, nil
	default:
	}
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

func endError(body []byte) error {
	if len(body) > 0 && body[0] == endComplete {
		return nil
	}
	if len(body) == 0 {
		return errRecords
	}
	return fmt.Errorf("cluster: neighbor refused the pull: %.200q", body[1:])
}

// storeBytes and storeRecords bound each call of the store, because deltas of one frame
// can expand to large texts.
const (
	storeBytes   = 8 << 20
	storeRecords = 1024
)

// storeFrame unpacks one data frame, and stores its records.
func (n *Node) storeFrame(ctx context.Context, peer storage.NodeID, body []byte, recent *contents) error {
	batch, err := n.packer.unpack(nil, body)
	if err != nil {
		n.count("pull_records")
		n.blame(peer, mesh.DropPull)
		return err
	}
	deltaBase := func(h storage.Hash) ([]byte, bool) {
		if content, found := recent.get(h); found {
			return content, true
		}
		content, err := n.cfg.Store.Content(h)
		return content, err == nil
	}
	var records []storage.Record
	var refused error
	size, used, diverged := 0, 0, false
	store := func() error {
		got, err := n.cfg.Store.Receive(ctx, records)
		if err != nil {
			return fmt.Errorf("store pulled commits: %w", err)
		}
		for reason, times := range got.Refused {
			n.countN("commit_"+reason, times)
		}
		if got.First != nil {
			if got.Refused[storage.RefusedSignature] > 0 {
				n.blame(peer, mesh.DropCommit)
			}
			n.log.Warn("invalid commit received", "from", peer.String(), "err", got.First)
			refused = got.First
		}
		if len(got.Missing) > 0 {
			n.want(peer, got.Missing)
		}
		for _, log := range got.Diverged {
			diverged = true
			n.spawn(func() { n.findFork(peer, log) })
		}
		if got.Accepted+got.Known == len(records) && got.Pending == 0 {
			recent.dropParents(records...)
		}
		used += got.Accepted + got.Pending + got.Known
		records, size = nil, 0
		return nil
	}
	err = parseRecords(batch, deltaBase, func(r storage.Record) error {
		recent.add(r)
		records = append(records, r)
		if size += len(r.Content); size < storeBytes && len(records) < storeRecords {
			return nil
		}
		return store()
	})
	if errors.Is(err, errRecords) {
		n.count("pull_records")
		n.blame(peer, mesh.DropPull)
		return err
	}
	if err == nil || errors.Is(err, errNoDeltaBase) {
		err = errors.Join(err, store())
	}
	if err != nil || refused == nil || used > 0 {
		return err
	}
	if diverged {
		return fmt.Errorf("%w: %w", errDiverged, refused)
	}
	return fmt.Errorf("store pulled commits: none is valid: %w", refused)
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
	var missing []storage.Span
	for _, s := range spans {
		s.After = n.cfg.Store.Position(s.Log).Sequence
		if s.UpTo > s.After && n.cfg.Store.Accepts(s.Log.Node) {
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

// The bytes of contents of one pull. The sender needs fewer: a parent often shares a disk block with its child.
const (
	maxSentContents     = 8 << 20
	maxReceivedContents = 32 << 20
)

func newContents() *contents { return contentsUpTo(maxReceivedContents) }

func contentsUpTo(limit int) *contents { return &contents{lru.New[storage.Hash, []byte](limit, nil)} }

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
