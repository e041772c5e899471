package runtime

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/fact/facttest"
	"github.com/erwik/erwik/storage"
)

// mesh is a runtime among hosts that a test plays. Their names are single letters, with which their IDs begin.
type mesh struct {
	*Runtime
	Registry  // only Reserve is called while no guest runs
	Messaging // only SetFlows and FlowAdvice
	t         *testing.T
	shared    facttest.Map
	api       *routetest.Server

	heldBack      error // the refusal of the mesh version
	usesOfVersion int

	mu        sync.Mutex
	serve     func(host string, conn net.Conn) // nil: no host is reachable
	reserved  map[string]api.Reservation
	delivered []string // the times of scheduled calls
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// inMesh runs a test with a started runtime, which is a host if it has drivers.
func inMesh(t *testing.T, offer Offer, test func(*testing.T, *mesh)) {
	synctest.Test(t, func(t *testing.T) {
		store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "self"})
		must(t, err)
		defer store.Close()
		m, dir := &mesh{t: t}, t.TempDir()
		blobs, err := blob.Open(blob.Config{
			Dir: filepath.Join(dir, "blobs"), Mesh: noPeers{}, Pins: func() ([]blob.Pin, error) { return nil, nil },
			Free:       func() int64 { return 1 << 40 },
			PinChanges: func(blob.PinChanges) error { return nil },
		})
		must(t, err)
		m.open(Config{
			Offer: offer, DataDir: dir, CacheDir: dir, Store: store, Blobs: blobs, Facts: m.shared.At(store.Node()),
			Mesh: m, Versions: m, Registry: m, Messaging: m, Logger: slog.New(slog.DiscardHandler),
			Owner: func(by authz.Principal, _ string, _ int64) (api.Party, error) { return api.UserParty.Of(by.User), nil },
		})
		defer func() { m.Close() }()
		test(t, m)
	})
}

func (m *mesh) open(cfg Config) {
	r, err := Open(cfg)
	must(m.t, err)
	m.Runtime, m.api = r, routetest.New(m.t, r.Routes(), routetest.Operator())
	must(m.t, r.Start())
	synctest.Wait()
}

type noPeers struct{ blob.Mesh }

func (noPeers) Peers() []blob.Peer { return nil }
func (noPeers) Away() []string     { return nil }

func idOf(host string) storage.NodeID { return storage.NodeID{host[0]} }

func (m *mesh) Routes() []route.Route       { return nil }
func (m *mesh) SetFlows([]api.Flow)         {}
func (m *mesh) Reachable() []storage.NodeID { return nil }

func (m *mesh) NameOf(node storage.NodeID) string {
	if node == m.self {
		return "self"
	}
	return string(node[:1])
}

func (m *mesh) Reserve(names map[string]api.Reservation, _ func(context.Context, string) (storage.NodeID, string, error)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reserved = names
}

func (m *mesh) OpenStream(_ context.Context, node storage.NodeID, name string) (net.Conn, error) {
	if m.serve == nil || name != "erwik-runtime" {
		return nil, errors.New("unreachable")
	}
	near, far := net.Pipe()
	go func() {
		defer far.Close()
		m.serve(m.NameOf(node), far)
	}()
	return near, nil
}

// respond makes all hosts give one final reply to each request.
func (m *mesh) respond(answer func(host string, q request) reply) {
	m.serve = func(host string, conn net.Conn) {
		lines := jsonline.New(conn)
		if q, err := jsonline.Receive[request](lines); err == nil {
			a := answer(host, q)
			a.Final = true
			jsonline.Send(lines, a)
		}
	}
}

// say states a fact of another host.
func (m *mesh) say(host, key, value string) { m.shared.At(idOf(host)).Set(key, []byte(value)) }

// addHosts adds hosts of containers. The earlier ones cost less, and so rank better.
func (m *mesh) addHosts(hosts ...string) {
	for i, host := range hosts {
		m.say(host, "", fmt.Sprintf(`{"drivers":["container"],"capacity":2,"cost":%d}`, i))
	}
}

// runs states that a host has one instance of the service "web".
func (m *mesh) runs(host, version, state string) {
	m.say(host, "web", fmt.Sprintf(`[{"id":"i","version":%q,"state":%q,"cost":1,"reason":"why"}]`, version, state))
}

func webSpec() spec {
	s := spec(api.DefaultServiceSpec())
	s.Name, s.From = "web", "image:web"
	return s
}

const webRequest = `{"name":"web","from":"image:web"}`

// change posts a deployment or rollback, and returns its last event.
func (m *mesh) change(path, request string) (last api.DeployEvent) {
	m.t.Helper()
	response := m.api.Do(http.MethodPost, path, request)
	response.Want(m.t, 200, "")
	lines := strings.Split(strings.TrimSpace(response.Body), "\n")
	must(m.t, json.Unmarshal([]byte(lines[len(lines)-1]), &last))
	return last
}

// current returns the ID of the current version of "web", or "".
func (m *mesh) current() string {
	d, _ := m.deployment("web")
	return d.id()
}

func wantText[T any](t *testing.T, got T, want string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("got %v, want %s", got, want)
	}
}

func (m *mesh) FlowAdvice(api.Flow, string) ([]string, error) { return nil, nil }

func (m *mesh) CheckMeshVersion() error { return m.heldBack }

func (m *mesh) UseMeshVersion(context.Context) (isFirstUse bool, err error) {
	m.usesOfVersion++
	return m.usesOfVersion == 1, m.heldBack
}
