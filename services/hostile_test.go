package services

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"

	"github.com/erwik/erwik/internal/api"
)

// forge shares an instance of echo and a result about it, without the checks of Register.
func (n *testNode) forge(id, address, more string, state State) {
	key := keyOf(n.self, "echo", id)
	n.Set(Checks, key, fmt.Appendf(nil, `{"address":%q,"state":%q}`, address, state))
	n.Set(Instances, key, fmt.Appendf(nil, `{"service":"echo","id":%q,"address":%q%s}`, id, address, more))
}

// TestForgedInstances: a member can't crash other nodes with descriptions that Register refuses.
func TestForgedInstances(t *testing.T) {
	m := newMesh()
	a, hostile := m.node(t, "a"), m.node(t, "b")
	hostile.Close()
	hostile.forge("interval", "127.0.0.1:9", `,"check":{"interval":"-1s"}`, Passing)
	hostile.forge("path", "127.0.0.1:9", `,"check":{"http":"@example.org/"}`, Passing)
	hostile.forge("negative", "127.0.0.1:9", `,"weight":-1`, Passing)
	hostile.forge("name", "localhost:9", "", Passing)
	hostile.forge("state", "127.0.0.1:9", "", "odd")
	hostile.forge("zero", "127.0.0.1:9", `,"weight":0`, Passing)
	a.refresh()
	if got := slices.Concat(a.nearest("echo", nil)...); len(got) != 1 {
		t.Errorf("%d instances get calls, want 1", len(got))
	}
	a.await("state=unknown", "zero=passing")
}

// TestInvalidFactIsNamed: the log says whose announcement is ignored, and why.
func TestInvalidFactIsNamed(t *testing.T) {
	for cause, forge := range map[string]func(*testNode){
		"weight":        func(n *testNode) { n.forge("one", "127.0.0.1:9", `,"weight":-1`, Passing) },
		"unknown state": func(n *testNode) { n.forge("one", "127.0.0.1:9", "", "odd") },
		"another one": func(n *testNode) {
			n.Set(Instances, "key", []byte(`{"service":"echo","id":"one","address":"127.0.0.1:9"}`))
		},
	} {
		m := newMesh()
		a, other := m.node(t, "a"), m.node(t, "b")
		other.Close()
		forge(other)
		a.refresh()
		a.wantLog("invalid service announcement", "node=b")
		a.wantLog("invalid service announcement", cause)
	}
}

// TestCheckOfThirdParty: a member can't aim the health checks of other nodes at a foreign machine.
func TestCheckOfThirdParty(t *testing.T) {
	m := newMesh()
	m.nets = []netip.Prefix{netip.MustParsePrefix("203.0.113.0/24")}
	a, owner := m.node(t, "a"), m.node(t, "b")
	a.Close()
	for address, want := range map[string]bool{"198.51.100.7:80": false, "127.0.0.1:80": false, "192.0.2.1:80": true, "203.0.113.5:80": true} {
		got := false
		for i := range 64 { // so that a is chosen for some
			got = got || a.checks.isMine(&Status{Instance: Instance{Address: address}, owner: owner.self, key: fmt.Sprint(i)}, a.cfg.Mesh.Nodes)
		}
		if got != want {
			t.Errorf("%s is checked: %t, want %t", address, got, want)
		}
	}
}

// TestErrorAnswers: an instance that passes its check but answers with errors loses its calls. An address that
// fails at all instances harms none.
func TestErrorAnswers(t *testing.T) {
	t.Parallel()
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	failsBelow := func(prefix string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, prefix) {
				w.WriteHeader(http.StatusInternalServerError)
			}
		}
	}
	liar := a.program("liar", "", failsBelow("/"))
	a.program("sound", "", failsBelow("/bug"))
	b.await("liar=passing", "sound=passing")
	for range 4 * badCalls {
		if r := b.get("GET", "/bug"); r.StatusCode != http.StatusInternalServerError {
			t.Fatalf("an error of all instances becomes %s", r.Status)
		}
	}
	for range 4 * badCalls {
		b.get("GET", "/")
	}
	b.await("liar=quarantined", "sound=passing")
	a.wantLog("instance quarantined", liar.Listener.Addr().String())
}

