package pull

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/storage"
)

const (
	// storeBytes and storeRecords bound each call of [storage.Store.Receive], because deltas of one frame
	// can expand to large texts.
	storeBytes   = 8 << 20
	storeRecords = 1024

	// A long pull collects commits until they take maxHeldBytes, and stores them in bulk. It waits for minHold,
	// for another second with each holdRate bytes, and for maxHold at most. Only maxHolders do so at a time.
	minHold      = 2 * time.Second
	maxHold      = 10 * time.Second
	holdRate     = 2 << 20
	maxHolders   = 1
	maxHeldBytes = budget.PulledCommits / maxHolders * 2 / 3
	// heldCommit is the memory of a commit besides its bytes on the wire, until it is stored.
	heldCommit = 1500
	// busyEvery is how often the core hears that a pull is alive, while its commits are stored in bulk.
	busyEvery = 500 * time.Millisecond
	// maxQueuedFrames bounds the packed frames that are read meanwhile, in bytes. Requests of the neighbor share the
	// connection, and would wait behind unread ones.
	maxQueuedFrames = maxHeldBytes / 2
)

// intake stores the frames of one pull. Call flush at its end.
type intake struct {
	puller *Puller
	peer   storage.NodeID
	recent *batch.Cache
	busy   func() // keeps the core from giving up the pull

	source      <-chan pullconn.Frame
	queue       []pullconn.Frame // read from source while commits were stored
	queuedBytes int

	frames    int
	held      []storage.Delta
	heldBytes int
	since     time.Time // when it began to hold commits, or zero
}

// add takes a data frame. The first one is stored at once: it has the admissions, and often nothing follows.
func (in *intake) add(ctx context.Context, body []byte) error {
	deltas, size, err := in.puller.parseFrame(in.peer, body)
	if err != nil {
		return err
	}
	if len(deltas) == 0 { // a sign of life
		return nil
	}
	in.frames++
	if in.since.IsZero() && (in.frames == 1 || !in.beginHold()) {
		return in.puller.storeDeltas(ctx, in.peer, deltas, in.recent)
	}
	in.held = append(in.held, deltas...)
	in.heldBytes += size + heldCommit*len(deltas)
	if in.heldBytes >= maxHeldBytes || time.Now().After(in.due()) {
		return in.flush()
	}
	return nil
}

func (in *intake) beginHold() bool {
	if in.puller.holders.Add(1) > maxHolders {
		in.puller.holders.Add(-1)
		return false
	}
	in.since = time.Now()
	return true
}

// due returns when the held commits must be stored. It is zero if there are none.
func (in *intake) due() time.Time {
	if in.since.IsZero() {
		return time.Time{}
	}
	return in.since.Add(min(minHold+time.Duration(in.heldBytes)*time.Second/holdRate, maxHold))
}

// flush stores the held commits, even if the pull was cancelled: they may have taken long to arrive.
func (in *intake) flush() error {
	if in.since.IsZero() {
		return nil
	}
	p, held := in.puller, in.held
	defer p.holders.Add(-1)
	in.held, in.heldBytes, in.since = nil, 0, time.Time{}
	defer in.whileBusy()()
	for len(held) > 0 {
		stored, err := p.cfg.Store.ReceiveBulk(p.life, held)
		if err != nil {
			return fmt.Errorf("store pulled commits: %w", err)
		}
		held = held[stored:]
		irregular := held[:min(len(held), storeRecords)]
		if err := p.storeDeltas(p.life, in.peer, irregular, in.recent); err != nil {
			return err
		}
		held = held[len(irregular):]
	}
	return nil
}

// whileBusy calls busy regularly and fills the queue, until done is called.
func (in *intake) whileBusy() (done func()) {
	stop := make(chan struct{})
	var reader sync.WaitGroup
	reader.Go(func() {
		tick := time.NewTicker(busyEvery)
		defer tick.Stop()
		for {
			source := in.source
			if in.queuedBytes >= maxQueuedFrames {
				source = nil
			}
			select {
			case <-stop:
				return
			case <-tick.C:
				in.busy()
			case f := <-source:
				in.queue = append(in.queue, f)
				in.queuedBytes += len(f.Body) + heldCommit
			}
		}
	})
	return func() {
		close(stop)
		reader.Wait()
	}
}

