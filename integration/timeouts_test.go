package integration

import (
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// These tests wait on the real clock for timeouts of services. Package services tests their details on the fake clock.

// TestInstanceExpires: an instance that stops renewing its registration fails at all nodes, until it registers again.
func TestInstanceExpires(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "e1", "e2")
	register := func(ttl string) {
		nodes[0].Send("", "PUT", "services/echo/one", fmt.Sprintf(`{"address":":9","check":{"ttl":%q}}`, ttl))
	}
	awaitState := func(state string) {
		for _, n := range nodes {
			n.AwaitBody("services/echo", fmt.Sprintf(`"state":%q`, state))
		}
	}

	register("1s")
	awaitState("failing")
	register("1h")
	awaitState("passing")
}

// TestSlowCallOutlastsItsInstance: a call that takes over a second watches the health of its instance.
// It must not take the removal of that instance for a failure.
func TestSlowCallOutlastsItsInstance(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "e1", "e2")
	var calls atomic.Int32
	removed := make(chan struct{})
	serveEcho(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/job" {
			return
		}
		calls.Add(1)
		select {
		case <-removed:
		case <-t.Context().Done():
		}
		timing.Pause(3 * time.Second)
		io.WriteString(w, "done")
	}, nodes...)

	response := make(chan string, 1)
	go func() { response <- nodes[1].Exchange("", "GET", "/-/call/echo/job", "") }()
	timing.Until(t, "the call has arrived", func() bool { return calls.Load() > 0 })
	nodes[0].Send("", "DELETE", "services/echo/one", "")
	close(removed)

	if got := <-response; got != "200 done" || calls.Load() != 1 {
		t.Errorf("%q after %d calls, want one that succeeds", got, calls.Load())
	}
}
