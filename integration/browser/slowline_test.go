//go:build browser

package browser

import (
	"bytes"
	"context"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// slowLine is a proxy that can stop a response in the middle of a textarea, for as long as a test wants.
type slowLine struct {
	url     string
	next    atomic.Pointer[stall]
	refused atomic.Value // the name of a file that does not load
	held    atomic.Pointer[heldFile]
	posts   atomic.Int64 // to pages
}

// heldFile is a file that loads only after its release.
type heldFile struct {
	name     string
	released chan struct{}
}

// stall is the stop of one response.
type stall struct {
	before string      // the words in a textarea at which it stops
	ending chan ending // takes what happens then
}

// ending is how a stalled response goes on.
type ending string

const (
	sendsRest ending = "the rest arrives"
	breaksOff ending = "the connection breaks"
	endsEarly ending = "a proxy hides the break" // as one does that gets no length from the node
)

func newSlowLine(t *testing.T, n *harness.Node) *slowLine {
	line := &slowLine{}
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.Address})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	proxy.FlushInterval = -1
	proxy.ModifyResponse = line.stallIfWanted
	front := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path.Base(r.URL.Path) == line.refused.Load() {
			http.Error(w, "the line is down", http.StatusBadGateway)
			return
		}
		if held := line.held.Load(); held != nil && path.Base(r.URL.Path) == held.name {
			select {
			case <-held.released:
			case <-r.Context().Done():
			}
		}
		if r.Method == http.MethodPost && !strings.HasPrefix(r.URL.Path, "/-/") {
			line.posts.Add(1)
		}
		r.Header.Del("Accept-Encoding")
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)
	line.url = front.URL
	return line
}

// stallBefore stops the next response that has some words in a textarea, just before them. end lets it go on.
func (l *slowLine) stallBefore(words string) (end func(ending)) {
	next := &stall{before: words, ending: make(chan ending, 1)}
	l.next.Store(next)
	return func(how ending) { next.ending <- how }
}

// hold keeps back the file with a name, until release is called.
func (l *slowLine) hold(name string) (release func()) {
	held := &heldFile{name: name, released: make(chan struct{})}
	l.held.Store(held)
	return func() { close(held.released) }
}

// hasStalled reports whether a response has met the last stall.
func (l *slowLine) hasStalled() bool { return l.next.Load() == nil }

func (l *slowLine) stallIfWanted(response *http.Response) error {
	next := l.next.Load()
	if next == nil || response.Header.Get("Content-Type") != "text/html; charset=utf-8" {
		return nil
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	response.Body = io.NopCloser(bytes.NewReader(body))
	at := indexInTextarea(body, next.before)
	if at < 0 || !l.next.CompareAndSwap(next, nil) {
		return err
	}
	rest := &stalledRest{ctx: response.Request.Context(), ending: next.ending, rest: bytes.NewReader(body[at:])}
	response.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body[:at]), rest))
	response.Header.Del("Content-Length")
	return err
}

// indexInTextarea returns where a textarea of a page first has some words, or -1.
func indexInTextarea(page []byte, words string) int {
	start := 0
	for part := range bytes.SplitAfterSeq(page, []byte("</textarea>")) {
		_, field, _ := bytes.Cut(part, []byte("<textarea"))
		if at := bytes.Index(field, []byte(words)); at >= 0 {
			return start + len(part) - len(field) + at
		}
		start += len(part)
	}
	return -1
}

// stalledRest is the part of a response behind its stall. The first Read waits for the ending.
type stalledRest struct {
	ctx    context.Context
	ending <-chan ending
	how    ending
	rest   io.Reader
}

func (s *stalledRest) Read(p []byte) (int, error) {
	if s.how == "" {
		select {
		case s.how = <-s.ending:
		case <-s.ctx.Done():
			return 0, s.ctx.Err()
		}
	}
	switch s.how {
	case breaksOff:
		return 0, io.ErrUnexpectedEOF
	case endsEarly:
		return 0, io.EOF
	}
	return s.rest.Read(p)
}
