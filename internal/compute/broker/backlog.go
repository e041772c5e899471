package broker

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/compute/broker/journal"
	"github.com/erwik/erwik/internal/compute/broker/retain"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	cursorState = "flow/" // and a service's name, a slash, the subject and a space
	saveEvery   = 500 * time.Millisecond
	// repairTime is how long a flow waits for damaged messages to come back from their copy.
	repairTime = 2 * time.Minute
)

// storedCursor says how far a flow has come with the kept messages that this node has received.
type storedCursor struct {
	After retain.Cursor `json:"after"` // an origin that it lacks is younger, and is read from its start
}

// backlog feeds a flow from this node's journals, at least once.
type backlog struct {
	*flow
	journals map[string]*reading // by origin; belongs to run

	mu    sync.Mutex
	taken retain.Cursor              // the last message that was handed out or passed over
	open  map[string]map[uint64]bool // those that are not done, by origin
	saved retain.Cursor              // nil if there is none
}

// reading is the state of one journal.
type reading struct {
	*journal.Reader
	damagedSince time.Time
}

// openBacklog continues the stored cursor of a flow, or stores a new one at the end.
func openBacklog(f *flow) (*backlog, error) {
	l := &backlog{flow: f, journals: map[string]*reading{}, taken: retain.Cursor{}, open: map[string]map[uint64]bool{}}
	states, err := f.b.cfg.Store.ReadState(l.stateName())
	if err != nil {
		return nil, err
	}
	var stored storedCursor
	if len(states) > 0 && json.Unmarshal(states[0].Value, &stored) == nil {
		maps.Copy(l.taken, stored.After)
		l.saved = maps.Clone(l.taken)
		return l, nil
	}
	for _, own := range l.origins() {
		l.taken[own.ID] = own.Stats().Last
	}
	if err := l.save(); err != nil { // run tries again
		f.b.cfg.Logger.Warn("store the cursor of a flow", "service", f.Service, "err", err)
	}
	return l, nil
}

func (l *backlog) stateName() string { return cursorState + l.Service + "/" + l.On + " " }

func (l *backlog) origins() []retain.Own {
	return slices.DeleteFunc(l.b.kept.Own(), func(own retain.Own) bool { return !subject.Overlap(own.Pattern, l.On) })
}

// save stores the position before the first message that is not done. Calls must not overlap.
func (l *backlog) save() error {
	l.mu.Lock()
	after := maps.Clone(l.taken)
	for id, open := range l.open {
		for sequence := range open {
			after[id] = min(after[id], sequence-1)
		}
	}
	l.mu.Unlock()
	if l.saved != nil && maps.Equal(after, l.saved) {
		return nil
	}
	text, err := json.Marshal(storedCursor{after})
	if err == nil {
		err = l.b.cfg.Store.PutState(storage.State{Name: l.stateName(), Value: text})
	}
	if err == nil {
		l.saved = after
	}
	return err
}

// run hands out messages until ctx ends, and waits for the open calls.
func (l *backlog) run(ctx context.Context) {
	saving := task.NewGroup(context.Background())
	step := func(context.Context) error { return l.save() }
	task.Loop{What: "store the cursor of a flow", Logger: l.b.cfg.Logger, Every: saveEvery}.Start(saving, step)
	var handling sync.WaitGroup
	inFlight := make(slots, maxInFlight)
	for ctx.Err() == nil {
		changed, busy := l.b.kept.Changed(), false
		for _, own := range l.origins() {
			for _, e := range l.next(own) {
				busy = true
				if !subject.Covers(l.On, e.Subject) {
					continue
				}
				select {
				case inFlight <- struct{}{}:
					handling.Go(func() {
						defer inFlight.release()
						l.finish(ctx, own.ID, e)
					})
				case <-ctx.Done():
				}
			}
		}
		if !busy {
			task.Wait(ctx, tidyEvery, changed)
		}
	}
	handling.Wait()
	saving.Close()
	if err := l.save(); err != nil {
		l.b.cfg.Logger.Warn("store the cursor of a flow", "service", l.Service, "err", err)
	}
}

// next returns further entries of a journal, and notes those of the flow as open.
func (l *backlog) next(own retain.Own) []journal.Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, r := l.taken[own.ID], l.journals[own.ID]
	if r == nil {
		r = &reading{Reader: own.Read(last)}
		l.journals[own.ID], l.open[own.ID] = r, map[uint64]bool{}
	}
	batch, err := r.Next()
	if err == nil {
		r.damagedSince = time.Time{}
	} else if r.damagedSince.IsZero() {
		r.damagedSince = time.Now()
	}
	if err != nil && time.Since(r.damagedSince) < repairTime {
		r.Reader = own.Read(last)
		if len(batch) > 0 {
			r.Reader = own.Read(batch[len(batch)-1].Sequence)
		}
	}
	if lost := r.After - last - uint64(len(batch)); lost > 0 {
		l.b.bus.Drop(fmt.Sprintf("%d messages of %s have expired or were damaged before %s got to them", lost, own.Pattern, l.Service))
	}
	l.taken[own.ID] = r.After
	for _, e := range batch {
		if subject.Covers(l.On, e.Subject) {
			l.open[own.ID][e.Sequence] = true
		}
	}
	return batch
}

// finish handles a message. It stays open unless its result or its dead letter has been published.
func (l *backlog) finish(ctx context.Context, origin string, e journal.Entry) {
	m := &nats.Msg{Subject: e.Subject, Header: e.Header, Data: e.Data}
	m.Reply = m.Header.Get(inboxHeader)
	j := job{Msg: m, id: fmt.Sprintf("%s-%d", origin, e.Sequence), kept: true}
	err := l.handle(ctx, j)
	if err != nil && ctx.Err() == nil {
		err = l.bury(ctx, m, err)
	}
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.open[origin], e.Sequence)
	}
}
