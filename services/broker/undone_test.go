package broker

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route/routetest"
)

// listenOn gives the service "work" a pattern, or stops it. It returns when the previous flow takes no more jobs.
func (n *node) listenOn(pattern string) {
	n.t.Helper()
	must(n.t, n.SetFlows(nil))
	for _, p := range n.allProgress() {
		timing.Until(n.t, "the end of the flow", func() bool { return len(p.turn) == 0 })
	}
	if pattern != "" {
		must(n.t, n.SetFlows([]api.Flow{{Service: "work", On: pattern}}))
	}
}

func (n *node) restart() {
	must(n.t, n.stop())
	n.open(n.cfg)
}

// flowReport returns what doctor says about flows.
func (n *node) flowReport() string {
	n.CheckKept(n.t.Context())
	return fmt.Sprint(n.flowFindings())
}

func (n *node) wantReport(want string) {
	n.t.Helper()
	if got := n.flowReport(); !strings.Contains(got, want) {
		n.t.Errorf("got %s, want %s", got, want)
	}
}

func TestChangeOfPatternNeitherSkipsNorRepeatsJobs(t *testing.T) {
	s := &worker{done: map[string]int{}}
	n := startNode(t, s.serve)
	n.api.Do("PUT", "retention/m.>", "{}").Want(t, 200, "")
	s.down.Store(true)
	n.listenOn("m.a")
	n.send("m.b", "never a job")
	n.send("m.a", "a1")
	must(t, n.SetFlows([]api.Flow{{Service: "work", On: "m.*"}}))
	n.send("m.b", "b1")
	s.down.Store(false)
	s.await(t, "map[a1:1 b1:1]")
	n.send("m.a", "a2")
	s.await(t, "map[a1:1 a2:1 b1:1]")

	n.listenOn("")
	n.send("m.b", "b2")
	n.send("m.a", "a3")
	n.restart()
	n.listenOn("m.a")
	s.await(t, "map[a1:1 a2:1 a3:1 b1:1]")
	n.send("m.b", "b3")
	n.wantReport("left 1 job of m.* undone")

	n.listenOn("m.>")
	s.await(t, "map[a1:1 a2:1 a3:1 b1:1 b2:1 b3:1]")
	n.wantReport("[]")
}

func TestJobsAfterAnOpenOneAreNotRepeated(t *testing.T) {
	s := &worker{done: map[string]int{}}
	stuck := &worker{}
	stuck.down.Store(true)
	n := startNode(t, func(w http.ResponseWriter, r *http.Request, name string) {
		if r.Header.Get(api.SubjectHeader) == "m.stuck" && stuck.down.Load() {
			stuck.serve(w, r, name)
		} else {
			s.serve(w, r, name)
		}
	})
	n.api.Do("PUT", "retention/m.>", "{}").Want(t, 200, "")
	n.listenOn("m.*")
	n.send("m.stuck", "first")
	n.send("m.a", "second")
	s.await(t, "map[second:1]")
	n.listenOn("")
	n.restart()
	stuck.down.Store(false)
	n.listenOn("m.>")
	n.send("m.a", "third")
	s.await(t, "map[first:1 second:1 third:1]")
}

func TestOldestCursorIsGivenUpAloud(t *testing.T) {
	s := &worker{}
	s.down.Store(true)
	n := startNode(t, s.serve)
	n.api.Do("PUT", "retention/m.>", "{}").Want(t, 200, "")
	n.listenOn("m.first")
	n.send("m.first", "job")
	for i := range maxCursors {
		n.listenOn(fmt.Sprint("m.", i))
	}
	n.wantReport("lost up to 1 message of a pattern")
}

