package runtime

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/upstream"
)

// exitTime is how long a broken call waits for the guest's exit, to name its cause.
const exitTime = 200 * time.Millisecond

// RoundTrip passes a call from the gateway to the guest. The timeout counts from the last progress of the request,
// until the response begins.
func (i *instance) RoundTrip(r *http.Request) (*http.Response, error) {
	if i.v.isWorker() {
		return i.refuseCall(r), nil
	}
	if !i.traffic.add(1, 0) {
		return nil, &net.OpError{Op: "dial", Net: "guest", Err: errRetired} // the gateway may try elsewhere
	}
	i.relinkMounts()
	begun := time.Now()
	ctx, cancel := context.WithCancel(r.Context())
	timer := startCallTimer(i.v.Spec.timeout(), &i.traffic.prolonged, func() {
		cancel()
		upstream.AbortUpload(ctx)
	})
	queued := i.queue(ctx, r)
	done := sync.OnceFunc(func() {
		if cancel(); queued {
			<-i.traffic.slots
		}
		i.traffic.add(-1, 0)
	})
	r.URL.Scheme, r.URL.Host = "http", "localhost"
	timed := r.WithContext(ctx)
	timed.Body = timer.watch(r.Body)
	response, err := i.client.RoundTrip(timed)
	late := timer.stop()
	i.traffic.record(begun, response)
	if err == nil && !late {
		response.Body = upstream.OnClose(i.traffic.meter(response), done)
		return response, nil
	}
	if done(); err == nil {
		response.Body.Close()
	}
	if late {
		return i.timedOut(r), nil
	}
	return nil, i.explain(r, err)
}

// IsFull tells the gateway whether a further call should rather go to a far instance.
func (i *instance) IsFull() bool { return i.traffic.isFull() }

// queue waits for one of the service's slots, and reports whether it has taken one. Nested calls need none, because
// their callers may hold all of them.
func (i *instance) queue(ctx context.Context, r *http.Request) bool {
	if i.traffic.slots == nil || r.Header.Get(api.DepthHeader) != "" {
		return false
	}
	select {
	case i.traffic.slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// timedOut is a response instead of an error, so that the gateway does not repeat the call at every instance.
func (i *instance) timedOut(r *http.Request) *http.Response {
	text := fmt.Sprintf("the call exceeded the timeout of %s\n", i.v.Spec.Timeout)
	i.log.note("%s %s: %s", r.Method, r.URL.EscapedPath(), strings.TrimSpace(text))
	return textResponse(r, http.StatusGatewayTimeout, text)
}

func textResponse(r *http.Request, status int, text string) *http.Response {
	return &http.Response{
		StatusCode: status, Header: http.Header{"Content-Type": {"text/plain; charset=utf-8"}},
		Body: io.NopCloser(strings.NewReader(text)), ContentLength: int64(len(text)), Request: r,
	}
}

// explain replaces the error of a connection, which names local paths.
func (i *instance) explain(r *http.Request, err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		i.client.CloseIdleConnections() // over a kept one, a guest that no longer listens would pass its checks
		return &net.OpError{Op: "dial", Net: "guest", Err: errNoResponse}
	}
	if r.Context().Err() != nil || task.Sleep(i.ctx, exitTime) {
		return fmt.Errorf("%s closed the connection without a valid response", i.v.Spec.Name)
	}
	return fmt.Errorf("%s failed during the call: %w", i.v.Spec.Name, context.Cause(i.ctx))
}
