package services

import (
	"cmp"
	"fmt"
	"net/http"
	"testing"

	"github.com/sony/gobreaker/v2"
)

// steadyCheck is a health check that a busy machine cannot fail.
const steadyCheck = `,"check":{"ttl":"1h"}`

// TestOneClientQuarantinesNothing: a client knows a request that the program fails. Neither
// repeating it nor steering it to one instance, with good calls in between, opens a circuit breaker.
func TestOneClientQuarantinesNothing(t *testing.T) {
	t.Parallel()
	program := func(w http.ResponseWriter, r *http.Request) {
		switch cmp.Or(r.Header.Get("Fail"), r.URL.Path) {
		case "/drop":
			panic(http.ErrAbortHandler)
		case "/500":
			w.WriteHeader(http.StatusInternalServerError)
		case "/503":
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}
	for _, ids := range [][]string{{"one"}, {"one", "two"}} {
		m := newMesh()
		a, b := m.node(t, "a"), m.node(t, "b")
		var passing []string
		for _, id := range ids {
			a.program(id, steadyCheck, program)
			passing = append(passing, id+"=passing")
		}
		b.await(passing...)
		for _, fault := range []string{"/drop", "/500", "/503"} {
			for _, calls := range []func(){
				func() { b.get("GET", fault) },
				func() { b.get("POST", fault); b.get("POST", "/") },
				func() { b.get("POST", "/", "Fail: "+fault); b.get("POST", "/") },
			} {
				for range 4 * badCalls {
					calls()
				}
			}
			for _, id := range ids {
				if state := a.gateway.breaker(keyOf(a.self, "echo", id)).State(); state != gobreaker.StateClosed {
					t.Fatalf("%d instances, %s: the breaker of %s is %s", len(ids), fault, id, state)
				}
			}
		}
		if r := b.getFrom("127.0.0.2", "GET", "/"); r.StatusCode != http.StatusOK {
			t.Errorf("another client gets %s", r.Status)
		}
	}
}

// TestFailuresOfManyClients: an instance that fails everybody is quarantined, although no two requests are alike.
func TestFailuresOfManyClients(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	n.program("bad", steadyCheck, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusInternalServerError) })
	n.program("good", steadyCheck, answer("good"))
	n.await("bad=passing", "good=passing")
	for i := range 4 * badCalls {
		n.getFrom(fmt.Sprint("127.0.0.", 1+i%3), "POST", fmt.Sprint("/", i))
	}
	n.await("bad=quarantined", "good=passing")
}