func TestDropsAreReportedAfterARestart(t *testing.T) {
	s := &worker{done: map[string]int{}}
	n := startNode(t, s.serve)
	n.api.Do("PUT", "retention/m.>", `{"max_bytes":1024}`).Want(t, 200, "")
	n.api.Do("PUT", "retention/all.>", fmt.Sprintf(`{"max_bytes":%d}`, maxBytes-1024)).Want(t, 200, "") // no room for dead letters
	n.listenOn("m.a")
	must(t, n.flowOf("work").bury(t.Context(), &nats.Msg{Subject: "m.a"}, io.EOF))
	n.listenOn("")
	for range 10 {
		n.send("m.a", strings.Repeat("x", 500))
	}
	must(t, n.trim())
	n.listenOn("m.a")
	timing.Until(t, "the finding", func() bool { return strings.Contains(n.flowReport(), "expiry") })
	n.restart()
	n.wantReport("it gave up 1 message, and nobody kept or received dead.work")
	n.wantReport("to expiry or damage")
}

func TestDropFindingFades(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newProgress("work")
		p.noteDrop(dropUnkept, 1)
		var levels []string
		for _, pause := range []time.Duration{time.Minute, dropAlarmTime, dropNoteTime} {
			<-time.After(pause)
			levels = append(levels, api.Map(p.dropFindings(), func(f api.Finding) string { return f.Level })...)
		}
		if got := strings.Join(levels, " "); got != api.LevelAct+" "+api.LevelNote {
			t.Errorf("got %s", got)
		}
	})
}

func TestFlowAdvice(t *testing.T) {
	n := startNode(t, nil)
	want := func(on, before, want string) {
		t.Helper()
		lines, err := FlowAdvice(n.store, api.Flow{Service: "work", On: on}, before)
		must(t, err)
		kinds := api.Map(lines, func(line string) string { return strings.Fields(line)[0] })
		if got := strings.Join(kinds, " "); got != want {
			t.Errorf("from %q to %q: %q, want %s", before, on, lines, want)
		}
	}
	n.api.Do("PUT", "retention/m.>", "{}").Want(t, 200, "")
	want("live", "other", "")
	want("m.a", "", "")
	want("m.*", "m.a", "")
	want("m.a", "m.*", "warning:")
	want("", "m.a", "warning:")
	n.listenOn("m.a")
	n.listenOn("")
	want("m.b", "", "warning:")
}

func TestOrphansAreSentAgainOnce(t *testing.T) {
	s := &worker{done: map[string]int{}}
	n, gone := startNode(t, s.serve), startNode(t, nil)
	n.see(gone)
	gone.see(n)
	for _, each := range []*node{n, gone} {
		each.api.Do("PUT", "retention/m.>", "{}").Want(t, 200, "")
	}
	n.listenOn("m.a")
	gone.send("m.a", "orphan")
	gone.send("m.b", "no job")
	n.send("m.a", "own")
	n.wantReport("a copy of 1 message of m.a")
	admin := routetest.New(t, n.Routes(), routetest.Operator())
	admin.Do("POST", "dead-letters/work/resend?orphans=perhaps", "").Want(t, 400, "bad_request")
	for _, want := range []string{`{"done":1,"failed":0}`, `{"done":0,"failed":0}`} {
		if got := admin.Do("POST", "dead-letters/work/resend?orphans=true", "").Body; strings.TrimSpace(got) != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	s.await(t, "map[orphan:1 own:1]")
	n.wantReport("[]")
}

func TestDeadLettersAreKeptWithoutARule(t *testing.T) {
	for name, ownRule := range map[string]string{"no rule": "", "a rule for another flow": "dead.other"} {
		t.Run(name, func(t *testing.T) {
			s := &worker{done: map[string]int{}}
			n := startNode(t, s.serve)
			if ownRule != "" {
				n.api.Do("PUT", "retention/"+ownRule, "{}").Want(t, 200, "")
			}
			n.listenOn("m.a")
			must(t, n.flowOf("work").bury(t.Context(), &nats.Msg{Subject: "m.a", Data: []byte("tea")}, io.EOF))
			n.restart()
			n.subscribe("dead.work?from=start").want("tea")
			n.wantReport("it gave up 1 message")
			n.wantReport("erwik topic resend work")
			n.listenOn("m.a")
			routetest.New(t, n.Routes(), routetest.Operator()).Do("POST", "dead-letters/work/resend", "").Want(t, 200, "")
			if got := n.flowReport(); strings.Contains(got, "gave up") {
				t.Errorf("after the resend, doctor says %q, want no dead letter", got)
			}
		})
	}
}
