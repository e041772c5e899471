package services

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// testMesh connects nodes in one process. A lost node can't be reached.
type testMesh struct {
	mu      sync.Mutex
	facts   map[string]Fact // by topic, owner and key
	turn    uint64
	nodes   map[storage.NodeID]*testNode
	lost    map[storage.NodeID]bool
	clock   func() time.Time // of the lists; nil: time.Now
	nets    []netip.Prefix   // of the nodes that start next
	network *memnet.Network  // of the programs; nil: loopback
}

// testNode is a node with its services.
type testNode struct {
	*Services
	t         testing.TB
	mesh      *testMesh
	store     *storage.Store
	name      string
	city      atomic.Int64 // its place on a line, in milliseconds of round trip
	failDials atomic.Int32 // so many connections to it fail next
	logged    []string     // guarded by mesh.mu
}

// Write takes a line of the node's log.
func (n *testNode) Write(line []byte) (int, error) {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	n.logged = append(n.logged, string(line))
	return len(line), nil
}

// wantLog requires exactly one line with a message and its source.
func (n *testNode) wantLog(message, source string) {
	n.t.Helper()
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	found := slices.DeleteFunc(slices.Clone(n.logged), func(line string) bool { return !strings.Contains(line, message) })
	if len(found) != 1 || !strings.Contains(found[0], source) {
		n.t.Errorf("want one line with %q and %s in %q", message, source, n.logged)
	}
}

func newMesh() *testMesh {
	return &testMesh{facts: make(map[string]Fact), nodes: make(map[storage.NodeID]*testNode), lost: make(map[storage.NodeID]bool)}
}

// newMeshInMemory returns a mesh whose programs need no sockets, which would stop the clock of testing/synctest.
func newMeshInMemory() *testMesh {
	m := newMesh()
	m.network = new(memnet.Network)
	return m
}

// node starts a node that allows instances at all loopback addresses.
func (m *testMesh) node(t testing.TB, name string) *testNode {
	t.Helper()
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: name})
	if err != nil {
		t.Fatal(err)
	}
	n := &testNode{t: t, mesh: m, store: store, name: name}
	m.mu.Lock()
	m.nodes[store.Node()] = n
	m.mu.Unlock()
	n.open()
	t.Cleanup(func() {
		n.Close()
		store.Close()
	})
	return n
}

func (n *testNode) open() {
	n.t.Helper()
	cfg := Config{Store: n.store, Mesh: n, FactsHash: n.factsHash, Nets: n.mesh.nets, Logger: slog.New(slog.NewTextHandler(n, nil)), Gossip: Gossip{clock: n.mesh.clock}}
	cfg.RoundTripTo = n.roundTripTo
	if n.mesh.network != nil {
		cfg.dial = n.mesh.network.DialContext
	}
	s, err := Open(cfg)
	if err != nil {
		n.t.Fatal(err)
	}
	n.mesh.mu.Lock()
	n.Services = s
	n.mesh.mu.Unlock()
}

func (n *testNode) factsHash() uint64 {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	sum := sha256.Sum256(fmt.Append(nil, n.mesh.turn, len(n.mesh.facts), n.mesh.lost))
	return binary.BigEndian.Uint64(sum[:])
}

// Set implements Mesh.
func (n *testNode) Set(t Topic, key string, value []byte) error {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	n.mesh.turn++
	id := fmt.Sprint(t, n.store.Node(), key)
	if value == nil {
		delete(n.mesh.facts, id)
		return nil
	}
	n.mesh.facts[id] = Fact{n.store.Node(), key, value, n.mesh.turn}
	return nil
}

// List implements Mesh.
func (n *testNode) List(t Topic) (all []Fact) {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	topic := fmt.Sprint(t)
	for id, f := range n.mesh.facts {
		if strings.HasPrefix(id, topic) && !n.mesh.lost[f.Owner] {
			all = append(all, f)
		}
	}
	slices.SortFunc(all, func(a, b Fact) int { return strings.Compare(a.Key, b.Key) })
	return all
}

// NameOf implements Mesh.
func (n *testNode) NameOf(node storage.NodeID) string {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	return n.mesh.nodes[node].name
}

// Nodes implements Mesh.
func (n *testNode) Nodes() (all []storage.NodeID) {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	for id := range n.mesh.nodes {
		if !n.mesh.lost[id] {
			all = append(all, id)
		}
	}
	return all
}

// Reaches implements Mesh.
func (n *testNode) Reaches(node storage.NodeID) bool { return slices.Contains(n.Nodes(), node) }

