package services

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

// TestTakeover: an instance keeps its calls while its check moves to another node.
func TestTakeover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMeshInMemory()
		a, owner, checker := m.node(t, "a"), m.node(t, "b"), m.node(t, "c")
		owner.Close() // the test shares their facts
		checker.Close()
		key := keyOf(owner.self, "echo", "one")
		report := func(n *testNode, state State) {
			n.Set(Checks, key, fmt.Appendf(nil, `{"address":"127.0.0.1:9","state":%q}`, state))
		}
		want := func(when string, working int) {
			t.Helper()
			if a.refresh(); a.Working()["echo"] != working {
				t.Errorf("%s: %v work, want %d", when, a.Working(), working)
			}
		}
		owner.Set(Instances, key, []byte(`{"service":"echo","id":"one","address":"127.0.0.1:9","weight":1}`))
		want("before the first check", 0)
		report(checker, Passing)
		want("after the first check", 1)
		m.lose(checker, true)
		want("the checker died", 1)
		m.lose(checker, false)
		want("the checker is back", 1)
		report(checker, Failing)
		want("only the checker fails to reach it", 1)
		a.await("one=failing") // the owner stays silent
		report(owner, Passing)
		want("the owner reaches it", 1)
		report(owner, Failing)
		want("both fail to reach it", 0)
	})
}

// TestWaitForDescription: a client that waits for a change also gets a new version or weight.
func TestWaitForDescription(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	n.register("one", "127.0.0.1:9", `,"version":"1","check":{"ttl":"1h"}`)
	n.await("one=passing")
	_, index := n.describe(t.Context(), "", "echo", false, 0, 0)
	n.register("one", "127.0.0.1:9", `,"version":"2","check":{"ttl":"1h"}`)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if items, _ := n.describe(ctx, "", "echo", false, index, time.Hour); ctx.Err() != nil || items[0].Version != "2" {
		t.Errorf("the change did not end the wait: %v, %+v", ctx.Err(), items)
	}
}

// TestSameRequestEverywhere: a program gets the same request over its own node and over another one.
func TestSameRequestEverywhere(t *testing.T) {
	t.Parallel()
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	a.program("one", "", func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, r.Header.Get("X-Forwarded-Proto")+"://"+r.Header.Get("X-Forwarded-Host")+r.RequestURI)
	})
	for _, n := range []*testNode{a, b} {
		n.await("one=passing")
		const want = "http://echo.service.erwik/x?p=a;b=100%"
		r, w := httptest.NewRequest("GET", want, nil), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:1"
		if n.Call(w, r, "echo", "", true); w.Body.String() != want {
			t.Errorf("over %s: %s, want %s", n.name, w.Body, want)
		}
	}
}

// TestSpellings: people write localhost, and the whole URL of a check.
func TestSpellings(t *testing.T) {
	n := newMesh().node(t, "a")
	for body, valid := range map[string]bool{
		`{"address":"localhost:9","check":{"http":"/up"}}`:                    true,
		`{"address":"localhost:9","check":{"http":"http://localhost:9/up"}}`:  true,
		`{"address":":9","check":{"http":"http://127.0.0.1:9/up"}}`:           true,
		`{"address":":9","check":{"http":"http://127.0.0.1:99/up"}}`:          false,
		`{"address":":9","check":{"http":"http://127.0.0.1:9@192.0.2.1/up"}}`: false,
	} {
		got, err := n.Register(admin(), "127.0.0.1", "echo", "one", []byte(body))
		if (err == nil) != valid || valid && got.Address+got.Check.HTTP != "127.0.0.1:9/up" {
			t.Errorf("%s: %+v, %v", body, got, err)
		}
	}
	if _, err := n.Register(admin(), "198.51.100.7", "echo", "two", []byte(`{"address":"localhost:9"}`)); err == nil {
		t.Error("another machine registered a port of the node")
	}
}

// TestNodeDiesUnnoticed: calls succeed before the mesh knows that a node with many instances, or a relay, has died.
func TestNodeDiesUnnoticed(t *testing.T) {
	m := newMesh()
	dead, relayed, n := m.node(t, "a"), m.node(t, "b"), m.node(t, "c")
	for _, id := range []string{"1", "2", "3", "4"} {
		dead.program(id, "", answer("dead"))
	}
	stopped := relayed.program("5", `,"check":{"ttl":"1h"}`, answer("stopped"))
	stopped.Close()
	relayed.program("6", "", answer("alive"))
	n.await("1=passing", "2=passing", "3=passing", "4=passing", "5=passing", "6=passing")
	dead.failDials.Store(1000)
	relayed.failDials.Store(1)
	for _, method := range []string{"GET", "POST"} {
		if got := text(t, n.get(method, "/")); got != "alive" {
			t.Errorf("%s: %q", method, got)
		}
	}
}