// TestBrokenUploads: callers whose bodies break off do not put an instance into quarantine.
func TestBrokenUploads(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	n.program("one", "", func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
	n.await("one=passing")
	for range 2 * badCalls {
		r := httptest.NewRequest("POST", "/", iotest.ErrReader(errors.New("malformed chunk")))
		r.RemoteAddr = "127.0.0.1:1"
		n.Call(httptest.NewRecorder(), r, "echo", "/", true)
	}
	if r := n.get("GET", "/"); r.StatusCode != http.StatusOK {
		t.Errorf("the next caller gets %s", r.Status)
	}
}

// TestFlapping: an instance that passes every second check can't keep the mesh busy with its changes.
func TestFlapping(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMeshInMemory().node(t, "a")
		var checks atomic.Int32
		n.program("one", `,"check":{"http":"/","interval":"200ms"}`, func(w http.ResponseWriter, _ *http.Request) {
			if checks.Add(1)%2 == 0 {
				w.WriteHeader(http.StatusInternalServerError)
			}
		})
		n.await("one=quarantined")
	})
}

// TestCookieOfWebSocket: below /-/call/, a service can't set a cookie by changing the protocol.
func TestCookieOfWebSocket(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	upgrade := func(h http.Header) {
		h.Set("Connection", "Upgrade")
		h.Set("Upgrade", "websocket")
	}
	n.program("one", "", func(w http.ResponseWriter, _ *http.Request) {
		upgrade(w.Header())
		w.Header().Set("Set-Cookie", "a=b")
		w.WriteHeader(http.StatusSwitchingProtocols)
	})
	n.await("one=passing")
	gateway := n.listener(func(w http.ResponseWriter, r *http.Request) { n.Call(w, r, "echo", "/", true) })
	r, _ := http.NewRequest("GET", "http://"+gateway, nil)
	upgrade(r.Header)
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer got.Body.Close()
	if got.StatusCode != http.StatusSwitchingProtocols || got.Header.Get("Set-Cookie") != "" {
		t.Errorf("%s %v", got.Status, got.Header)
	}
}

// TestGossipRedirect: a program can't send a node to a third party.
func TestGossipRedirect(t *testing.T) {
	n := newMesh().node(t, "a")
	victim := n.listener(func(http.ResponseWriter, *http.Request) { t.Error("the node followed the redirect") })
	peer := n.listener(http.RedirectHandler("http://"+victim, http.StatusTemporaryRedirect).ServeHTTP)
	if _, err := n.gossip.ask(t.Context(), "POST", peer, nil); err == nil {
		t.Error("a redirect counts as success")
	}
}

// TestFullGossipList: old addresses make room, also on a node without peers.
func TestFullGossipList(t *testing.T) {
	m := newMesh()
	var now atomic.Int64
	now.Store(1_000_000)
	m.clock = func() time.Time { return time.Unix(now.Load(), 0) }
	n := m.node(t, "a")
	for i := range maxGossipEntries {
		if err := n.gossip.put(api.Announcement{Address: fmt.Sprint("10.0.0.1:", i+1), App: "Old App"}, nil); err != nil {
			t.Fatal(err)
		}
	}
	if n.gossip.put(api.Announcement{Address: "10.0.0.2:80", App: "new"}, nil) == nil {
		t.Error("one too many was accepted")
	}
	now.Add(int64(goneTime/time.Second) + 1)
	n.refresh()
	if err := n.gossip.put(api.Announcement{Address: "10.0.0.2:80", App: "new"}, nil); err != nil {
		t.Error(err)
	}
}

// TestManyChecks: long lists can't use up the entries of a node, or keep it from checking its own instances.
func TestManyChecks(t *testing.T) {
	m := newMesh()
	m.nets = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	n := m.node(t, "a")
	n.Close() // so that checks are counted, but not made
	for i := range maxOnPages {
		n.SetList(fmt.Sprint("Page ", i), fmt.Sprint("listed 127.0.0.1:", i+1))
	}
	n.refresh()
	n.register("one", "127.0.0.1:9", "")
	if got := n.checks.running; len(got) != maxProbes || got[keyOf(n.self, "echo", "one")] == nil {
		t.Errorf("%d checks, want %d with that of the registered instance", len(got), maxProbes)
	}
}

// TestLogNamesSource: the log names hostile clients, once for many requests.
func TestLogNamesSource(t *testing.T) {
	n := newMesh().node(t, "a")
	d, err := n.OpenDNS("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	conn, err := net.Dial("udp", d.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	query, _ := new(dns.Msg).SetQuestion("echo.service.erwik.", dns.TypeA).Pack()
	for range 3 {
		n.Register(admin(), "198.51.100.7", "echo", "one", []byte(`{"address":"203.0.113.5:80"}`))
		conn.Write(query[:15])
		conn.Read(make([]byte, dns.MinMsgSize))
	}
	n.wantLog("foreign_address", "198.51.100.7")
	n.wantLog("malformed DNS query", "127.0.0.1")
}
