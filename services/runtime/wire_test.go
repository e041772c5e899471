package runtime

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/storage"
)

// What earlier releases write, byte for byte. A mesh upgrades one node at a time, so none of it may change.
const (
	wireHost = `{"drivers":["js","wasm"],"capacity":8,"labels":{"zone":"\u003ca\u003e"},"cost":2,` +
		`"platform":"linux/arm64"}`
	wireInstances = `[{"id":"i1","version":"v1","state":"running","cost":3,"load":40,"reason":"a \u0026 b",` +
		`"since":"2000-01-01T00:00:00Z"},` +
		`{"id":"i2","version":"v2","state":"failed","cost":1,"reason":"","since":"2000-01-01T00:00:00Z"}]`
	wireBuild = `{"op":"build","version":{"id":"v1","number":1,"time":"2000-01-01T00:00:00Z",` +
		`"origin":"aeaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa","spec":{"name":"web",` +
		`"from":"image:web","poll":"1m","memory":"128MiB","timeout":"30s","min":1,"max":4,"cost":1,` +
		`"scale_up":80,"scale_down":50,"cooldown":"1m"},"revision":"r","source":"s1",` +
		`"plan":{"driver":"js","files":["index.js"]}}}` + "\n"
	wireWake  = `{"op":"wake","service":"web"}` + "\n"
	wireLogs  = `{"op":"logs","service":"web","after":7}` + "\n"
	wireBuilt = `{"progress":"building"}` + "\n" +
		`{"final":true,"error":"it crashed","faulty":true,"product":{"artifact":"a1","platform":"linux/arm64"}}` + "\n"
	wireLines = `{"final":true,"lines":[{"time":"2000-01-01T00:00:00Z","node":"","version":"v1","text":"hello"}]}` + "\n"
)

var wireTime = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func wireVersion() *version {
	return &version{
		ID: "v1", Number: 1, Time: wireTime, Origin: storage.NodeID{1}, Spec: webSpec(), Revision: "r", Source: "s1",
		Plan: build.Plan{Driver: "js", Files: []string{"index.js"}},
	}
}

func TestFactsOnTheWire(t *testing.T) {
	offer := Offer{Drivers: []string{"js", "wasm"}, Capacity: 8, Labels: map[string]string{"zone": "<a>"}, Cost: 2}
	inMesh(t, offer, func(t *testing.T, m *mesh) {
		web := &hosted{name: "web", instances: []*instance{
			{instanceFact: instanceFact{"i1", "v1", running, 3, 40, "a & b", wireTime, "", false}},
			{instanceFact: instanceFact{"i2", "v2", failed, 1, 0, "", wireTime, "", false}},
		}}
		m.host.publish(web)
		sent := m.cfg.Facts.List()
		wantHost := strings.Replace(wireHost, "linux/arm64", build.Platform, 1)
		if len(sent) != 2 || string(sent[0].Value) != wantHost || string(sent[1].Value) != wireInstances {
			t.Fatalf("%s", sent)
		}
		m.say("b", "web", wireInstances)
		m.say("b", "", wireHost)
		b := m.hosts()[idOf("b").String()]
		if fmt.Sprint(b.Offer, b.instances["web"]) != fmt.Sprint(offer, web.shared) || b.Platform != "linux/arm64" {
			t.Errorf("%+v", b)
		}
		web.instances = nil
		m.host.publish(web)
		before := m.shared.Sets()
		time.Sleep(time.Minute)
		if len(m.cfg.Facts.List()) != 3 || m.shared.Sets() != before {
			t.Errorf("an idle host has sent %d entries, and left %s", m.shared.Sets()-before, m.cfg.Facts.List())
		}
	})
}

func TestFactsOfAnotherShapeAreIgnored(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.say("a", "", `{"capacity":1,"of_a_later_release":true}`)
		m.say("a", "object", wireHost)
		m.say("a", "broken", "[")
		m.say("a", "web", wireInstances)
		m.say("b", "", wireInstances)
		m.say("c", "web", wireInstances)
		m.addHosts("d")
		m.shared.Hide(idOf("d"), true)
		hosts := m.hosts()
		a := hosts[idOf("a").String()]
		if len(hosts) != 1 || a.Capacity != 1 || len(a.instances) != 1 || len(a.instances["web"]) != 2 {
			t.Errorf("%d hosts, and %+v", len(hosts), a)
		}
	})
}