// dequeue returns the oldest frame of the queue, if there is one.
func (in *intake) dequeue() (f pullconn.Frame, found bool) {
	if len(in.queue) == 0 {
		return f, false
	}
	f = in.queue[0]
	in.queue[0], in.queue = pullconn.Frame{}, in.queue[1:]
	in.queuedBytes -= len(f.Body) + heldCommit
	return f, true
}

// parseFrame returns the commits of a data frame, and its unpacked size.
func (p *Puller) parseFrame(peer storage.NodeID, body []byte) (deltas []storage.Delta, size int, err error) {
	unpacked, err := p.cfg.Packer.Unpack(nil, body)
	if err == nil {
		deltas, err = batch.ParseDeltas(unpacked)
	}
	if err != nil {
		p.blameRecords(peer)
	}
	return deltas, len(unpacked), err
}

func (p *Puller) blameRecords(peer storage.NodeID) {
	p.cfg.Node.Count("pull_records", 1)
	p.cfg.Node.Blame(peer, mesh.DropPull)
}

// StoreFrame stores the commits in the body of one data frame that has come from a neighbor without a pull.
func (p *Puller) StoreFrame(ctx context.Context, peer storage.NodeID, body []byte) error {
	deltas, _, err := p.parseFrame(peer, body)
	if err != nil {
		return err
	}
	return p.storeDeltas(ctx, peer, deltas, batch.NewCache())
}

// outcome sums up what the store has said about the commits of a frame.
type outcome struct {
	used     int
	refused  error
	diverged bool
}

// storeDeltas stores commits of any kind, and deals with those that are refused or must wait.
func (p *Puller) storeDeltas(ctx context.Context, peer storage.NodeID, deltas []storage.Delta, recent *batch.Cache) error {
	base := func(h storage.Hash) ([]byte, bool) {
		if content, found := recent.Get(h); found {
			return content, true
		}
		content, err := p.cfg.Store.Content(h)
		return content, err == nil
	}
	var all outcome
	for len(deltas) > 0 {
		records, err := expandSome(deltas, base, recent)
		if errors.Is(err, batch.ErrMalformed) {
			p.blameRecords(peer)
			return err
		}
		if err = errors.Join(err, p.receiveRecords(ctx, peer, records, recent, &all)); err != nil {
			return err
		}
		deltas = deltas[len(records):]
	}
	switch {
	case all.refused == nil || all.used > 0:
		return nil
	case all.diverged:
		return fmt.Errorf("%w: %w", errDiverged, all.refused)
	}
	return fmt.Errorf("store pulled commits: none is valid: %w", all.refused)
}

// expandSome expands the first deltas, as many as one call of the store takes. After an error it returns those before.
func expandSome(deltas []storage.Delta, base batch.ContentOf, recent *batch.Cache) (records []storage.Record, err error) {
	size := 0
	for _, d := range deltas[:min(len(deltas), storeRecords)] {
		r, err := batch.Expand(d, base)
		if err != nil {
			return records, err
		}
		recent.Add(r)
		records = append(records, r)
		if size += len(r.Content); size >= storeBytes {
			break
		}
	}
	return records, nil
}

func (p *Puller) receiveRecords(ctx context.Context, peer storage.NodeID, records []storage.Record, recent *batch.Cache, all *outcome) error {
	got, err := p.cfg.Store.Receive(ctx, records)
	if err != nil {
		return fmt.Errorf("store pulled commits: %w", err)
	}
	for reason, times := range got.Refused {
		p.cfg.Node.Count("commit_"+reason, times)
	}
	if got.Refused[storage.RefusedStranger] > 0 {
		p.cfg.Node.Spawn(p.cfg.Node.UpdateMembers) // all that is vouched for may be here by now, which ends these pulls
	}
	if got.First != nil {
		if got.Refused[storage.RefusedSignature] > 0 {
			p.cfg.Node.Blame(peer, mesh.DropCommit)
		}
		p.cfg.Logger.Warn("invalid commit received", "from", peer.String(), "err", got.First)
		all.refused = got.First
	}
	if len(got.Missing) > 0 {
		p.fetchParents(peer, got.Missing)
	}
	for _, log := range got.Diverged {
		all.diverged = true
		p.cfg.Node.Spawn(func() { p.FindFork(peer, log) })
	}
	if got.Accepted+got.Known == len(records) && got.Pending == 0 {
		recent.DropParents(records...)
	}
	all.used += got.Accepted + got.Pending + got.Known
	return nil
}
