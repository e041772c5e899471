package broker

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/pace"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/storage"
)

// node is a broker with its mesh, which it implements, and its API.
type node struct {
	*Broker
	t       *testing.T
	store   *storage.Store
	api     *routetest.Server
	stop    func() error
	changed task.Signal

	mu       sync.Mutex
	linked   []*node
	distant  bool // slow paths lead to them
	handlers map[string]func(storage.NodeID, net.Conn)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func memoryStore(t *testing.T) *storage.Store {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()})
	must(t, err)
	t.Cleanup(func() { store.Close() })
	return store
}

// service handles the calls of flows.
type service = func(w http.ResponseWriter, r *http.Request, name string)

func startNode(t *testing.T, call service) *node { return startNodeIn(t, new(facttest.Map), call) }

func startNodeIn(t *testing.T, facts *facttest.Map, call service) *node {
	n := &node{t: t, store: memoryStore(t), handlers: map[string]func(storage.NodeID, net.Conn){}}
	n.open(Config{
		Config: bus.Config{Name: n.store.Name(), Logger: slog.New(slog.DiscardHandler)},
		Dir:    t.TempDir(), Store: n.store, Mesh: n, Facts: facts.At(n.store.Node()), RightsChanged: n.changed.Changed, Call: call,
	})
	return n
}

func (n *node) open(cfg Config) {
	b, err := Open(cfg)
	must(n.t, err)
	stop := sync.OnceValue(b.Close)
	n.t.Cleanup(func() { stop() })
	n.Broker, n.stop, n.api = b, stop, routetest.New(n.t, b.Routes(), routetest.Editor("ann"))
}

// see makes other brokers the reachable ones.
func (n *node) see(others ...*node) {
	n.mu.Lock()
	n.linked = others
	n.mu.Unlock()
	n.refreshPeers()
}

func (n *node) Pacer() *pace.Pacer                { return pace.New(n.Replicating) }
func (n *node) Replicating() bool                 { return false }
func (n *node) NameOf(node storage.NodeID) string { return node.Short() }
func (n *node) CountedMembers() []storage.NodeID  { return []storage.NodeID{n.store.Node()} }

func (n *node) Brokers() (all []Path) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, other := range n.linked {
		all = append(all, Path{Node: other.store.Node(), Neighbor: !n.distant, Slow: n.distant})
	}
	return all
}

func (n *node) Handle(protocol string, serve func(storage.NodeID, net.Conn)) error {
	n.handlers[protocol] = serve
	return nil
}

func (n *node) OpenFastStream(_ context.Context, to storage.NodeID, protocol string) (net.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, other := range n.linked {
		if other.store.Node() == to {
			near, far := net.Pipe()
			other.handlers[protocol](n.store.Node(), far)
			return near, nil
		}
	}
	return nil, errors.New("unreachable")
}

// listen subscribes by NATS.
func (n *node) listen(pattern string) (next func() *nats.Msg) {
	conn, err := n.bus.Connect()
	must(n.t, err)
	n.t.Cleanup(conn.Close)
	sub, err := conn.SubscribeSync(pattern)
	must(n.t, err)
	must(n.t, conn.Flush())
	return func() *nats.Msg {
		n.t.Helper()
		m, err := sub.NextMsg(timing.Patience)
		must(n.t, err)
		return m
	}
}

// stream is a subscription over HTTP.
type stream struct {
	t *testing.T
	message.Events
}

func (n *node) subscribe(target string) stream {
	n.t.Helper()
	server := httptest.NewServer(n.api)
	n.t.Cleanup(server.Close)
	response, err := (&http.Client{Timeout: timing.Patience}).Get(server.URL + route.V1 + "topics/" + target)
	must(n.t, err)
	n.t.Cleanup(func() { response.Body.Close() })
	if response.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(response.Body)
		n.t.Fatalf("%s", body)
	}
	return stream{n.t, message.ReadEvents(response.Body)}
}

// want checks the next events: the payloads of messages, and the names of others. It returns the last.
func (s stream) want(events ...string) (e message.Event) {
	s.t.Helper()
	for _, want := range events {
		var err error
		e, err = s.Next()
		must(s.t, err)
		got := e.Name
		if e.Name == "message" {
			got = string(e.Payload())
		}
		if got != want {
			s.t.Fatalf("got %+v, want %s", e, want)
		}
	}
	return e
}

func (s stream) wantEnd(reason error) {
	s.t.Helper()
	e, err := s.Next()
	if err == nil || err.Error() != reason.Error() {
		s.t.Fatalf("got %+v, %v; want %v", e, err, reason)
	}
}

func (n *node) send(subject, data string) {
	n.t.Helper()
	n.api.Do("POST", "topics/"+subject, data).Want(n.t, 200, "")
}