func TestAskingOnTheWire(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		for want, q := range map[string]request{
			wireBuild: {Op: opBuild, Version: wireVersion()},
			wireWake:  {Op: opWake, Service: "web"},
			wireLogs:  {Op: opLogs, Service: "web", After: 7},
		} {
			m.serve = func(_ string, conn net.Conn) {
				if got, _ := bufio.NewReader(conn).ReadString('\n'); got != want {
					t.Errorf("got %s, want %s", got, want)
				}
				io.WriteString(conn, wireBuilt)
			}
			var replies strings.Builder
			out := json.NewEncoder(&replies)
			a, err := m.ask(t.Context(), idOf("b"), q, func(line string) { out.Encode(reply{Progress: line}) })
			out.Encode(a)
			if fmt.Sprint(err) != "it crashed" || replies.String() != wireBuilt {
				t.Errorf("%v, %s", err, &replies)
			}
		}
	})
}

// served returns all that the runtime sends in response to a text.
func (m *mesh) served(text string) string {
	near, far := net.Pipe()
	defer near.Close()
	m.Serve(idOf("b"), far)
	go io.WriteString(near, text)
	got, _ := io.ReadAll(near)
	return string(got)
}

func TestServingOnTheWire(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.logs.add("web", "v1", "hello")
		refusal := func(text string) string { return fmt.Sprintf(`{"final":true,"error":%q}`+"\n", text) }
		padded := strings.Repeat(" ", 2*maxRequest) + wireLogs
		for sent, want := range map[string]string{
			wireLogs:                wireLines,
			wireWake:                refusal(`no service "web" is deployed`),
			wireBuild:               refusal("it does not run such programs"),
			`{"op":"build"}` + "\n": refusal(`this release does not know the request "build"`),
			`{"op":"later"}` + "\n": refusal(`this release does not know the request "later"`),
			"nonsense\n":            "",
			`{"op":`:                "", // and then silence
			padded:                  "",
		} {
			if got := m.served(sent); got != want {
				t.Errorf("%.50q: got %s, want %s", sent, got, want)
			}
		}
		m.Close()
		if got := m.served(wireLogs); got != "" {
			t.Errorf("after Close: %s", got)
		}
	})
}

func TestAskingEndsWithThePeerOrTheContext(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		for want, serve := range map[string]func(string, net.Conn){
			"unreachable":               nil,
			"the connection ended: EOF": func(_ string, conn net.Conn) { conn.Read(make([]byte, 100)) },
			"deadline exceeded":         func(_ string, conn net.Conn) { io.Copy(io.Discard, conn) },
		} {
			m.serve = serve
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := m.ask(ctx, idOf("b"), request{Op: opWake}, nil)
			cancel()
			wantText(t, err, want)
			synctest.Wait()
		}
	})
}

func TestLogsNameTheHostsThatAreMissing(t *testing.T) {
	inMesh(t, Offer{}, func(t *testing.T, m *mesh) {
		m.addHosts("a", "b")
		m.respond(func(host string, q request) reply {
			if host == "b" {
				return reply{Error: "no"}
			}
			return reply{Lines: []api.LogLine{{Time: time.Unix(0, 5), Text: fmt.Sprint("after ", q.After)}}}
		})
		var logs api.Logs
		for _, want := range []string{"after 0", "after 5"} {
			response := m.api.Do("GET", "deployments/web/logs?cursor="+logs.Next, "")
			must(t, json.Unmarshal([]byte(response.Body), &logs))
			if len(logs.Items) != 1 || logs.Items[0].Text != want || fmt.Sprint(logs.Unreached) != "[b]" {
				t.Errorf("%+v", logs)
			}
		}
	})
}
