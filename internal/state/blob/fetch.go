package blob

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

// A blob comes from the first peer that has it. If that one is thin, the next one sends it too, until it is clear which
// of them is faster. A transfer cannot go on where another has stopped.

const (
	// compareEvery is how often the progress of downloads is looked at.
	compareEvery = time.Second
	// ampleBytes in that time are enough: another download would more likely share the own line than beat it.
	ampleBytes = 1 << 20
	// trialRounds is how many of those times a second download gets to come up to speed.
	trialRounds = 3
)

// download is the attempt to get a blob from one peer.
type download struct {
	peer   Peer
	cancel context.CancelFunc
	bytes  atomic.Int64
	err    error // valid once it has been reported

	rounds   int   // of comparing
	compared int64 // bytes at the last one
}

func (d *download) Write(p []byte) (int, error) {
	d.bytes.Add(int64(len(p)))
	return len(p), nil
}

// progress returns the bytes since its last call.
func (d *download) progress() int64 {
	before := d.compared
	d.compared = d.bytes.Load()
	d.rounds++
	return d.compared - before
}

// fetching is the state of one fetch.
type fetching struct {
	store   *Store
	id      ID
	tasks   *task.Group
	ended   chan *download
	untried []Peer
	slower  []Peer // were left for a faster one, which may still fail
	lead    *download
	rival   *download // may be nil
}

// fetch gets a blob from one of the peers, which are in the order of preference.
func (s *Store) fetch(ctx context.Context, id ID, from []Peer) error {
	f := &fetching{store: s, id: id, tasks: task.NewGroup(ctx), ended: make(chan *download), untried: from}
	defer f.tasks.Close()
	compare := time.NewTicker(compareEvery)
	defer compare.Stop()
	failure := fmt.Errorf("%w %.12s", ErrMissing, id)
	for f.ensureLead() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("fetch blob %.12s: %w", id, ctx.Err())
		case <-compare.C:
			f.compare()
		case d := <-f.ended:
			switch running := f.remove(d); {
			case d.err == nil:
				s.holdings.add(d.peer, id)
				return nil
			case errors.Is(d.err, errDeclined):
				s.holdings.remove(d.peer, id)
				s.touch(id)
			case running:
				failure = fmt.Errorf("fetch blob %.12s: %w", id, d.err)
			}
		}
	}
	return failure
}

// ensureLead starts a download if none is running. It reports false if no peer is left.
func (f *fetching) ensureLead() bool {
	switch {
	case f.lead != nil:
	case len(f.slower) > 0:
		f.lead, f.slower = f.start(f.slower[0]), f.slower[1:]
	case len(f.untried) > 0:
		f.lead, f.untried = f.start(f.untried[0]), f.untried[1:]
	}
	return f.lead != nil
}

func (f *fetching) start(peer Peer) *download {
	ctx, cancel := context.WithCancel(f.tasks.Context())
	d, s := &download{peer: peer, cancel: cancel}, f.store
	f.tasks.Go(func(all context.Context) {
		d.err = s.exchange(ctx, peer.Node, opGet, f.id, nil, func(content io.Reader) error {
			defer s.countIfFar(&s.farIn, peer.Node)()
			_, err := s.put(io.TeeReader(content, d), f.id)
			return err
		})
		select {
		case f.ended <- d:
		case <-all.Done():
		}
	})
	return d
}

// remove ends a download, and reports whether it was still wanted.
func (f *fetching) remove(d *download) (running bool) {
	d.cancel()
	switch d {
	case f.lead:
		f.lead, f.rival = f.rival, nil
	case f.rival:
		f.rival = nil
	default:
		return false
	}
	return true
}

// compare tries another peer beside a thin one, or leaves the slower of two. No trial crosses a line.
func (f *fetching) compare() {
	lead, rival := f.lead, f.rival
	gained := lead.progress()
	if rival == nil {
		thin := lead.rounds > 1 && gained < ampleBytes
		if thin && len(f.untried) > 0 && f.untried[0].Near && !f.untried[0].OtherSite {
			f.rival, f.untried = f.start(f.untried[0]), f.untried[1:]
		}
		return
	}
	switch rivalGained := rival.progress(); {
	case rival.compared > lead.compared:
		f.leave(lead)
	case rival.rounds >= trialRounds && rivalGained <= 2*gained:
		f.leave(rival)
	}
}

func (f *fetching) leave(d *download) {
	f.remove(d)
	f.slower = append(f.slower, d.peer)
}
