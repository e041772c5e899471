package broker

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/storage"
)

func TestRequestsAtTheirLimits(t *testing.T) {
	n := startNode(t, nil)
	n.listen("silent")
	largest := strings.Repeat("x", bus.MaxMessage)
	for _, c := range []struct {
		request, body string
		status        int
		code          string
	}{
		{"POST topics/a", largest, 200, ""},
		{"POST topics/a", largest + "x", 413, "too_large"},
		{"POST topics/a.*", "", 400, "bad_request"},
		{"POST topics/wiki.changed", "", 403, "forbidden"},
		{"GET topics/$SYS.>", "", 403, "forbidden"},
		{"GET topics/a?queue=_erwik.keep", "", 400, "bad_request"},
		{"GET topics/a?queue=q&from=start", "", 400, "bad_request"},
		{"GET topics/a?from=nonsense", "", 400, "bad_request"},
		{"GET topics/a?from=start", "", 404, "not_kept"},
		{"POST requests/a?timeout=60s", "", 404, "no_responders"},
		{"POST requests/a?timeout=61s", "", 400, "bad_request"},
		{"POST requests/silent?timeout=1ms", "", 504, "no_reply"},
		{"PUT retention/>", "{}", 400, "bad_request"},
		{"PUT retention/a.>", `{"for":"999ms"}`, 400, "bad_request"},
		{"PUT retention/a.>", `{"max_bytes":1023}`, 400, "bad_request"},
		{"PUT retention/a.>", `{"max_bytes":4294967297}`, 400, "bad_request"},
		{"PUT retention/a.>", `{"for":"1s","max_bytes":4294967296}`, 200, ""},
		{"PUT retention/b", `{"max_bytes":1024}`, 507, "quota"},
		{"PUT retention/a.>", `{"max_bytes":1024}`, 200, ""},
		{"PUT retention/a.*.c", "{}", 409, "overlap"},
		{"POST topics/a.b", largest[:1025], 413, "too_large"},
		{"POST requests/a.b", "", 404, "no_responders"}, // keeping is no response
		{"DELETE retention/a.b", "", 404, "not_kept"},
		{"DELETE retention/a.>", "", 204, ""},
		{"POST topics/a.b", largest[:1025], 200, ""},
	} {
		method, target, _ := strings.Cut(c.request, " ")
		if got := n.api.Do(method, target, c.body); got.Status != c.status || got.Code != c.code {
			t.Errorf("%s %.40s: got %d %s, want %d %s", c.request, c.body, got.Status, got.Body, c.status, c.code)
		}
	}
	for i := range maxRules {
		n.api.Do("PUT", fmt.Sprint("retention/r", i), `{"max_bytes":1024}`).Want(t, 200, "")
	}
	n.api.Do("PUT", "retention/more", `{"max_bytes":1024}`).Want(t, 507, "quota")
}

func TestEveryRouteNeedsAnEditorAndABroker(t *testing.T) {
	rows := (*Broker)(nil).Routes()
	for _, row := range rows {
		target := strings.Replace(row.Path, "{subject:.+}", "a", 1)
		routetest.New(t, rows, routetest.Visitor()).Do(row.Method, target, "").Want(t, 401, authz.CodeLogin)
		allowed := routetest.Editor("ann")
		if row.Permission == authz.Admin {
			allowed = routetest.Operator()
		}
		routetest.New(t, rows, allowed).Do(row.Method, target, "").Want(t, 404, "no_broker")
	}
}

func TestLimitedTokenStaysWithinItsSubjects(t *testing.T) {
	n := startNode(t, nil)
	n.api.Do("PUT", "retention/other", "{}").Want(t, 200, "")
	limited := routetest.Editor("bot")
	limited.Limits = &authz.Limits{Subjects: []string{"own.>"}}
	n.api.SetCaller(limited)
	n.api.Do("PUT", "retention/own.a", "{}").Want(t, 200, "")
	for _, request := range []string{"POST topics", "GET topics", "POST requests", "PUT retention", "DELETE retention"} {
		method, path, _ := strings.Cut(request, " ")
		n.api.Do(method, path+"/other", "{}").Want(t, 403, "forbidden")
	}
	list := routetest.Decode[api.List[api.Topic]](t, n.api.Do("GET", "topics", ""))
	if len(list.Items) != 1 || list.Items[0].Subject != "own.a" || list.Items[0].For != "24h0m0s" {
		t.Errorf("%+v", list)
	}
}

func TestRequestGetsItsReply(t *testing.T) {
	n := startNode(t, nil)
	_, err := n.in.Subscribe("echo", func(m *nats.Msg) { m.Respond(append(m.Data, '!')) })
	must(t, err)
	must(t, n.in.Flush())
	if got := n.api.Do("POST", "requests/echo", "hi"); got.Body != "hi!" {
		t.Errorf("%+v", got)
	}
	reply, err := n.asking.Request("$JS.API.INFO", nil, timing.Patience)
	if err != nil || !strings.Contains(string(reply.Data), "JetStream not enabled") {
		t.Error(reply, err)
	}
}

