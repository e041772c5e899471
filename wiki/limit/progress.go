package limit

import (
	"io"
	"net/http"
	"strings"
	"time"
)

// A body must bring bodyProgress bytes in each bodyWindow. The rest of a body that is
// not read may take skipTime.
const (
	bodyProgress = 64
	bodyWindow   = 10 * time.Second
	skipTime     = time.Second
)

// Once a body has brought longBody bytes, its window is longBodyWindow: a long upload must outlast a gap in the Wi-Fi.
const (
	longBody       = 4 << 20
	longBodyWindow = 2 * time.Minute
)

// progressBody is a body that must bring some bytes now and then.
type progressBody struct {
	io.ReadCloser
	response http.ResponseWriter
	control  *http.ResponseController
	began    time.Time // of the window
	got      int       // in it
	isLong   bool      // it has brought longBody bytes
	total    int64
	free     bool // no rule
	ended    bool // all of it has come
}

// Read implements io.Reader. Not every connection has deadlines; the ones of a
// server do.
func (b *progressBody) Read(p []byte) (int, error) {
	if b.free {
		return b.ReadCloser.Read(p)
	}
	now := time.Now()
	isLong := b.total >= longBody
	if b.began.IsZero() || isLong != b.isLong || b.got >= bodyProgress && now.Sub(b.began) > bodyWindow/8 {
		b.began, b.got, b.isLong = now, 0, isLong
		window := bodyWindow
		if isLong {
			window = longBodyWindow
		}
		_ = b.control.SetReadDeadline(now.Add(window))
	}
	n, err := b.ReadCloser.Read(p)
	b.got = min(b.got+n, bodyProgress)
	b.total += int64(n)
	switch {
	case err == io.EOF:
		b.ended = true
		_ = b.control.SetReadDeadline(time.Time{}) // the server reads on, to notice when the client goes
	case err != nil:
		_ = b.control.SetReadDeadline(now) // the server does not wait for the rest either
	}
	return n, err
}

// WatchBody makes the body of a request fail if its client sends too little. A slow link
// is fast enough.
func WatchBody(w http.ResponseWriter, r *http.Request) *http.Request {
	if r.Body == nil || r.Body == http.NoBody {
		return r
	}
	r.Body = &progressBody{ReadCloser: r.Body, response: w, control: http.NewResponseController(w)}
	return r
}

// LeaveBody gives the server a moment to skip the rest of a body.
func LeaveBody(r *http.Request) {
	b, ok := r.Body.(*progressBody)
	if !ok || b.ended {
		return
	}
	_ = b.control.SetReadDeadline(time.Now().Add(skipTime))
	if b.total >= 1<<20 { // an upload was refused halfway
		linger(b.response)
	}
}

// linger makes the server wait a moment before it closes the connection of w. Otherwise a client that is still sending
// gets a reset instead of the response. Package http does that for a request that has exceeded a MaxBytesReader.
func linger(w http.ResponseWriter) {
	for {
		wrapper, ok := w.(interface{ Unwrap() http.ResponseWriter })
		if !ok {
			break
		}
		w = wrapper.Unwrap()
	}
	_, _ = io.ReadAll(http.MaxBytesReader(w, io.NopCloser(strings.NewReader("x")), 0))
}

// FreeBody takes the limit of [WatchBody] away.
func FreeBody(r *http.Request) {
	if b, ok := r.Body.(*progressBody); ok {
		b.free = true
	}
}
