package files

import (
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/storage"
)

// This file decides which neighbor is asked for which piece. The caller of each function holds Fetcher.mu.

const (
	// longTransfer is the time after which other holders help the best one, or take a chunk over.
	longTransfer = time.Second
	// A holder is left for one that is fasterBy times as fast.
	fasterBy = 4
	// maxParts bounds the transfers of several pieces. It is half of the parts that the store keeps, so that readers can
	// get readAhead more.
	maxParts = 32
	// maxDoubtful bounds the transfers from a neighbor that has just lacked a chunk. They count as parts only once it
	// delivers, or they would crowd out the real holder.
	maxDoubtful = 16
)

// schedule fills the windows of all neighbors.
func (f *Fetcher) schedule(now time.Time) {
	b := &f.backlog
	if b.changed && now.Sub(b.rewoundAt) >= b.pause() {
		f.rewind(now)
	}
	f.reviewUrgent(now)
	slices.SortStableFunc(f.peers, comparePeers)
	for _, p := range f.peers {
		if !p.isPaused(now) {
			f.fill(now, p)
		}
	}
	if f.held == 0 {
		f.busyAt = time.Time{}
	} else if f.busyAt.IsZero() {
		f.busyAt = now
	}
}

// rewind lets all neighbors look through the backlog again.
func (f *Fetcher) rewind(now time.Time) {
	f.backlog.changed, f.backlog.rewoundAt = false, now
	for _, p := range f.peers {
		p.cursor = 0
	}
}

// comparePeers puts the own site first, and there the quickest of the neighbors that had what was asked for last.
func comparePeers(a, b *peer) int {
	aLacks, bLacks := a.lacks.failures > 0, b.lacks.failures > 0
	switch {
	case a.link.Far() != b.link.Far() || aLacks == bLacks:
		return routing.CompareSources(a.link, storage.MaxChunk, b.link, storage.MaxChunk)
	case aLacks:
		return 1
	}
	return -1
}

// mayHave reports whether a neighbor works, and has not failed to deliver a chunk.
func (p *peer) mayHave(now time.Time, c *chunk) bool {
	return !p.isPaused(now) && c.retries[p.link.Node].failures == 0
}

// outclasses reports whether another neighbor should be left alone while this one delivers.
func (p *peer) outclasses(other *peer) bool {
	switch a, b := p.link, other.link; {
	case a.Far() != b.Far():
		return b.Far()
	case a.Thin() != b.Thin():
		return b.Thin()
	default:
		return b.In.IsExact() && a.In.Bytes >= fasterBy*b.In.Bytes
	}
}

// fill requests pieces from a neighbor until its window is full.
func (f *Fetcher) fill(now time.Time, p *peer) {
	line := f.openPipeline(p)
	for line.window.hasRoom() && f.held < maxWindow {
		t := f.nextTransfer(now, p)
		if t == nil {
			break
		}
		f.requestPiece(t)
	}
	switch {
	case len(p.transfers) == 0:
		line.meter = bandwidth.Meter{}
	case !line.window.isFull():
		line.meter.Underfilled()
	}
}

// nextTransfer returns the transfer whose piece a neighbor should send next, or nil.
func (f *Fetcher) nextTransfer(now time.Time, p *peer) *transfer {
	for _, c := range f.backlog.urgent {
		for _, t := range c.transfers {
			if t.peer == p && t.wantsPiece() {
				return t
			}
		}
		if f.parts >= maxParts+readAhead || !f.shouldAsk(now, p, c) {
			continue
		}
		if f.hasPlace(c) || f.transit.admit(c) {
			return f.begin(now, p, c)
		}
	}
	if t := f.nextPlanned(now, p, false); t != nil {
		return t
	}
	return f.nextPlanned(now, p, true)
}

// nextPlanned is nextTransfer for what no reader waits for. Without withLarge it passes over large files, even over
// their running transfers, because one chunk can take an hour on a slow line.
func (f *Fetcher) nextPlanned(now time.Time, p *peer, withLarge bool) *transfer {
	for _, t := range p.transfers {
		if t.wantsPiece() && (withLarge || !t.chunk.isLarge) {
			return t
		}
	}
	if f.backlog.postponed || p.lacks.failures > 0 && len(p.transfers) >= maxDoubtful {
		return nil
	}
	for list := f.backlog.list; p.cursor < len(list) && f.parts < maxParts; p.cursor++ {
		c := list[p.cursor]
		if c.isLarge && !withLarge {
			break
		}
		if f.shouldAsk(now, p, c) && f.hasPlace(c) {
			return f.begin(now, p, c)
		}
	}
	return nil
}

// shouldAsk reports whether a neighbor should begin to send a chunk.
func (f *Fetcher) shouldAsk(now time.Time, p *peer, c *chunk) bool {
	if c.isDone() || now.Before(c.retries[p.link.Node].at) || len(c.transfers) > 1 {
		return false
	}
	if len(c.transfers) == 1 {
		return p.shouldTakeOver(now, c.transfers[0])
	}
	long := !f.busyAt.IsZero() && now.Sub(f.busyAt) >= longTransfer
	helps := long && p.mayHelp(now)
	better := true
	for _, other := range f.peers {
		switch {
		case other == p:
			better = false
		case !other.mayHave(now, c):
		case other.outclasses(p), better && !helps && !p.outclasses(other):
			return false
		}
	}
	return true
}

// mayHelp reports whether a neighbor is worth a try for what another one may have. Thin links may share one line.
func (p *peer) mayHelp(now time.Time) bool { return !p.link.Thin() && !now.Before(p.lacks.at) }

// shouldTakeOver reports whether a neighbor is likely to finish a chunk much sooner than the one that sends it.
func (p *peer) shouldTakeOver(now time.Time, t *transfer) bool {
	from := t.peer
	patience := longTransfer + 4*from.link.RoundTrip // with a handshake
	switch {
	case from == p || t.hasArrived() || from.outclasses(p):
		return false
	case p.outclasses(from):
		return true
	case !p.mayHelp(now) || now.Sub(t.began) < patience:
		return false
	}
	rest := int64(t.chunk.Size - t.chunk.stored)
	silent := now.Sub(from.pieceAt) > patience
	return silent || from.link.Time(rest) > 2*p.link.Time(rest)+longTransfer
}
