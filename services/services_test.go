package services

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/lib/upstream"
)

func answer(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, text) }
}

func text(t *testing.T, r *http.Response) string {
	t.Helper()
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestInstanceOfAnotherNode(t *testing.T) {
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	program := a.program("one", "", answer("hello"))
	b.await("one=passing")
	if got := text(t, b.get("GET", "/")); got != "hello" {
		t.Errorf("a call over the other node: %q", got)
	}
	a.Close() // a restart
	a.open()
	a.await("one=passing")
	m.lose(a, true)
	b.await("one=gone")
	if r := b.get("GET", "/"); r.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a call to a lost node: %s", r.Status)
	}
	m.lose(a, false)
	b.await("one=passing")
	program.Close()
	b.await("one=failing")
	if err := a.Deregister(admin(), "echo", "one"); err != nil {
		t.Fatal(err)
	}
	b.await()
}

func TestWeights(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	n.program("one", `,"weight":3`, answer("1"))
	n.program("two", "", answer("2"))
	n.await("one=passing", "two=passing")
	counts := make(map[string]int)
	for range 40 {
		counts[text(t, n.get("GET", "/"))]++
	}
	if counts["1"] != 30 || counts["2"] != 10 {
		t.Errorf("calls by instance: %v, want 30 and 10", counts)
	}
}

// TestFailedCalls: a call is repeated elsewhere only if that can do no harm. An instance whose calls fail gets none, even
// if it passes its health check.
func TestFailedCalls(t *testing.T) {
	t.Parallel()
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	var failures atomic.Int32
	a.program("bad", `,"check":{"http":"/health"}`, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/health" {
			failures.Add(1)
			panic(http.ErrAbortHandler) // ends the connection
		}
	})
	a.program("good", "", answer("good"))
	b.await("bad=passing", "good=passing")
	posts := 0
	for range 4 {
		if got := text(t, b.get("GET", "/")); got != "good" {
			t.Errorf("GET: %q", got)
		}
		for range 2 { // so that both kinds of calls begin with each instance
			if r := b.get("POST", "/"); r.StatusCode == http.StatusBadGateway {
				posts++
			}
		}
	}
	if failures.Load() == 0 || posts == 0 {
		t.Errorf("%d failures, of which %d POSTs, want some", failures.Load(), posts)
	}
	for range 2 * badCalls {
		b.get("GET", "/")
	}
	b.await("bad=quarantined", "good=passing")
}

// TestSlowProgram: a program that never answers holds a limited number of calls, and one client only a part of them.
func TestSlowProgram(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	held, release := context.WithCancel(t.Context())
	defer release()
	n.program("slow", `,"check":{"ttl":"1h"}`, func(_ http.ResponseWriter, _ *http.Request) { <-held.Done() })
	n.gateway.direct.http1.(*upstream.Transport).DialContext = new(net.Dialer).DialContext // a busy machine may need long for so many connections
	n.await("slow=passing")
	ended := make(chan int, 2*maxCalls)
	for client := range maxCalls / maxCallsOfClient {
		if n.gateway.isFull(keyOf(n.self, "echo", "slow")) {
			t.Fatalf("%d clients hold all calls", client)
		}
		for range maxCallsOfClient + 1 {
			go func() { ended <- n.getFrom(fmt.Sprint("127.0.0.", client+1), "GET", "/").StatusCode }()
		}
		if code := <-ended; code != http.StatusServiceUnavailable {
			t.Errorf("one call too many: %d", code)
		}
	}
	n.await("slow=quarantined")
	release()
	for range maxCalls {
		if code := <-ended; code != http.StatusOK {
			t.Errorf("a call that waited: %d", code)
		}
	}
	n.await("slow=passing")
}

// TestRunningCall: removing an instance does not end its calls, nor repeat them elsewhere.
func TestRunningCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMeshInMemory().node(t, "a")
		var calls atomic.Int32
		begun := make(chan bool, 2)
		slow := func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/job" {
				calls.Add(1)
				begun <- true
				timing.Pause(slowAnswer + 2*time.Second)
			}
			answer("done")(w, r)
		}
		n.program("one", `,"check":{"http":"/"}`, slow)
		n.program("two", `,"check":{"http":"/"}`, slow)
		n.await("one=passing", "two=passing")
		ended := make(chan string)
		go func() { ended <- text(t, n.get("GET", "/job")) }()
		<-begun
		for _, id := range []string{"one", "two"} {
			if err := n.Deregister(admin(), "echo", id); err != nil {
				t.Fatal(err)
			}
		}
		if got := <-ended; got != "done" || calls.Load() != 1 {
			t.Errorf("%q after %d calls", got, calls.Load())
		}
	})
}

