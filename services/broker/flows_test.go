package broker

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/services/broker/bus"
)

// shout responds in capitals, and with nothing to an empty message.
func shout(w http.ResponseWriter, r *http.Request, _ string) {
	body, _ := io.ReadAll(r.Body)
	if len(body) == 0 {
		w.WriteHeader(http.StatusNoContent)
	}
	w.Write(bytes.ToUpper(body))
}

func TestFlowPublishesResponsesUntilItIsRemoved(t *testing.T) {
	n := startNode(t, shout)
	flows := []api.Flow{{Service: "shout", On: "in.*", To: "out"}}
	must(t, n.SetFlows(flows))
	must(t, n.SetFlows(flows))
	next := n.listen("out")
	for _, text := range []string{"one", "two"} {
		n.send("in.a", "")
		n.send("in.a", text)
		if m := next(); string(m.Data) != strings.ToUpper(text) || m.Header.Get(api.HopsHeader) != "1" {
			t.Errorf("%s, %v", m.Data, m.Header)
		}
	}
	must(t, n.SetFlows(nil))
	timing.Until(t, "the end of the flow", func() bool { return n.bus.Subscribers("in.a") == 0 })
}

func TestCycleEndsInADeadLetter(t *testing.T) {
	var calls atomic.Int32
	n := startNode(t, func(w http.ResponseWriter, r *http.Request, name string) {
		calls.Add(1)
		shout(w, r, name)
	})
	must(t, n.SetFlows([]api.Flow{{Service: "loop", On: "a", To: "a"}}))
	next := n.listen("dead.loop")
	n.send("a", "x")
	m := next()
	if calls.Load() != 16 || m.Header.Get(api.SubjectHeader) != "a" || string(m.Data) != "X" {
		t.Errorf("after %d calls: %v", calls.Load(), m.Header)
	}
}

func TestCloseKeepsAnUnfinishedMessageAsADeadLetter(t *testing.T) {
	called := make(chan struct{})
	n := startNode(t, func(_ http.ResponseWriter, r *http.Request, _ string) {
		close(called)
		<-r.Context().Done()
	})
	must(t, n.SetFlows([]api.Flow{{Service: "slow", On: changedSubject}}))
	n.publishChange(api.ChangedPage{Path: "A"})
	<-called
	must(t, n.stop())
	n.open(n.cfg)
	letter := n.subscribe("wiki.dead.slow?from=start").want(`{"path":"A","commit":"","deleted":false}`)
	if got := letter.Headers[api.ErrorHeader]; len(got) != 1 || got[0] != errClosed.Error() {
		t.Errorf("%+v", letter)
	}
}

// withoutBus returns a broker that can only make calls.
func withoutBus(t *testing.T, call service) *Broker {
	return &Broker{ctx: t.Context(), cfg: Config{Config: bus.Config{Logger: slog.New(slog.DiscardHandler)}, Call: call}}
}

func TestFlowTriesFiveTimes(t *testing.T) {
	for failures, want := range map[int]string{4: "<nil>", 5: "5 attempts failed, the last with status 500: no"} {
		synctest.Test(t, func(t *testing.T) {
			var attempts []string
			begun, ids := time.Now(), map[string]bool{}
			b := withoutBus(t, func(w http.ResponseWriter, r *http.Request, _ string) {
				attempts = append(attempts, fmt.Sprint(r.Header.Get(api.AttemptHeader), "@", time.Since(begun)))
				ids[r.Header.Get(api.CallHeader)] = true
				if len(attempts) <= failures {
					w.WriteHeader(http.StatusInternalServerError)
				}
				io.WriteString(w, "no")
			})
			err := (&flow{b: b, calls: make(slots, 1)}).handle(t.Context(), job{Msg: &nats.Msg{Subject: "a"}, id: "id"})
			if fmt.Sprint(err) != want || fmt.Sprint(attempts) != "[1@0s 2@500ms 3@1.5s 4@3.5s 5@7.5s]" || len(ids) != 1 {
				t.Errorf("%v after %v with %d IDs", err, attempts, len(ids))
			}
		})
	}
}

func TestIncompleteResponseIsABadGateway(t *testing.T) {
	for name, c := range map[string]struct {
		size  int // negative: no response
		abort bool
		want  int
	}{
		"largest": {maxResult, false, 200}, "too large": {maxResult + 1, false, 502},
		"none": {-1, false, 502}, "broken off": {1, true, 502},
	} {
		got := withoutBus(t, nil).record(httptest.NewRequest("GET", "/", nil), func(w http.ResponseWriter, _ *http.Request) {
			if c.size >= 0 {
				w.Write(make([]byte, c.size))
			}
			if c.abort {
				panic(http.ErrAbortHandler)
			}
		})
		if got.status != c.want {
			t.Errorf("%s: status %d", name, got.status)
		}
	}
}

func TestCallLater(t *testing.T) {
	n := startNode(t, nil)
	call := func(b *Broker, replyTo, hops, body string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader(body))
		r.Header.Set(api.ReplyToHeader, replyTo)
		r.Header.Set(api.HopsHeader, hops)
		serve := func(w http.ResponseWriter, r *http.Request) { shout(w, r, "") }
		route.WriteProblem(w, b.CallLater(w, r, routetest.Editor("ann"), serve))
		return w
	}
	next := n.listen("result")
	accepted := call(n.Broker, "result", "15", "hi")
	m := next()
	if accepted.Code != 202 || string(m.Data) != "HI" || m.Header.Get(api.StatusHeader) != "200" {
		t.Errorf("%d, then %s, %v", accepted.Code, m.Data, m.Header)
	}
	if id := accepted.Header().Get(api.CallHeader); id == "" || m.Header.Get(api.CallHeader) != id {
		t.Errorf("the result of %q has %v", id, m.Header)
	}
	must(t, n.stop())
	for want, w := range map[int]*httptest.ResponseRecorder{
		403: call(n.Broker, "wiki.changed", "", ""),
		404: call(nil, "result", "", ""),
		413: call(n.Broker, "result", "", strings.Repeat("x", bus.MaxMessage+1)),
		503: call(n.Broker, "result", "", ""),
		508: call(n.Broker, "result", "16", ""),
	} {
		if w.Code != want {
			t.Errorf("got %d %s, want %d", w.Code, w.Body, want)
		}
	}
	if len(n.waiting) > 0 {
		t.Errorf("%d slots are lost", len(n.waiting))
	}
}
