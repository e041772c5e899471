package runtime

import (
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// callTimer ends a call whose request has made no progress for the service's timeout.
type callTimer struct {
	timeout   time.Duration
	expire    func()
	prolonged *atomic.Int32 // counts the calls that are older than their timeout

	mu                            sync.Mutex
	timer                         *time.Timer
	progressed                    time.Time
	isProlonged, expired, stopped bool
}

// startCallTimer calls expire when the time is up. The caller must stop the timer, once.
func startCallTimer(timeout time.Duration, prolonged *atomic.Int32, expire func()) *callTimer {
	t := &callTimer{timeout: timeout, expire: expire, prolonged: prolonged}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer = time.AfterFunc(timeout, t.check)
	return t
}

func (t *callTimer) check() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped {
		return
	}
	silent := time.Since(t.progressed)
	if silent >= t.timeout {
		t.expired = true
		t.expire()
		return
	}
	if !t.isProlonged {
		t.isProlonged = true
		t.prolonged.Add(1)
	}
	t.timer.Reset(t.timeout - silent)
}

// stop reports whether it has come too late.
func (t *callTimer) stop() (expired bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stopped = true
	t.timer.Stop()
	if t.isProlonged {
		t.prolonged.Add(-1)
	}
	return t.expired
}

// watch returns a request body whose bytes and end count as progress. A body is read only as fast as the guest takes
// it, so the time runs whether the caller stalls or the guest.
func (t *callTimer) watch(body io.ReadCloser) io.ReadCloser {
	if body == nil || body == http.NoBody {
		return body
	}
	return timedBody{body, t}
}

type timedBody struct {
	io.ReadCloser
	timer *callTimer
}

func (b timedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 || err == io.EOF {
		b.timer.mu.Lock()
		b.timer.progressed = time.Now()
		b.timer.mu.Unlock()
	}
	return n, err
}