// TestStoppedProgram: a call with a body goes to the next instance if the first one does not listen.
func TestStoppedProgram(t *testing.T) {
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	stopped := a.program("one", `,"check":{"interval":"1h"}`, answer("one"))
	a.program("two", "", answer("two"))
	a.await("one=passing", "two=passing")
	b.await("one=passing", "two=passing")
	stopped.Close()
	for _, n := range []*testNode{b, a} {
		for range 2 {
			r := httptest.NewRequest("POST", "/", strings.NewReader("text"))
			r.RemoteAddr = "127.0.0.1:1"
			w := httptest.NewRecorder()
			if n.Call(w, r, "echo", "/", true); w.Code != 200 || w.Body.String() != "two" || w.Header().Get(unsentHeader) != "" {
				t.Errorf("%s: %d %s %v", n.name, w.Code, w.Body, w.Header())
			}
		}
	}
}

// TestMoved: an instance that sends a browser to another address keeps it below /-/call/.
func TestMoved(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	n.program("one", "", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", r.URL.Query().Get("to"))
		w.WriteHeader(http.StatusFound)
	})
	n.await("one=passing")
	for to, want := range map[string]string{
		"/sub/": "/-/call/echo/sub/", "sub/": "sub/", "http://example.com/a": "/-/call/echo/a", "https://other.org/": "https://other.org/", "//other.org/": "//other.org/",
	} {
		r := httptest.NewRequest("GET", "/?to="+to, nil)
		r.RemoteAddr = "127.0.0.1:1"
		w := httptest.NewRecorder()
		if n.Call(w, r, "echo", "/", true); w.Header().Get("Location") != want {
			t.Errorf("%s leads to %s, want %s", to, w.Header().Get("Location"), want)
		}
	}
}

// TestTooManyInstances: one that has failed gives way to a new one.
func TestTooManyInstances(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMeshInMemory().node(t, "a")
		for i := range maxOfClient {
			n.register(fmt.Sprint("i", i), "127.0.0.1:9", `,"check":{"ttl":"1h","interval":"1h"}`)
		}
		add := func() error {
			_, err := n.Register(admin(), "127.0.0.1", "echo", "new", []byte(`{"address":":9","check":{"ttl":"1h"}}`))
			return err
		}
		if err := add(); err == nil {
			t.Fatal("one too many was accepted")
		}
		n.register("i7", "127.0.0.1:9", "") // nothing listens there
		timing.Until(t, "i7 fails", func() bool {
			n.view.refresh.Lock()
			defer n.view.refresh.Unlock()
			for _, st := range n.view.services["echo"] {
				if st.ID == "i7" && st.State == Failing {
					st.Since = st.Since.Add(-deadTime - time.Millisecond)
					return true
				}
			}
			return false
		})
		if err := add(); err != nil {
			t.Errorf("a failing instance does not give way: %v", err)
		}
		if err := n.Deregister(admin(), "echo", "i7"); err == nil {
			t.Error("the failing instance is still there")
		}
	})
}

// TestFrozenProgram: a call that waits for an answer goes to another instance when the health check fails.
//
//suite:timing
func TestFrozenProgram(t *testing.T) {
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	var frozen atomic.Bool
	release := make(chan struct{})
	freezing := answer("one")
	a.program("one", `,"check":{"http":"/","interval":"200ms","timeout":"500ms"}`, func(w http.ResponseWriter, r *http.Request) {
		if frozen.Load() {
			<-release
		}
		freezing(w, r)
	})
	defer close(release)
	a.program("two", "", answer("two"))
	b.await("one=passing", "two=passing")
	frozen.Store(true)
	begin := time.Now()
	for range 2 { // so that one begins with each instance
		if got := text(t, b.get("GET", "/")); got != "two" {
			t.Errorf("the answer is %q", got)
		}
	}
	timing.Target(t, "both responses", time.Since(begin), answerTime/2)
}

