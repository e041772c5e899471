package broker

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/services/broker/retain"
	"github.com/erwik/erwik/storage"
)

const (
	progressState = "flow/" // and a service's name
	saveEvery     = 500 * time.Millisecond
	maxCursors    = 16 // of one service
)

// flowCursor says how far a service has come, under one pattern, with the kept messages that this node has received.
// An origin that its maps lack is younger, and is read from its start.
type flowCursor struct {
	On    string              `json:"on"`
	Begin retain.Cursor       `json:"begin"`         // the end of the journals when the service first had the pattern
	End   retain.Cursor       `json:"end,omitempty"` // the same when it last got another one
	After retain.Cursor       `json:"after"`         // the last message that was handed out or passed over
	Open  map[string][]uint64 `json:"open"`          // those up to there that are not done, by origin
}

// settled returns the position before the first message that is not done.
func (c *flowCursor) settled(origin string) uint64 {
	if open := c.Open[origin]; len(open) > 0 {
		return slices.Min(open) - 1
	}
	return c.After[origin]
}

// pass moves over the messages in the range (from, to], and returns how many of them it had not finished with.
func (c *flowCursor) pass(origin string, from, to uint64) (unfinished uint64) {
	open := len(c.Open[origin])
	c.Open[origin] = slices.DeleteFunc(c.Open[origin], func(sequence uint64) bool { return from < sequence && sequence <= to })
	after := max(c.After[origin], to)
	unfinished = uint64(open-len(c.Open[origin])) + after - c.After[origin]
	c.After[origin] = after
	return unfinished
}

// cursors has one for each pattern that a service has had, and the present one last. A message is a job if one of
// those that match it began before it, and it is done if one of them has finished with it. So a change of the pattern
// neither skips nor repeats a job.
type cursors []*flowCursor

// waits reports whether a message is a job that is not done.
func (all cursors) waits(origin string, e journal.Entry) (job bool) {
	for _, c := range all {
		if !subject.Covers(c.On, e.Subject) {
			continue
		}
		if e.Sequence <= c.After[origin] && !slices.Contains(c.Open[origin], e.Sequence) {
			return false
		}
		job = job || e.Sequence > c.Begin[origin]
	}
	return job
}

// settled returns a position up to which the jobs of a pattern are done.
func (all cursors) settled(origin, pattern string) (position uint64) {
	for _, c := range all {
		if subject.Covers(c.On, pattern) {
			position = max(position, c.settled(origin))
		}
	}
	return position
}

// start returns the position in a journal after which the waiting jobs of a pattern lie.
func (all cursors) start(own retain.Own, pattern string) uint64 {
	position := own.Stats().Last
	for _, c := range all {
		if subject.Overlap(c.On, pattern) && subject.Overlap(c.On, own.Pattern) {
			position = min(position, max(c.Begin[own.ID], all.settled(own.ID, c.On)))
		}
	}
	return max(position, all.settled(own.ID, pattern))
}

// progress is what this node stores about the flow of a service. It outlasts changes and stops of the service.
type progress struct {
	service string
	turn    slots // held by the backlog that hands out jobs
	saving  sync.Mutex

	mu      sync.Mutex
	changed bool
	stored  storedProgress
}

type storedProgress struct {
	Cursors cursors           `json:"cursors"`
	Drops   map[dropKind]drop `json:"drops,omitempty"`
	Letters drop              `json:"letters,omitzero"` // the dead letters that are kept
}

func newProgress(service string) *progress { return &progress{service: service, turn: make(slots, 1)} }

// readProgress returns that of all services, by name.
func readProgress(store *storage.Store) (map[string]*progress, error) {
	states, err := store.ReadState(progressState)
	all := map[string]*progress{}
	for _, state := range states {
		p := newProgress(strings.TrimPrefix(state.Name, progressState))
		if json.Unmarshal(state.Value, &p.stored) != nil {
			p.stored = storedProgress{}
			p.noteDrop(dropCursor, 0)
		}
		all[p.service] = p
	}
	return all, err
}

// change runs a function under the lock, and has the next save store its effect.
func (p *progress) change(do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	do()
	p.changed = true
}

// cursors returns a list that later changes of the pattern leave alone. All fields but On need the lock.
func (p *progress) cursors() cursors {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.stored.Cursors)
}

// follow makes a pattern the present one, and returns its cursor. A new one begins at the end of the journals.
func (p *progress) follow(pattern string, journals []retain.Own) *flowCursor {
	end := retain.Cursor{}
	for _, own := range journals {
		end[own.ID] = own.Stats().Last
	}
	c := &flowCursor{On: pattern, Begin: end, After: retain.Cursor{}, Open: map[string][]uint64{}}
	p.change(func() {
		all := p.stored.Cursors
		if len(all) > 0 {
			all[len(all)-1].End = end
		}
		if at := slices.IndexFunc(all, func(c *flowCursor) bool { return c.On == pattern }); at >= 0 {
			c = all[at]
			all = slices.Delete(all, at, at+1)
		}
		c.End = nil
		p.stored.Cursors = append(all, c)
	})
	return c
}

func (p *progress) save(store *storage.Store) error {
	p.saving.Lock()
	defer p.saving.Unlock()
	text, err := p.takeChange()
	if text == nil {
		return err
	}
	if err = store.PutState(storage.State{Name: progressState + p.service, Value: text}); err != nil {
		p.change(func() {})
	}
	return err
}

// takeChange returns what is to be stored, or nil if that has not changed.
func (p *progress) takeChange() ([]byte, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.changed {
		return nil, nil
	}
	p.changed = false
	return json.Marshal(p.stored)
}
