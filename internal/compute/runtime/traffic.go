package runtime

import (
	"cmp"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/grpcwire"
)

// counters sum up a service on this node.
type counters struct{ calls, errors, nanoseconds, failures atomic.Int64 }

// traffic measures and limits the calls of one instance.
type traffic struct {
	*counters
	slots chan struct{} // nil without a limit
	full  int           // open calls at a load of 100 %

	mu             sync.Mutex
	open, outgoing int
	closed         bool
	changed, begun time.Time     // the last change of open or outgoing; the start of this measurement
	busy           time.Duration // the integral of the working calls since begun
	called         bool
	responded      time.Time
	unanswered     time.Time
	reported       int
}

func newTraffic(concurrency int, c *counters) *traffic {
	t := &traffic{counters: c, full: cmp.Or(concurrency, defaultConcurrency), begun: time.Now()}
	if concurrency > 0 {
		t.slots = make(chan struct{}, concurrency)
	}
	return t
}

// add changes the numbers of open and outgoing calls, unless the instance has drained or has too many.
func (t *traffic) add(open, outgoing int) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed && open > 0 || t.outgoing+outgoing > maxOutgoing {
		return false
	}
	now := time.Now()
	t.busy += time.Duration(max(0, t.open-t.outgoing)) * now.Sub(t.changed) // a call that waits for another is no load
	t.open, t.outgoing, t.changed = t.open+open, t.outgoing+outgoing, now
	t.called = t.called || t.open > 0
	return true
}

// load returns the load in percent. It changes rarely, because all nodes get each change, and is 0 only without calls.
func (t *traffic) load() int {
	t.add(0, 0)
	t.mu.Lock()
	defer t.mu.Unlock()
	if elapsed := t.changed.Sub(t.begun); elapsed >= measureEvery {
		load := int(100 * t.busy / elapsed / time.Duration(t.full))
		if step := max(5, t.reported/10); !t.called || load >= t.reported+step || load <= t.reported-step {
			t.reported = load
		}
		if t.called {
			t.reported = max(1, t.reported)
		}
		t.begun, t.busy, t.called = t.changed, 0, false
	}
	if t.called {
		return max(1, t.reported)
	}
	return t.reported
}

func (t *traffic) closeIfIdle() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed = t.open == 0
	return t.closed
}

// record counts a call. The response is nil if the guest gave none.
func (t *traffic) record(begun time.Time, response *http.Response) {
	now := time.Now()
	t.calls.Add(1)
	t.nanoseconds.Add(int64(now.Sub(begun)))
	if response == nil || grpcwire.Outcome(response) >= 500 {
		t.errors.Add(1)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if response != nil {
		t.responded = now
	} else {
		t.unanswered = now
	}
}

func (t *traffic) unansweredSince(when time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.unanswered.After(when)
}

func (t *traffic) respondedSince(when time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.responded.After(when)
}
