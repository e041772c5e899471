package runtime

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/upstream"
)

// meter returns the body of a response, and decides what load its call is from now on. The call stays open in any
// case, so it keeps the last instance running, and draining waits for it.
//
// With --concurrency, each open call holds a slot, and is load. Without it, a WebSocket or an event stream is none: its
// app tends to keep its visitors in memory, and a second instance would split them. Any other response of unknown
// length, such as a gRPC stream, is load while its bytes flow.
func (t *traffic) meter(response *http.Response) io.ReadCloser {
	isPush := response.StatusCode == http.StatusSwitchingProtocols ||
		strings.HasPrefix(strings.ToLower(response.Header.Get("Content-Type")), "text/event-stream")
	body := response.Body
	if t.slots != nil || !isPush && response.ContentLength >= 0 {
		return body
	}
	if !isPush {
		body = &meteredBody{ReadCloser: body, traffic: t, last: time.Now()}
	}
	t.addStreams(1)
	return upstream.OnClose(body, sync.OnceFunc(func() { t.addStreams(-1) }))
}

func (t *traffic) addStreams(change int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.integrate()
	t.streams += change
}

// meteredBody counts the time between two reads as work, unless it is a pause.
type meteredBody struct {
	io.ReadCloser
	traffic *traffic
	last    time.Time
}

func (b *meteredBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	now := time.Now()
	if gap := now.Sub(b.last); gap < streamPause {
		b.traffic.mu.Lock()
		b.traffic.busy += gap
		b.traffic.mu.Unlock()
	}
	b.last = now
	return n, err
}
