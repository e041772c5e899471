package broker

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route/routetest"
)

// worker is a service that counts the jobs that it has done.
type worker struct {
	down atomic.Bool
	mu   sync.Mutex
	done map[string]int
}

func (s *worker) serve(w http.ResponseWriter, r *http.Request, _ string) {
	if s.down.Load() {
		w.Header().Set(api.UnreachedHeader, "1")
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.done[string(body)]++
	w.Write(body)
}

func (s *worker) await(t *testing.T, want string) {
	t.Helper()
	timing.Until(t, want, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return fmt.Sprint(s.done) == want
	})
}

func TestFlowResumesAtItsCursor(t *testing.T) {
	s := &worker{done: map[string]int{}}
	n, flows := startNode(t, s.serve), []api.Flow{{Service: "work", On: "jobs.new", To: "jobs.done"}}
	restart := func(flows []api.Flow) {
		must(t, n.stop())
		n.open(n.cfg)
		must(t, n.SetFlows(flows))
	}
	n.api.Do("PUT", "retention/jobs.>", "{}").Want(t, 200, "")
	n.send("jobs.new", "before the flow")
	must(t, n.SetFlows(flows))
	n.send("jobs.new", "a")
	s.await(t, "map[a:1]")
	timing.Until(t, "the result", func() bool { count, _ := n.kept.Usage("jobs.>"); return count == 3 })

	s.down.Store(true)
	n.send("jobs.new", "b")
	restart(nil)
	n.send("jobs.new", "c") // while the service is stopped
	s.down.Store(false)
	restart(flows)
	s.await(t, "map[a:1 b:1 c:1]")
}

func TestOutageMakesNoDeadLetter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &worker{done: map[string]int{}}
		s.down.Store(true)
		time.AfterFunc(time.Hour, func() { s.down.Store(false) })
		f := &flow{b: withoutBus(t, s.serve), calls: make(slots, 1)}
		must(t, f.handle(t.Context(), job{Msg: &nats.Msg{Subject: "a", Data: []byte("a")}}))
	})
}

func TestRequestGetsTheReplyOfTheService(t *testing.T) {
	n := startNode(t, func(w http.ResponseWriter, r *http.Request, _ string) {
		fmt.Fprint(w, r.Header.Get("Nats-Msg-Id"), r.Header["Erwik-Depth"], r.Header["Erwik_depth"], r.Header["Accept-Encoding"])
	})
	n.api.Do("PUT", "retention/ask.kept", "{}").Want(t, 200, "")
	must(t, n.SetFlows([]api.Flow{{Service: "oracle", On: "ask.*"}}))
	for _, name := range []string{"ask.kept", "ask.live"} {
		reply, err := n.asking.RequestMsg(&nats.Msg{Subject: name, Header: nats.Header{
			"Nats-Msg-Id": {"7"}, "traceparent": {"00-1"}, "Erwik-Depth": {"1"}, "erwik_depth": {"1"}, "Accept-Encoding": {"gzip"},
		}}, timing.Patience)
		must(t, err)
		if string(reply.Data) != "7[] [] []" || reply.Header.Get("traceparent") != "00-1" {
			t.Errorf("%s: %s, %v", name, reply.Data, reply.Header)
		}
	}
}

func TestDeadLettersAreSentAgainOnce(t *testing.T) {
	var mended atomic.Bool
	n := startNode(t, func(w http.ResponseWriter, r *http.Request, _ string) {
		if body, _ := io.ReadAll(r.Body); string(body) == "hard" && !mended.Load() || r.Header.Get("Nats-Msg-Id") == "" {
			w.WriteHeader(http.StatusInternalServerError)
		}
		io.WriteString(w, "answer")
	})
	admin := routetest.New(t, n.Routes(), routetest.Operator())
	must(t, n.SetFlows([]api.Flow{{Service: "work", On: "jobs"}}))
	admin.Do("POST", "dead-letters/work/resend", "").Want(t, 200, "")
	for _, text := range []string{"hard", "easy"} {
		m := &nats.Msg{Subject: "jobs", Data: []byte(text), Header: nats.Header{"Nats-Msg-Id": {text}}}
		must(t, n.flowOf("work").bury(t.Context(), m, io.EOF))
	}
	for _, want := range []string{`{"done":1,"failed":1}`, `{"done":1,"failed":0}`, `{"done":0,"failed":0}`} {
		if got := admin.Do("POST", "dead-letters/work/resend", "").Body; strings.TrimSpace(got) != want {
			t.Errorf("got %s, want %s", got, want)
		}
		mended.Store(true)
	}
}
