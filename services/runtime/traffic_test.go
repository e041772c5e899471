package runtime

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func longBody() io.ReadCloser { return io.NopCloser(strings.NewReader(strings.Repeat("x", 1000))) }

func TestLoadOfOpenResponses(t *testing.T) {
	const calls = 16
	for name, c := range map[string]struct {
		concurrency, status int
		mediaType           string
		length              int64
		gap                 time.Duration // between two messages
		want                int
	}{
		"WebSockets":                    {0, 101, "", 0, 100 * time.Millisecond, 1},
		"WebSockets with --concurrency": {16, 101, "", 0, time.Second, 100},
		"event streams":                 {0, 200, "text/event-stream; charset=utf-8", -1, 100 * time.Millisecond, 1},
		"gRPC streams with a heartbeat": {0, 200, "application/grpc", -1, time.Second, 1},
		"busy gRPC streams":             {0, 200, "application/grpc", -1, 100 * time.Millisecond, 200},
		"downloads":                     {0, 200, "video/mp4", 1000, time.Second, 200},
	} {
		synctest.Test(t, func(t *testing.T) {
			traffic := newTraffic(c.concurrency, new(counters))
			var bodies []io.ReadCloser
			for range calls {
				traffic.add(1, 0)
				bodies = append(bodies, traffic.meter(&http.Response{
					StatusCode: c.status, Header: http.Header{"Content-Type": {c.mediaType}}, ContentLength: c.length, Body: longBody(),
				}))
			}
			for range measureEvery / c.gap {
				time.Sleep(c.gap)
				for _, body := range bodies {
					body.Read(make([]byte, 1))
				}
			}
			if got := traffic.load(); got != c.want {
				t.Errorf("%s: the load is %d, want %d", name, got, c.want)
			}
			if got, want := traffic.isFull(), c.want > 100; got != want && c.concurrency == 0 {
				t.Errorf("%s: the instance is full: %v, want %v", name, got, want)
			}
			if traffic.closeIfIdle() {
				t.Errorf("%s: draining does not wait for them", name)
			}
			for _, body := range bodies {
				body.Close()
				body.Close()
			}
			if traffic.streams != 0 {
				t.Errorf("%s: %d streams are left, want 0", name, traffic.streams)
			}
		})
	}
}

func TestBurstDoesNotFillAnInstance(t *testing.T) {
	traffic := newTraffic(0, new(counters))
	traffic.add(3*defaultConcurrency, 0)
	if traffic.isFull() {
		t.Error("the instance is full before any load was measured")
	}
}

func TestTimeoutCountsFromTheLastProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var prolonged atomic.Int32
		begun, expired := time.Now(), make(chan time.Time, 1)
		timer := startCallTimer(30*time.Second, &prolonged, func() { expired <- time.Now() })
		body := timer.watch(longBody())
		for range 5 {
			time.Sleep(20 * time.Second)
			body.Read(make([]byte, 1))
		}
		if got := prolonged.Load(); got != 1 {
			t.Errorf("during the upload, %d calls are prolonged, want 1", got)
		}
		if got, want := (<-expired).Sub(begun), 130*time.Second; got != want {
			t.Errorf("the call ended after %s, want %s", got, want)
		}
		if late := timer.stop(); !late || prolonged.Load() != 0 {
			t.Errorf("in the end: late %v, with %d calls prolonged; want true and 0", late, prolonged.Load())
		}
	})
}
