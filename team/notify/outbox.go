package notify

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// The names of the node's own state.
const positionState, queueState = "notify/position", "notify/queue/"

// outbox holds the queues, and how far the node's edits are in them.
type outbox struct {
	store   *storage.Store
	mu      sync.Mutex
	queues  map[recipient]queue
	busy    map[recipient]bool // claimed, and not yet released
	unsaved map[recipient]bool // the disk has an older state
	reached uint64
}

func openOutbox(store *storage.Store) (*outbox, error) {
	o := &outbox{
		store: store, reached: store.LastArrival(),
		queues: map[recipient]queue{}, busy: map[recipient]bool{}, unsaved: map[recipient]bool{},
	}
	stored, err := store.ReadState("notify/")
	for _, s := range stored {
		var q queue
		if s.Name == positionState {
			err = cmp.Or(err, json.Unmarshal(s.Value, &o.reached))
		} else if err = cmp.Or(err, json.Unmarshal(s.Value, &q)); err == nil {
			o.queues[q.recipient] = q
		}
	}
	o.reached = min(o.reached, store.LastArrival()) // a repair may have lost commits
	return o, err
}

func (o *outbox) position() uint64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.reached
}

func (o *outbox) get(to recipient) queue {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.queues[to]
}

// all returns the queues, also empty ones, ordered by recipient.
func (o *outbox) all() []queue {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.SortedFunc(maps.Values(o.queues), func(a, b queue) int { return cmp.Compare(a.key(), b.key()) })
}

// isIdle reports whether nothing waits to be sent or saved.
func (o *outbox) isIdle() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, q := range o.queues {
		if len(q.Waiting) > 0 {
			return false
		}
	}
	return len(o.unsaved) == 0
}

// add appends to queues, and advances the position in the same write. After an error, nothing has changed.
func (o *outbox) add(added map[recipient][]api.Activity, position uint64) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var changed []queue
	for to, activities := range added {
		q := o.queues[to]
		if len(activities) == 0 || q.Gone {
			continue
		}
		q.recipient = to
		q.Overflow += len(activities) - q.push(activities)
		changed = append(changed, q)
	}
	if len(changed) == 0 && position <= o.reached {
		return nil
	}
	return o.write(max(position, o.reached), changed)
}

// claim returns the recipients that are due, for one sender each. Until its release, only that sender may remove
// activities from the queue. Users take turns, the longest wait first.
func (o *outbox) claim(now time.Time) (claimed []recipient) {
	o.mu.Lock()
	defer o.mu.Unlock()
	var due []queue
	mailing := 0
	for to, q := range o.queues {
		if o.busy[to] && to.User != "" {
			mailing++
		}
		if !o.busy[to] && q.isDue(now) {
			due = append(due, q)
		}
	}
	slices.SortFunc(due, func(a, b queue) int { return a.Due.Compare(b.Due) })
	for _, q := range due {
		if q.User != "" && mailing >= maxMailing {
			continue
		}
		if q.User != "" {
			mailing++
		}
		q.Claimed = len(q.Waiting)
		o.queues[q.recipient], o.busy[q.recipient] = q, true
		claimed = append(claimed, q.recipient)
	}
	return claimed
}

func (o *outbox) release(to recipient) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.busy, to)
}

// update changes a queue. The change holds even if the disk refuses it, so that a full disk repeats no message;
// save tries again, and reports the error. change must replace slices instead of writing to them.
func (o *outbox) update(to recipient, change func(*queue)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	q := o.queues[to]
	q.recipient = to
	change(&q)
	if err := o.write(o.reached, []queue{q}); err != nil {
		o.queues[to] = q
		o.unsaved[to] = true
	}
}

// save writes what update could not.
func (o *outbox) save() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var changed []queue
	for to := range o.unsaved {
		changed = append(changed, o.queues[to])
	}
	if len(changed) == 0 {
		return nil
	}
	return o.write(o.reached, changed)
}

// resumeMail makes all users due whose last mail has failed.
func (o *outbox) resumeMail() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for to, q := range o.queues {
		if to.User != "" && q.Failures > 0 {
			q.Due, q.Failures = time.Time{}, 0
			o.queues[to] = q
		}
	}
}

// forget removes all about a recipient, unless it is claimed.
func (o *outbox) forget(to recipient) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.busy[to] {
		return nil
	}
	if err := o.store.PutState(storage.State{Name: queueState + to.key()}); err != nil {
		return err
	}
	delete(o.queues, to)
	delete(o.unsaved, to)
	return nil
}

func (o *outbox) write(position uint64, changed []queue) error {
	states := []storage.State{{Name: positionState, Value: strconv.AppendUint(nil, position, 10)}}
	for _, q := range changed {
		value, err := json.Marshal(q)
		if err != nil {
			return err
		}
		if q.User != "" && len(q.Waiting) == 0 {
			value = nil
		}
		states = append(states, storage.State{Name: queueState + q.key(), Value: value})
	}
	if err := o.store.PutState(states...); err != nil {
		return err
	}
	o.reached = position
	for _, q := range changed {
		o.queues[q.recipient] = q
		delete(o.unsaved, q.recipient)
	}
	return nil
}
