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
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// The names of the node's own state.
const positionState, queueState = "notify/position", "notify/queue/"

// recipient has either field.
type recipient struct {
	User    string `json:"user,omitempty"`
	Webhook string `json:"webhook,omitempty"`
}

type queue struct {
	recipient
	Waiting []api.Activity `json:"waiting"`
	// A restart forgets the rest, and so tries again at once.
	Due      time.Time `json:"-"`
	Failures int       `json:"-"`
	Problem  string    `json:"-"`
	Overflow int       `json:"-"` // activities that found no room
}

// outbox holds the queues, and how far the node's edits are in them.
type outbox struct {
	store   *storage.Store
	mu      sync.Mutex
	queues  map[recipient]queue
	reached uint64
}

func openOutbox(store *storage.Store) (*outbox, error) {
	o := &outbox{store: store, queues: map[recipient]queue{}, reached: store.LastArrival()}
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

// all returns the queues in which something waits.
func (o *outbox) all() []queue {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(maps.Values(o.queues)), func(q queue) bool { return len(q.Waiting) == 0 })
}

// add appends to queues, and advances the position in the same write.
func (o *outbox) add(added map[recipient][]api.Activity, position uint64) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var changed []queue
	for to, activities := range added {
		if q := o.queues[to]; len(activities) > 0 {
			fit := min(len(activities), maxQueued-len(q.Waiting))
			q.recipient, q.Waiting, q.Overflow = to, slices.Concat(q.Waiting, activities[:fit]), q.Overflow+len(activities)-fit
			changed = append(changed, q)
		}
	}
	if len(changed) == 0 && position <= o.reached {
		return nil
	}
	return o.write(max(position, o.reached), changed...)
}

// finish removes what was sent or is too old, and sets the time of the next turn.
func (o *outbox) finish(to recipient, sent int, failure error, now time.Time) (dropped int, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	old := o.queues[to]
	q := queue{recipient: to, Waiting: slices.Clone(old.Waiting[sent:])}
	if failure != nil {
		q.Waiting = slices.DeleteFunc(q.Waiting, func(a api.Activity) bool { return now.Sub(a.Time) > maxAge })
		q.Failures, q.Problem = old.Failures+1, failure.Error()
		q.Due = now.Add(task.Backoff{First: time.Second, Max: maxBackoff}.After(q.Failures))
	} else if to.User != "" {
		q.Due = now.Add(mailPause)
	}
	return old.Overflow + len(old.Waiting) - sent - len(q.Waiting), o.write(o.reached, q)
}

func (o *outbox) write(position uint64, changed ...queue) error {
	states := []storage.State{{Name: positionState, Value: strconv.AppendUint(nil, position, 10)}}
	for _, q := range changed {
		value, err := json.Marshal(q)
		if err != nil {
			return err
		}
		if len(q.Waiting) == 0 {
			value = nil
		}
		states = append(states, storage.State{Name: queueState + q.User + q.Webhook, Value: value})
	}
	if err := o.store.PutState(states...); err != nil {
		return err
	}
	o.reached = position
	for _, q := range changed {
		o.queues[q.recipient] = q
	}
	return nil
}
