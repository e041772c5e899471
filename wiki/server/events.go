package server

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// keepAliveTime is the time between keep-alive comments, and eventTimeout the time
// after which a client that does not read is disconnected.
const (
	keepAliveTime = 15 * time.Second
	eventTimeout  = 30 * time.Second
)

// StreamEvents serves the events of the mesh that the caller may see.
func (s *Server) StreamEvents(w http.ResponseWriter, r *http.Request) error {
	return stream(s.MeshEvents, nil, s.mayReceive, w, r)
}

// StreamChanges serves the pages that changed and, with ?nodes, the state of the nodes.
// Browsers allow few connections to one host, so both share a stream.
func (s *Server) StreamChanges(w http.ResponseWriter, r *http.Request) error {
	if r.URL.Query().Has("nodes") {
		return stream(s.PageEvents, s.NodeEvents, s.mayReceive, w, r)
	}
	return stream(s.PageEvents, nil, s.mayReceive, w, r)
}

// SubscribeChanges collects the events of [Server.StreamChanges] for another stream to carry, until cancel is called.
// drain returns those since its last call, as server-sent events. A feed that has its most readers gives none.
func SubscribeChanges(s *Server, r *http.Request) (drain func() []byte, cancel func()) {
	reader := &feedReader{events: make(chan Event, feedBuffer)}
	s.PageEvents.add(reader)
	s.NodeEvents.add(reader)
	drain = func() (events []byte) {
		for range len(reader.events) {
			if e := <-reader.events; s.mayReceive(r, e) {
				events = appendEvent(events, e, false, reader.dropped.Swap(0))
			}
		}
		return events
	}
	cancel = func() {
		s.PageEvents.unsubscribe(reader)
		s.NodeEvents.unsubscribe(reader)
	}
	return drain, cancel
}

// stream sends the events of a feed, and of another one unless it is nil, as they arrive.
func stream(feed, other *Feed, allow func(*http.Request, Event) bool, w http.ResponseWriter, r *http.Request) error {
	erlang := false
	switch format := r.URL.Query().Get("format"); format {
	case "erlang":
		erlang = true
	case "", "json":
	default:
		return api.BadRequest("format", "use json or erlang")
	}
	reader := &feedReader{events: make(chan Event, feedBuffer)}
	for _, f := range []*Feed{feed, other} {
		if f == nil {
			continue
		}
		if !f.add(reader) {
			return ErrTooManyReaders
		}
		defer f.unsubscribe(reader)
	}
	w.Header().Set("Content-Type", "text/event-stream; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Accel-Buffering", "no")
	out := eventStream{w: w, control: http.NewResponseController(w)}
	if r.Method == http.MethodHead {
		return nil
	}
	if !out.send([]byte("retry: 2000\n: events follow\n\n")) {
		return nil
	}
	pulse := time.NewTicker(keepAliveTime)
	defer pulse.Stop()
	for {
		alive := true
		select {
		case e := <-reader.events:
			if allow == nil || allow(r, e) {
				alive = out.event(e, erlang, reader.dropped.Swap(0))
			}
		case <-pulse.C:
			alive = out.send([]byte(": alive\n\n"))
		case <-r.Context().Done():
			return nil
		case <-feed.done:
			return nil
		}
		if !alive {
			return nil
		}
	}
}

// eventStream writes to one reader.
type eventStream struct {
	w       http.ResponseWriter
	control *http.ResponseController
	buffer  []byte
}

// event sends e. It reports whether the reader is connected.
func (s *eventStream) event(e Event, erlang bool, dropped uint64) bool {
	s.buffer = appendEvent(s.buffer[:0], e, erlang, dropped)
	return s.send(s.buffer)
}

// appendEvent appends e as a server-sent event. The script of a page catches up when it reads of dropped events.
func appendEvent(b []byte, e Event, erlang bool, dropped uint64) []byte {
	if dropped > 0 {
		b = append(b, ": "...)
		b = strconv.AppendUint(b, dropped, 10)
		b = append(b, " events were dropped, because this reader is too slow\n\n"...)
	}
	b = append(append(b, "event: "...), e.Name()...)
	b = append(b, "\ndata: "...)
	if erlang {
		b = append(b, e.Erlang()...)
	} else {
		b = append(b, e.JSON()...)
	}
	return append(b, "\n\n"...)
}

func (s *eventStream) send(b []byte) bool {
	// Not every writer has deadlines; without one a lost reader is noticed
	// when the connection breaks.
	_ = s.control.SetWriteDeadline(time.Now().Add(eventTimeout))
	if _, err := s.w.Write(b); err != nil {
		return false
	}
	return s.control.Flush() == nil
}

// commitWait is how long the event of a commit waits for the commit itself.
const commitWait = 5 * time.Second

// mayReceive reports whether the caller of a stream may get an event, by its present rights.
func (s *Server) mayReceive(r *http.Request, e Event) bool {
	p := s.Guard.Identify(r)
	if !p.Accounts || p.Can(authz.Admin) {
		return true
	}
	switch e := e.(type) {
	case changeEvent:
		return p.CanRead(string(e.name))
	case announcement:
		return p.CanRead(e.page)
	}
	if hash, isCommit := e.Commit(); isCommit { // its name may be cut, and its rule still on the way
		c := s.awaitCommit(r.Context(), hash)
		return c != nil && s.Guard.Identify(r).CanRead(ShownPath(c.Path))
	}
	return true
}

func (s *Server) awaitCommit(ctx context.Context, hash storage.Hash) *storage.Commit {
	ctx, cancel := context.WithTimeout(ctx, commitWait)
	defer cancel()
	for ; ctx.Err() == nil; task.Sleep(ctx, 20*time.Millisecond) {
		if c, err := s.Store.Commit(hash); err == nil {
			return c
		}
	}
	return nil
}