func (n *testNode) roundTripTo(node storage.NodeID) (time.Duration, bool) {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	return time.Duration(n.city.Load()-n.mesh.nodes[node].city.Load()).Abs() * time.Millisecond, !n.mesh.lost[node]
}

// AddressOf implements Mesh.
func (n *testNode) AddressOf(storage.NodeID) string { return "192.0.2.1" }

// DialNode implements Mesh.
func (n *testNode) DialNode(_ context.Context, node storage.NodeID) (net.Conn, error) {
	n.mesh.mu.Lock()
	far, lost := n.mesh.nodes[node], n.mesh.lost[node]
	n.mesh.mu.Unlock()
	if lost || far.failDials.Add(-1) >= 0 {
		return nil, errors.New("no path")
	}
	near, conn := net.Pipe()
	go far.ServeNode(conn)
	return near, nil
}

// lose cuts a node off, or connects it again.
func (m *testMesh) lose(n *testNode, lost bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lost[n.store.Node()] = lost
}

// serve runs an HTTP server until the test ends.
func (n *testNode) serve(answer http.HandlerFunc) *httptest.Server {
	n.t.Helper()
	listener, err := n.mesh.listen()
	if err != nil {
		n.t.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: answer}}
	server.Start()
	n.t.Cleanup(server.Close)
	return server
}

func (m *testMesh) listen() (net.Listener, error) {
	if m.network != nil {
		return m.network.Listen("127.0.0.1:0")
	}
	return net.Listen("tcp", "127.0.0.1:0")
}

// program starts an HTTP server, and registers it.
func (n *testNode) program(id, more string, answer http.HandlerFunc) *httptest.Server {
	n.t.Helper()
	program := n.serve(answer)
	n.register(id, strings.TrimPrefix(program.URL, "http://"), more)
	return program
}

// listener starts an HTTP server, and returns its address.
func (n *testNode) listener(answer http.HandlerFunc) string {
	program := n.serve(answer)
	return strings.TrimPrefix(program.URL, "http://")
}

func (n *testNode) register(id, address, more string) {
	n.t.Helper()
	if _, err := n.Register(admin(), "127.0.0.1", "echo", id, []byte(`{"address":"`+address+`"`+more+`}`)); err != nil {
		n.t.Fatal(err)
	}
}

// await waits until the instances of echo have these states, as id=state, in the order of the nodes. It waits at all
// nodes that are not lost, because each makes its own view, and a call may depend on that of the instance's node.
func (n *testNode) await(want ...string) {
	n.t.Helper()
	for _, node := range n.withOthers() {
		node.awaitStates(func([]string) {}, want)
	}
}

// awaitHere is await for a state that other nodes need not share.
func (n *testNode) awaitHere(want ...string) {
	n.t.Helper()
	n.awaitStates(func([]string) {}, want)
}

// awaitSet is await for any order.
func (n *testNode) awaitSet(want ...string) {
	n.t.Helper()
	slices.Sort(want)
	for _, node := range n.withOthers() {
		node.awaitStates(slices.Sort, want)
	}
}

// withOthers returns n, and then the other nodes that run and are not lost.
func (n *testNode) withOthers() []*testNode {
	n.mesh.mu.Lock()
	defer n.mesh.mu.Unlock()
	all := []*testNode{n}
	for id, other := range n.mesh.nodes {
		if other != n && !n.mesh.lost[id] && other.ctx.Err() == nil {
			all = append(all, other)
		}
	}
	return all
}

func (n *testNode) awaitStates(order func([]string), want []string) {
	n.t.Helper()
	var index uint64
	timing.Eventually(n.t, "the instances at "+n.name, func() error {
		var items []*Status
		items, index = n.describe(n.t.Context(), "", "echo", false, index, time.Second)
		var got []string
		for _, st := range items {
			got = append(got, st.ID+"="+string(st.State))
		}
		if order(got); !slices.Equal(got, want) {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return nil
	})
}

// get calls the service over a node.
func (n *testNode) get(method, path string, headers ...string) *http.Response {
	return n.getFrom("127.0.0.1", method, path, headers...)
}

// getFrom is get for the client at an IP address.
func (n *testNode) getFrom(client, method, path string, headers ...string) *http.Response {
	r := httptest.NewRequest(method, "/", http.NoBody)
	r.RemoteAddr = net.JoinHostPort(client, "1")
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	w := httptest.NewRecorder()
	n.Call(w, r, "echo", path, true)
	return w.Result()
}