func TestWaitingRequestsAreBoundedAndEndWithTheNode(t *testing.T) {
	n := startNode(t, nil)
	next, responses := n.listen("silent"), make(chan routetest.Response, maxWaiting)
	live := n.subscribe("a")
	live.want("live")
	for range maxWaiting {
		go func() { responses <- n.api.Do("POST", "requests/silent?timeout=1m", "") }()
		next()
	}
	n.api.Do("POST", "requests/silent", "").Want(t, 429, "too_many")
	n.EndSubscriptions()
	for range maxWaiting {
		(<-responses).Want(t, 503, "shutting_down")
	}
	live.wantEnd(errClosed)
}

func TestSubscriberGetsOnlyWhatItMayRead(t *testing.T) {
	n := startNode(t, nil)
	partial := routetest.Editor("ann")
	partial.Grants = partial.Grants.Without(authz.ReadAll)
	n.api.SetCaller(partial)
	n.api.Do("GET", "topics/>?queue=q", "").Want(t, 403, "forbidden")
	all := n.subscribe(">")
	all.want("live")
	n.publishChange(api.ChangedPage{Path: "Secret"})
	n.send("a", "text")
	n.send("a", "\xff\x00")
	all.want("text", "\xff\x00")
	n.api.SetCaller(routetest.Visitor())
	n.post(&nats.Msg{Subject: "a", Data: []byte("after the revocation")})
	all.wantEnd(errRights)
}

func TestKeptMessagesOutliveARestart(t *testing.T) {
	n := startNode(t, nil)
	n.send("log.a", "before the rule")
	n.api.Do("PUT", "retention/log.>", "{}").Want(t, 200, "")
	first := routetest.Decode[api.Published](t, n.api.Do("POST", "topics/log.a", "one"))
	if first.Copies != 1 || first.Sequence != 1 {
		t.Errorf("%+v", first)
	}
	n.post(&nats.Msg{Subject: "log.b", Data: []byte("two")}) // Close must write it
	must(t, n.stop())
	if got := fmt.Sprint(Unattended(n.cfg.Dir)); !strings.Contains(got, "log.>") {
		t.Errorf("without a broker: %s", got)
	}
	var with, without storage.Supplement
	must(t, Supplement(&with, n.store, nil, n.cfg.Dir, true))
	must(t, Supplement(&without, n.store, nil, n.cfg.Dir, false))
	if len(with.Holds) != 1 || with.Holds[0].Count != 2 || len(with.Lacks) != 0 || len(without.Lacks) != 1 {
		t.Errorf("backups: %+v and %+v", with, without)
	}
	n.open(n.cfg)
	cursor := n.subscribe("log.>?from=start").want("one").Cursor
	rest := n.subscribe("log.>?from=" + cursor)
	rest.want("two", "live")
	n.send("log.a", "three")
	rest.want("three")
}

func TestBackupNamesTheSubjectOfAVanishedFile(t *testing.T) {
	n := startNode(t, nil)
	n.api.Do("PUT", "retention/log.>", "{}").Want(t, 200, "")
	n.api.Do("POST", "topics/log.a", "one").Want(t, 200, "")
	must(t, n.stop())
	must(t, os.RemoveAll(n.cfg.Dir))
	var got storage.Supplement
	must(t, Supplement(&got, n.store, nil, n.cfg.Dir, true))
	want := []storage.BackupItem{{Kind: "kept message", Count: 1, Names: []string{"log.>"}, Why: "damaged or missing on this node's disk"}}
	if !reflect.DeepEqual(got.Lacks, want) {
		t.Errorf("got %+v, want %+v", got.Lacks, want)
	}
}

func TestTwoBrokersPartAndMeetAgain(t *testing.T) {
	a, b := startNode(t, nil), startNode(t, nil)
	a.api.Do("PUT", "retention/log", "{}").Want(t, 200, "")
	b.api.Do("PUT", "retention/log", "{}").Want(t, 200, "")
	wantCopies := func(want int) {
		t.Helper()
		if got := routetest.Decode[api.Published](t, a.api.Do("POST", "topics/log", "")); got.Copies != want {
			t.Errorf("%+v, want %d copies", got, want)
		}
	}
	next := b.listen("news")
	for _, text := range []string{"first", "second"} {
		a.see(b)
		b.see(a)
		timing.Until(t, "the route", func() bool { return a.bus.Subscribers("news") == 1 })
		a.send("news", text)
		if got := string(next().Data); got != text {
			t.Errorf("got %s, want %s", got, text)
		}
		wantCopies(2)
		a.see()
		b.see()
		timing.Until(t, "the end of the route", func() bool { return a.Stats().Routes+b.Stats().Routes == 0 })
		timing.Until(t, "the end of its interest", func() bool { return a.bus.Subscribers("news") == 0 })
		a.api.Do("POST", "requests/news", "").Want(t, 404, "no_responders")
		wantCopies(1)
	}
}
