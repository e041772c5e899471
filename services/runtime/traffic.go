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
	// prolonged counts the uploads that outlast the timeout. A guest with one thread answers no check meanwhile.
	prolonged atomic.Int32

	mu             sync.Mutex
	open, outgoing int
	streams        int // the open calls that are no load by being open; see meter
	closed         bool
	changed, begun time.Time     // the last change of the numbers; the start of this measurement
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
	t.integrate()
	t.open += open
	t.outgoing += outgoing
	t.called = t.called || t.open > 0
	return true
}

// working returns the calls that are load. One that waits for another service is none. The caller holds mu.
func (t *traffic) working() int { return max(0, t.open-t.outgoing-t.streams) }

// integrate brings busy up to date, before a number changes. The caller holds mu.
func (t *traffic) integrate() {
	now := time.Now()
	t.busy += time.Duration(t.working()) * now.Sub(t.changed)
	t.changed = now
}

// isFull reports whether a further call would wait for a slot. Without slots, it reports a full load that has lasted:
// a mere burst, such as the pictures of one page, is over before a far instance could help.
func (t *traffic) isFull() bool {
	if t.slots != nil {
		return len(t.slots) == cap(t.slots)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	byCalls := t.working() >= t.full && t.reported >= lastingLoad
	byStreams := t.streams >= t.full && t.reported > 100
	return byCalls || byStreams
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
