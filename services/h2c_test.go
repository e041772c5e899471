package services

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/lib/h2c"
	"github.com/erwik/erwik/storage"
)

// serveH2C runs a server that knows no HTTP/1, and returns its address.
func serveH2C(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewUnstartedServer(handler)
	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Config.HTTP2 = nodeStreams()
	server.Start()
	t.Cleanup(func() { server.Config.Close() })
	return server.Listener.Addr().String()
}

// grpcProgram registers a server of gRPC.
func (n *testNode) grpcProgram(t *testing.T, id, more string, handler http.HandlerFunc) {
	address := serveH2C(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/grpc")
		handler(w, r)
	})
	n.register(id, address, `,"protocol":"h2c"`+more)
}

// stream begins a gRPC call at the node's gateway.
func (n *testNode) stream(t *testing.T, path string, body io.Reader) *http.Response {
	t.Helper()
	gateway := serveH2C(t, func(w http.ResponseWriter, r *http.Request) { n.Call(w, r, "echo", "", true) })
	r, _ := http.NewRequestWithContext(t.Context(), "POST", "http://"+gateway+path, body)
	r.ContentLength = -1
	r.Header.Set("Content-Type", "application/grpc")
	r.Header.Set("Grpc-Timeout", "1H")
	response, err := h2c.NewTransport(&http.Transport{DialContext: new(net.Dialer).DialContext}).RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	return response
}

func TestServerEndsAStreamFirst(t *testing.T) {
	t.Parallel()
	m := newMesh()
	near, far := m.node(t, "near"), m.node(t, "far")
	far.grpcProgram(t, "one", "", func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, r.Header.Get("Grpc-Timeout"))
		http.NewResponseController(w).Flush()
		io.CopyN(w, r.Body, 5)
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", "10")
	})
	for _, n := range []*testNode{near, far} {
		n.await("one=passing")
		body, send := io.Pipe()
		response := n.stream(t, "/", body)
		io.WriteString(send, " ping")
		got, err := io.ReadAll(response.Body)
		if string(got) != "1H ping" || err != nil || response.Trailer.Get("Grpc-Status") != "10" {
			t.Errorf("%s: %q, %v, %v", n.name, got, err, response.Trailer)
		}
		send.Close()
	}
}

func TestBrokenStreamIsNotRepeated(t *testing.T) {
	t.Parallel()
	m := newMesh()
	near, far := m.node(t, "near"), m.node(t, "far")
	var calls atomic.Int32
	for _, id := range []string{"one", "two"} {
		far.grpcProgram(t, id, "", func(http.ResponseWriter, *http.Request) {
			calls.Add(1)
			panic(http.ErrAbortHandler)
		})
	}
	near.await("one=passing", "two=passing")
	body, send := io.Pipe()
	defer send.Close()
	h := near.stream(t, "/", body).Header
	if calls.Load() != 1 || h.Get("Grpc-Status") != "14" || h.Get("Grpc-Message") == "" {
		t.Errorf("%d calls, %v", calls.Load(), h)
	}
}

func TestUnreadStreamsHoldUpNoOther(t *testing.T) {
	t.Parallel()
	m := newMesh()
	near, far := m.node(t, "near"), m.node(t, "far")
	far.grpcProgram(t, "one", "", func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).Flush()
		<-r.Context().Done()
	})
	near.await("one=passing")
	for range 10 {
		body, send := io.Pipe()
		defer send.Close()
		near.stream(t, "/", body)
		// This fits only if each of the three servers on its way has a window left for it.
		if _, err := send.Write(make([]byte, 11*h2c.StreamWindow/4)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestChecksOverH2C(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "e1")
	for id, state := range map[string]string{"up": "\x01", "down": "\x02"} {
		n.grpcProgram(t, id, `,"check":{"http":"`+grpcwire.HealthPath+`"}`, func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(w, "\x00\x00\x00\x00\x02\x08"+state)
		})
	}
	n.grpcProgram(t, "path", `,"check":{"http":"/up"}`, func(http.ResponseWriter, *http.Request) {})
	n.awaitSet("up=passing", "down=failing", "path=passing")
}

// settlingToll passes on the status with which each call is settled.
type settlingToll chan int

func (settlingToll) Forwarded(storage.NodeID, bool) {}

func (s settlingToll) Admit(*http.Request, api.Call) (func(int, time.Duration), error) {
	return func(status int, _ time.Duration) { s <- status }, nil
}

func TestFailedGRPCIsFreeUntilItsFirstMessage(t *testing.T) {
	t.Parallel()
	n, settled := newMesh().node(t, "e1"), make(settlingToll, 1)
	Hosting{n.Services}.SetToll(settled)
	n.grpcProgram(t, "one", `,"price":1`, func(w http.ResponseWriter, r *http.Request) {
		q := r.URL.Query()
		w.Header()["Grpc-Status"] = q["header"]
		io.WriteString(w, q.Get("message"))
		http.NewResponseController(w).Flush()
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", q.Get("trailer"))
	})
	n.await("one=passing")
	for query, want := range map[string]int{"trailer=0": 200, "header=5": 400, "trailer=13": 500, "message=a&trailer=4": 200} {
		io.Copy(io.Discard, n.stream(t, "/?"+query, strings.NewReader("a")).Body)
		if got := <-settled; got != want {
			t.Errorf("%s is settled with %d, want %d", query, got, want)
		}
	}
}

type guestFunc func(*http.Request) (*http.Response, error)

func (f guestFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestUploadReachesTheSuccessor(t *testing.T) {
	t.Parallel()
	m := newMesh()
	near, far := m.node(t, "near"), m.node(t, "far")
	host := func(id string, guest guestFunc) error {
		return Hosting{far.Services}.Host(api.Instance{Service: "echo", ID: id, Address: "127.0.0.1:1"}, guest)
	}
	var received atomic.Int64
	wake := func(context.Context, string) (storage.NodeID, string, error) {
		return far.self, "new", host("new", func(r *http.Request) (*http.Response, error) {
			size, _ := io.Copy(io.Discard, r.Body)
			received.Add(size)
			return namedGuest("new").RoundTrip(r)
		})
	}
	for _, n := range []*testNode{near, far} {
		Hosting{n.Services}.Reserve(map[string]api.Reservation{"echo": {External: true}}, wake)
	}
	retired := &net.OpError{Op: "dial", Err: errors.New("retired")}
	if err := host("old", func(*http.Request) (*http.Response, error) { return nil, retired }); err != nil {
		t.Fatal(err)
	}
	near.await("old=passing")
	w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader(strings.Repeat("x", 2<<20)))
	r.RemoteAddr = "127.0.0.1:1"
	near.Call(w, r, "echo", "/", true)
	if w.Code != http.StatusOK || received.Load() != 2<<20 {
		t.Errorf("status %d, and %d bytes have arrived: %s", w.Code, received.Load(), w.Body)
	}
}

func (guestFunc) IsFull() bool { return false }
