package broker

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/services/broker/retain"
)

// repairTime is how long a flow waits for damaged messages to come back from their copy.
const repairTime = 2 * time.Minute

// backlog feeds a flow from this node's journals, at least once.
type backlog struct {
	*flow
	cursor   *flowCursor         // guarded by the lock of the progress
	journals map[string]*reading // by origin; belongs to run
	inFlight slots
	handling sync.WaitGroup
}

// reading is the state of one journal.
type reading struct {
	*journal.Reader
	retain.Own
	at           uint64 // the last message that was looked at
	damagedSince time.Time
}

// openBacklog continues the stored cursor of a flow, or stores a new one.
func openBacklog(f *flow) *backlog {
	l := &backlog{flow: f, journals: map[string]*reading{}, inFlight: make(slots, maxInFlight)}
	l.cursor = f.progress.follow(f.On, f.b.kept.Own())
	if all := f.progress.cursors(); len(all) > maxCursors {
		if lost := f.countWaiting(f.b.ctx, all[0], nil); lost > 0 {
			f.drop(dropPattern, lost, "its --on has changed too often since it was "+all[0].On)
		}
		f.progress.change(func() { f.progress.stored.Cursors = all[1:] })
	}
	if err := f.progress.save(f.b.cfg.Store); err != nil { // the broker tries again
		f.b.cfg.Logger.Warn("store the cursor of a flow", "service", f.Service, "err", err)
	}
	return l
}

// overlapping removes the journals in which a pattern can match nothing.
func overlapping(journals []retain.Own, pattern string) []retain.Own {
	return slices.DeleteFunc(journals, func(own retain.Own) bool { return !subject.Overlap(own.Pattern, pattern) })
}

// run hands out messages until ctx ends, and waits for the open calls. It begins when the service's previous backlog
// has done the same, so that no job is handed out twice.
func (l *backlog) run(ctx context.Context) {
	select {
	case l.progress.turn <- struct{}{}:
		defer l.progress.turn.release()
	case <-ctx.Done():
		return
	}
	defer l.handling.Wait()
	for ctx.Err() == nil {
		changed, busy := l.b.kept.Changed(), false
		for _, own := range overlapping(l.b.kept.Own(), l.On) {
			busy = l.handOut(ctx, l.reading(own)) || busy
		}
		if !busy {
			task.Wait(ctx, tidyEvery, changed)
		}
	}
}

func (l *backlog) reading(own retain.Own) *reading {
	if r := l.journals[own.ID]; r != nil {
		return r
	}
	r := &reading{Own: own}
	l.progress.change(func() {
		r.at = l.progress.stored.Cursors.start(own, l.On)
		l.cursor.pass(own.ID, 0, r.at)
	})
	r.Reader = own.Read(r.at)
	l.journals[own.ID] = r
	return r
}

// handOut starts the jobs among the next entries of a journal, and reports whether there were entries.
func (l *backlog) handOut(ctx context.Context, r *reading) bool {
	batch := r.next()
	for _, e := range batch {
		l.skip(r, e.Sequence-1)
		if !l.take(r, e) {
			continue
		}
		select {
		case l.inFlight <- struct{}{}:
			l.handling.Go(func() {
				defer l.inFlight.release()
				l.finish(ctx, r.ID, e)
			})
		case <-ctx.Done():
			return false
		}
	}
	l.skip(r, r.After)
	return len(batch) > 0
}

// next returns further entries. It stays before damaged ones while their repair may come.
func (r *reading) next() []journal.Entry {
	batch, err := r.Next()
	if err == nil {
		r.damagedSince = time.Time{}
	} else if r.damagedSince.IsZero() {
		r.damagedSince = time.Now()
	}
	if err != nil && time.Since(r.damagedSince) < repairTime {
		r.Reader = r.Read(r.at)
		if len(batch) > 0 {
			r.Reader = r.Read(batch[len(batch)-1].Sequence)
		}
	}
	return batch
}

// skip moves the cursor over messages that the journal no longer has.
func (l *backlog) skip(r *reading, to uint64) {
	if to <= r.at {
		return
	}
	var lost uint64
	l.progress.change(func() { lost = l.cursor.pass(r.ID, r.at, to) })
	r.at = to
	if lost > 0 {
		l.drop(dropExpired, lost, fmt.Sprintf("%d messages of %s have expired or were damaged before their turn", lost, r.Pattern))
	}
}

// take moves the cursor over a message, and notes it as open if it is a job that waits for this flow.
func (l *backlog) take(r *reading, e journal.Entry) (open bool) {
	l.progress.change(func() {
		open = subject.Covers(l.On, e.Subject) && l.progress.stored.Cursors.waits(r.ID, e)
		l.cursor.pass(r.ID, r.at, e.Sequence)
		if open {
			l.cursor.Open[r.ID] = append(l.cursor.Open[r.ID], e.Sequence)
		}
	})
	r.at = e.Sequence
	return open
}

// finish handles a message. It stays open unless its result or its dead letter has been published.
func (l *backlog) finish(ctx context.Context, origin string, e journal.Entry) {
	if _, err := l.handleKept(ctx, origin, e); err == nil {
		l.progress.change(func() { l.cursor.pass(origin, e.Sequence-1, e.Sequence) })
	}
}

// handleKept has the service do a kept message, or makes a dead letter of it. It fails only if ctx ends first.
func (f *flow) handleKept(ctx context.Context, origin string, e journal.Entry) (done bool, err error) {
	m := &nats.Msg{Subject: e.Subject, Header: e.Header, Data: e.Data}
	m.Reply = m.Header.Get(inboxHeader)
	err = f.handle(ctx, job{Msg: m, id: fmt.Sprintf("%s-%d", origin, e.Sequence), kept: true})
	if err != nil && ctx.Err() == nil {
		return false, f.bury(ctx, m, err)
	}
	return err == nil, err
}