// TestAddressForOthers: who asks from another machine does not get the address of a node for itself.
func TestAddressForOthers(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	n.register("one", "127.0.0.1:9", `,"check":{"ttl":"1h"}`)
	n.await("one=passing")
	for client, want := range map[string]string{"127.0.0.1": "127.0.0.1:9", "192.0.2.77": "192.0.2.1:9"} {
		items, _ := n.describe(t.Context(), client, "echo", false, 0, 0)
		if got := items[0].Address; got != want {
			t.Errorf("%s gets %s, want %s", client, got, want)
		}
		if all := n.Instances(client); len(all) != 1 || all[0].Service != "echo" || all[0].Address != want {
			t.Errorf("all instances for %s: %v, want %s", client, all, want)
		}
		if _, found := n.gossip.live(client)[want]; !found {
			t.Errorf("%s is not in the list for %s: %v", want, client, n.gossip.live(client))
		}
	}
}

// TestSharedOrigin: below /-/call/, a service gets no secrets of the reader, and can't act for the wiki.
func TestSharedOrigin(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	n.program("one", "", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "a=b")
		w.Header().Set("Content-Security-Policy", "default-src *")
		w.Header().Set("Cross-Origin-Resource-Policy", "same-site")
		io.WriteString(w, r.URL.Path+r.Header.Get("Cookie")+r.Header.Get("Authorization"))
	})
	n.await("one=passing")
	r := n.get("GET", "/x", "Cookie: a=b", "Authorization: Bearer secret")
	if got := text(t, r); got != "/x" || r.Header.Get("Set-Cookie") != "" || !strings.HasPrefix(r.Header.Get("Content-Security-Policy"), "sandbox") {
		t.Errorf("%q %v", got, r.Header)
	}
	if got := r.Header.Values("Cross-Origin-Resource-Policy"); len(got) != 1 || got[0] != "same-site" {
		t.Errorf("the service's policy about other sites became %q", got)
	}
}

func TestTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMeshInMemory().node(t, "a")
		more := `,"check":{"ttl":"1s","interval":"200ms"}`
		n.register("one", "127.0.0.1:9", more)
		n.await("one=passing")
		n.await("one=failing")
		n.Close() // a restart
		n.open()
		for index := uint64(0); ; {
			items, now := n.describe(t.Context(), "", "echo", false, index, time.Minute)
			index = now
			if all := items; len(all) > 0 && all[0].State == Failing {
				break
			} else if len(all) > 0 && all[0].State != Unknown {
				t.Fatalf("a restart makes it %s", all[0].State)
			}
		}
		n.register("one", "127.0.0.1:9", more)
		n.await("one=passing")
	})
}

func TestLocate(t *testing.T) {
	n := newMesh().node(t, "a")
	n.cfg.Nets = []netip.Prefix{netip.MustParsePrefix("203.0.113.0/28")}
	n.gossip.cfg.Peers = []string{"198.51.100.9:4000"}
	n.gossip.resolvePeers(t.Context())
	for address, want := range map[string]authz.Locality{
		"127.0.0.1": authz.Local, "::1": authz.Local, "::ffff:127.0.0.1": authz.Local,
		"203.0.113.7": authz.Inside, "::ffff:203.0.113.7": authz.Inside, "198.51.100.9": authz.Inside,
		"203.0.113.17": authz.Outside, "198.51.100.7": authz.Outside,
	} {
		if got := n.Locate(netip.MustParseAddr(address)); got != want {
			t.Errorf("%s: got locality %d, want %d", address, got, want)
		}
	}
	if got := n.Locate(netip.Addr{}); got != authz.Outside {
		t.Errorf("without an address: got locality %d, want %d", got, authz.Outside)
	}
}

// TestManyLists: all pages together can't make the nodes check more than a limited number of instances.
func TestManyLists(t *testing.T) {
	n := newMesh().node(t, "a")
	count := func() int { return len(n.listedOnPages()) }
	for page := range 12 {
		var lines strings.Builder
		for i := range maxOnPage + 1 {
			fmt.Fprintf(&lines, "echo http://10.0.%d.%d:80\n", page, i)
		}
		n.SetList(fmt.Sprint("Page ", page), lines.String())
	}
	if got := count(); got != maxOnPages {
		t.Errorf("%d instances are listed, want %d", got, maxOnPages)
	}
	n.SetList("Page 0", "")
	n.SetList("Page 11", "echo http://10.1.0.1:80\n")
	if got, want := count(), maxOnPages-maxOnPage+1; got != want {
		t.Errorf("after a page has lost its list: %d instances, want %d", got, want)
	}
}
