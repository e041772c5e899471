package wiki_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

// stream opens the events of a server and reads up to where they begin.
func stream(t *testing.T, server *httptest.Server, path string) *bufio.Reader {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), "GET", server.URL+v1+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	answer, err := server.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { answer.Body.Close() })
	if got := answer.Header.Get("Content-Type"); answer.StatusCode != 200 || got != "text/event-stream; charset=utf-8" {
		t.Fatalf("status %d, content type %q", answer.StatusCode, got)
	}
	lines := bufio.NewReader(answer.Body)
	readUntil(t, lines, "")
	return lines
}

// readUntil returns the lines up to one that is exactly end.
func readUntil(t *testing.T, lines *bufio.Reader, end string) []string {
	t.Helper()
	var got []string
	for {
		line, err := lines.ReadString('\n')
		if err != nil {
			t.Fatalf("%v after %q", err, got)
		}
		if line = strings.TrimSuffix(line, "\n"); line == end {
			return got
		}
		got = append(got, line)
	}
}

func TestEvents(t *testing.T) {
	feed := server.NewFeed()
	w := newWorld(t, func(c *settings) { c.MeshEvents = feed })
	server := httptest.NewServer(w.handler)
	t.Cleanup(server.Close)
	streams := []*bufio.Reader{stream(t, server, "events"), stream(t, server, "events?format=erlang")}
	feed.Publish(notice("x"))
	for _, lines := range streams {
		if got := readUntil(t, lines, ""); !slices.Equal(got, []string{"event: test", "data: x"}) {
			t.Errorf("event %q", got)
		}
	}
	wantStatus(t, w.get(v1+"events?format=xml"), 400)
}

// TestChanges: open browsers learn of each page that changed.
func TestChanges(t *testing.T) {
	w := newWorld(t, nil)
	server := httptest.NewServer(w.handler)
	t.Cleanup(server.Close)
	lines := stream(t, server, "changes")
	commit := w.put("docs/Page", "x\n")
	expect := func(want string) {
		t.Helper()
		if got := readUntil(t, lines, ""); len(got) != 2 || got[0] != "event: change" || got[1] != "data: "+want {
			t.Errorf("event %q, want %s", got, want)
		}
	}
	expect(fmt.Sprintf(`{"page":"docs/Page","commit":%q,"live":true,"conflict":false}`, commit))
	base := w.put("Merged", five)
	expect(fmt.Sprintf(`{"page":"Merged","commit":%q,"live":true,"conflict":false}`, base))
	first := w.fork("Merged", base, "A\n2\n3\n4\n5\n")[0]
	expect(fmt.Sprintf(`{"page":"Merged","commit":%q,"live":true,"conflict":false}`, first))
	w.fork("Merged", base, "1\n2\n3\n4\nB\n")
	expect(`{"page":"Merged","commit":null,"live":true,"conflict":false}`)
}

// notice is an event made for a test.
type notice string

func (n notice) Name() string   { return "test" }
func (n notice) JSON() []byte   { return []byte(n) }
func (n notice) Erlang() []byte { return []byte(n) }

func (notice) Commit() (storage.Hash, bool) { return storage.Hash{}, false }

// pausing is a client that reads nothing until it may.
type pausing struct {
	header  http.Header
	entered chan struct{}
	resume  chan struct{}
	out     chan string
}

func (p *pausing) Header() http.Header { return p.header }
func (p *pausing) WriteHeader(int)     {}
func (p *pausing) Flush()              {}
func (p *pausing) Write(b []byte) (int, error) {
	p.entered <- struct{}{}
	<-p.resume
	p.out <- string(b)
	return len(b), nil
}

func TestSlowReaderIsToldWhatItMissed(t *testing.T) {
	feed := server.NewFeed()
	w := newWorld(t, func(c *settings) { c.MeshEvents = feed })
	p := &pausing{header: http.Header{}, entered: make(chan struct{}, 1<<16), resume: make(chan struct{}), out: make(chan string, 1<<16)}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		w.handler.ServeHTTP(p, httptest.NewRequestWithContext(ctx, "GET", v1+"events", nil))
	}()
	<-p.entered // it is subscribed, and stuck in its first write
	const sent = 3000
	for i := range sent {
		feed.Publish(notice(fmt.Sprint(i)))
	}
	close(p.resume)
	<-p.out // the greeting
	first := <-p.out
	if want := fmt.Sprintf(": %d events were dropped", sent-1024); !strings.HasPrefix(first, want) || !strings.HasSuffix(first, "data: 0\n\n") {
		t.Errorf("got %q, want it to begin with %q", first, want)
	}
	for i := 1; i < 1024; i++ {
		if got, want := <-p.out, fmt.Sprintf("event: test\ndata: %d\n\n", i); got != want {
			t.Fatalf("event %d: %q, want %q", i, got, want)
		}
	}
	cancel()
	<-done
	if n := feed.Readers(); n != 0 {
		t.Errorf("%d readers are left", n)
	}
}

func TestCloseEndsStreams(t *testing.T) {
	w := newWorld(t, nil)
	server := httptest.NewServer(w.handler)
	t.Cleanup(server.Close)
	lines := stream(t, server, "events")
	w.handler.Close()
	if _, err := lines.ReadString('\n'); err != io.EOF {
		t.Errorf("after Close: %v, want EOF", err)
	}
	wantStatus(t, w.get(v1+"events"), 503)
}

// TestNodesEvents: an open browser learns the state of the nodes when it comes, and when the
// state changes.
func TestNodesEvents(t *testing.T) {
	mesh := &growing{}
	w := newWorld(t, func(c *settings) { c.Mesh = mesh })
	server := httptest.NewServer(w.handler)
	t.Cleanup(server.Close)
	lines := stream(t, server, "changes?nodes")
	expect := func(want string) {
		t.Helper()
		if got := readUntil(t, lines, ""); len(got) != 2 || got[0] != "event: nodes" || !strings.Contains(got[1], want) {
			t.Errorf("event %q, want %s", got, want)
		}
	}
	expect("1 node")
	mesh.grown.Store(true)
	expect("2 of 2 nodes in sync")
}

// growing is a mesh that gets a second node.
type growing struct {
	server.Alone
	grown atomic.Bool
}

func (g *growing) Nodes() []api.Node {
	nodes := []api.Node{{ID: "a", State: "self", FileState: api.FilesAll}}
	if g.grown.Load() {
		nodes = append(nodes, api.Node{ID: "b", State: "alive", FileState: api.FilesAll})
	}
	return nodes
}
