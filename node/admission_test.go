package node

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// These addresses are for documentation, so no machine has them.
const (
	outsideIP = "203.0.113.7"
	serviceIP = "198.51.100.7"
)

// visit is a request without credentials, as it arrives at a node.
type visit struct {
	from   string // an IP address
	host   string // empty: localhost
	header http.Header
	isOld  bool // it is in HTTP/1.0
}

func (v visit) send(n *Node, method, path, body string) *httptest.ResponseRecorder {
	if !strings.HasPrefix(path, "/") {
		path = route.V1 + path
	}
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), http.LocalAddrContextKey, &net.TCPAddr{Port: 8000}))
	defer cancel()
	r := httptest.NewRequestWithContext(ctx, method, "http://localhost"+path, strings.NewReader(body))
	r.RemoteAddr = v.from + ":1"
	if v.host != "" {
		r.Host = v.host
	}
	if v.isOld {
		r.Proto, r.ProtoMinor = "HTTP/1.0", 0
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if strings.HasPrefix(body, "{") {
		r.Header.Set("Content-Type", "application/json")
	}
	maps.Copy(r.Header, v.header)
	w := endOnFlush{httptest.NewRecorder(), cancel}
	n.wiki.ServeHTTP(w, r)
	return w.ResponseRecorder
}

func (v visit) want(t *testing.T, n *Node, status int, method, path, body string, texts ...string) {
	t.Helper()
	w := v.send(n, method, path, body)
	lacks := func(text string) bool { return !strings.Contains(w.Body.String(), text) }
	if w.Code != status || slices.ContainsFunc(texts, lacks) {
		t.Errorf("%s %s from %+v: got %d %.300s, want %d and %q", method, path, v, w.Code, w.Body, status, texts)
	}
}

func forwardedFor(client string) http.Header { return http.Header{"X-Forwarded-For": {client}} }

func TestWhoIsLocal(t *testing.T) {
	t.Parallel()
	plain, proxied := startAsOperator(t, Config{}), startAsOperator(t, Config{Proxies: []string{"127.0.0.1"}})
	for name, c := range map[string]struct {
		at caller
		visit
		want int
	}{
		"loopback":                          {plain, visit{from: "127.0.0.1"}, 200},
		"loopback of IPv6":                  {plain, visit{from: "[::1]", host: "[::1]:8000"}, 200},
		"a call to 0.0.0.0":                 {plain, visit{from: "127.0.0.1", host: "0.0.0.0:8000"}, 200},
		"an old program":                    {plain, visit{from: "127.0.0.1", isOld: true}, 200},
		"another machine":                   {plain, visit{from: outsideIP}, 401},
		"one that claims to be local":       {plain, visit{from: outsideIP, header: forwardedFor("127.0.0.1")}, 401},
		"a proxy that is not named":         {plain, visit{from: "127.0.0.1", header: forwardedFor(outsideIP)}, 401},
		"a proxy with the standard header":  {plain, visit{from: "127.0.0.1", header: http.Header{"Forwarded": {"for=_hidden"}}}, 401},
		"nginx without headers":             {plain, visit{from: "127.0.0.1", isOld: true, header: http.Header{"Connection": {"close"}}}, 401},
		"a forwarded port":                  {plain, visit{from: "127.0.0.1", host: outsideIP + ":8000"}, 401},
		"nginx for WebSockets":              {plain, visit{from: "127.0.0.1", header: http.Header{"Connection": {"upgrade"}}}, 401},
		"a proxy that passes Host on":       {plain, visit{from: "127.0.0.1", host: "e1"}, 401},
		"the name of the node":              {plain, visit{from: "127.0.0.1", host: "e1:8000"}, 200},
		"a tunnel of the owner":             {plain, visit{from: "127.0.0.1", host: "localhost:9000"}, 200},
		"a named proxy":                     {proxied, visit{from: "127.0.0.1", header: forwardedFor(outsideIP)}, 401},
		"a named proxy with a local client": {proxied, visit{from: "127.0.0.1", header: forwardedFor("127.0.0.2")}, 401},
		"a named proxy without headers":     {proxied, visit{from: "127.0.0.1"}, 401},
		"beside a named proxy":              {proxied, visit{from: "127.0.0.2"}, 200},
	} {
		t.Run(name, func(t *testing.T) {
			for _, path := range []string{"/Home", "pages", "services", "/wiki.git"} {
				c.visit.want(t, c.at.node, c.want, "GET", path, "")
			}
		})
	}
	visit{from: "127.0.0.1"}.want(t, proxied.node, 200, "GET", "/-/metrics", "") // a monitor beside the proxy needs no token
}

// TestNoRouteServesOthers walks the route table of a wiki without rules. Only public routes answer, and show no page.
//
//suite:heavy
func TestNoRouteServesOthers(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{ServiceNets: []string{serviceIP}, NATS: "127.0.0.1:0"})
	operator.want(200, "PUT", "retention/wiki.%3E", "{}")
	n := operator.node
	all, before := probes(operator, plantCanary(operator)), n.store.Stats()
	registry := regexp.MustCompile(`^/-/api/v1/(identity|services|network/services)(\?|$)`)
	for _, from := range []string{outsideIP, serviceIP} {
		for _, p := range all {
			body := visit{from: from}.send(n, p.method, p.path, p.body).Body.String()
			isListedService := from == serviceIP && registry.MatchString(p.path) // the canary's page lists one
			if strings.Contains(body, canaryText) && !isListedService {
				t.Errorf("%s %s from %s: got %.300s, want nothing of a page", p.method, p.path, from, body)
			}
		}
	}
	if after := n.store.Stats(); after.Pages != before.Pages || after.Files != before.Files {
		t.Errorf("got %d pages and %d files, want %d and %d", after.Pages, after.Files, before.Pages, before.Files)
	}
	for _, row := range n.wiki.Routes() {
		path := pathVariable.ReplaceAllStringFunc(row.Path, sampleOf)
		status := visit{from: outsideIP}.send(n, row.Method, path, "").Code
		if isRefused := status == 401 || status == 403; !isRefused && row.Permission != authz.Public {
			t.Errorf("%s: got %d, want a refusal", row, status)
		}
	}
}

// sampleOf returns a value that matches a variable of a route, such as {page} or {what:a|b}.
func sampleOf(variable string) string {
	_, pattern, _ := strings.Cut(strings.Trim(variable, "{}"), ":")
	first, _, _ := strings.Cut(pattern, "|")
	switch {
	case strings.HasSuffix(pattern, "json"):
		return "open.json"
	case first == "" || strings.ContainsAny(first, ".[("):
		return "Open"
	}
	return first
}

func TestAgentIsAdmittedLikeItsMachine(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	operator.create("Notes", "the door code")
	const read = `{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "read", "arguments": {"path": "Notes"}}}`
	agent := visit{from: "127.0.0.1", header: http.Header{"Accept": {"application/json, text/event-stream"}}}
	agent.want(t, operator.node, 200, "POST", "/-/mcp", read, "the door code")
	agent.header.Set("X-Forwarded-For", outsideIP)
	agent.want(t, operator.node, 401, "POST", "/-/mcp", read)
}

func TestOthersLearnBothWaysIn(t *testing.T) {
	t.Parallel()
	n := startAsOperator(t, Config{}).node
	browser := visit{from: outsideIP, header: http.Header{"Accept": {"text/html"}}}
	for _, path := range []string{"/", "/Notes", "/-/login", "/-/admin", "/-/recent"} {
		browser.want(t, n, 401, "GET", path, "", "This wiki is not open yet", "prints a link", "erwik serve --open")
	}
	for _, path := range []string{"pages", "/Home.md", "/wiki.git/info/refs?service=git-upload-pack"} {
		visit{from: outsideIP}.want(t, n, 401, "GET", path, "", "the link that erwik serve has printed", "erwik serve --open")
	}
}

func TestEditTokenAdmitsItsHolders(t *testing.T) {
	t.Parallel()
	n := startAsOperator(t, Config{EditToken: "shared token"}).node
	browser := visit{from: outsideIP, header: http.Header{"Accept": {"text/html"}}}
	browser.want(t, n, 401, "GET", "/Home", "", `href="/-/login?next=%2fHome"`)
	browser.want(t, n, 200, "GET", "/-/login?next=%2fHome", "", `name="token"`)
	cookie, _, _ := strings.Cut(browser.send(n, "POST", "/-/login", "token=shared+token").Header().Get("Set-Cookie"), ";")
	browser.header.Set("Cookie", cookie)
	browser.want(t, n, 200, "GET", "/Home", "")
	program := visit{from: outsideIP, header: http.Header{"Authorization": {"Bearer shared token"}}}
	program.want(t, n, 201, "PUT", "pages/Notes", `{"text": "a"}`)
	visit{from: "127.0.0.1"}.want(t, n, 401, "PUT", "pages/Other", `{"text": "a"}`, "edit token")
}

func TestOpenNodeAdmitsEverybodyUntilTheFirstAccount(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{Open: true})
	n, other := operator.node, visit{from: outsideIP}
	other.want(t, n, 201, "PUT", "pages/Notes", `{"text": "a"}`)
	other.want(t, n, 200, "GET", "status", "", `"open":true`)
	if got := other.send(n, "GET", "/system/sitemap.json", "").Header().Get("Access-Control-Allow-Origin"); got != "" {
		t.Errorf("other sites may read: got %q, want no header", got)
	}
	ann := operator.addUser("ann", api.RoleEditor)
	other.want(t, n, 401, "GET", "pages/Notes", "")
	visit{from: "127.0.0.1"}.want(t, n, 401, "GET", "pages/Notes", "")
	ann.want(200, "GET", "pages/Notes", "")
	operator.wantWithout("status", `"open"`)
}

func TestNamedMachinesGetOnlyServices(t *testing.T) {
	t.Parallel()
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "pong") }))
	t.Cleanup(service.Close)
	operator := startAsOperator(t, Config{ServiceNets: []string{serviceIP}, NATS: "127.0.0.1:0"})
	operator.want(200, "PUT", "services/ping/one", fmt.Sprintf(`{"address": %q}`, service.Listener.Addr()))
	operator.await("/-/call/ping/", "pong")
	n, named, other := operator.node, visit{from: serviceIP}, visit{from: outsideIP}
	operator.send("PUT", "kv/settings/key", "4711")
	for path, text := range map[string]string{"/-/call/ping/": "pong", "round/ping": "instances", "/registry/list": "ping", "kv/settings/key": "4711"} {
		named.want(t, n, 200, "GET", path, "", text)
		if got := other.send(n, "GET", path, "").Code; got != 401 && got != 403 {
			t.Errorf("%s from another machine: got %d, want a refusal", path, got)
		}
	}
	for _, path := range []string{"/Home", "pages", "events", "/-/nodes", "topics/wiki.changed"} {
		named.want(t, n, 401, "GET", path, "")
	}
	for from, want := range map[string][2]bool{"127.0.0.1": {true, true}, serviceIP: {true, false}, outsideIP: {false, false}} {
		p := n.identify("", netip.MustParseAddr(from))
		if got := [2]bool{p.Can(authz.Edit), p.Can(authz.ReadAll)}; got != want {
			t.Errorf("a NATS client at %s may connect, and hear of pages: got %v, want %v", from, got, want)
		}
	}
	operator.addUser("ann", api.RoleEditor)
	named.want(t, n, 401, "GET", "round/ping", "")
}

// TestAccountsWithoutARule: such a wiki comes from an earlier release.
func TestAccountsWithoutARule(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	root, ann := operator.addUser("root", api.RoleAdmin), operator.addUser("ann", api.RoleEditor)
	eve := operator.addExternal("eve", api.RoleEditor)
	operator.want(204, "DELETE", "access/rules?folder=/", "")
	n, other := operator.node, visit{from: outsideIP}
	ann.create("Notes", "a")
	other.want(t, n, 401, "GET", "pages/Notes", "", "you need an account")
	eve.want(403, "GET", "pages/Notes", "")

	// A rule for a folder opens only that, and a move into it is asked about.
	operator.restrict("Site", "everyone", "users")
	ann.create("Site/Welcome", "b")
	other.want(t, n, 200, "GET", "pages", "", "Site/Welcome")
	other.want(t, n, 404, "GET", "pages/Notes", "")
	ann.want(409, "POST", "move", `{"from": "Notes", "to": "Site/Notes"}`, "readers_change", "visitors")

	// Sharing starts from the users, and not from everybody.
	root.want(200, "GET", "access/check?page=Notes", "", `"readers":["ann","root"]`, `"is_default":true`)
	sharing, err := n.access.Rules.SharingOf("Notes")
	if err != nil || sharing.Visitors != "none" || sharing.Users != "write" {
		t.Errorf("got the levels %q of visitors and %q of users, and %v; want none and write", sharing.Visitors, sharing.Users, err)
	}
}

func TestRefusedRenewalIsTheReason(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	const body = `{"address": ":9", "check": {"ttl": "1s", "interval": "1s"}}`
	program := visit{from: "127.0.0.1"}
	program.want(t, operator.node, 200, "PUT", "services/files/one", body)
	operator.addUser("ann", api.RoleEditor)
	program.want(t, operator.node, 401, "PUT", "services/files/one", body)
	operator.await("services/files", "the node refuses its renewals: you need an account")
}

func TestFirstAdminChoosesWhetherToClose(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]int{"&close=on&close=false": 401, "": 401, "&close=false": 200} {
		operator := startAsOperator(t, Config{})
		operator.want(200, "PUT", "services/files/one", `{"address": ":9", "check": {"ttl": "1h"}}`)
		n, other := operator.node, visit{from: outsideIP}
		link, err := n.SetupLink("", false)
		if err != nil {
			t.Fatal(err)
		}
		other.want(t, n, 200, "GET", link, "", `name="close" checked`, "files (127.0.0.1:9)")
		other.want(t, n, 303, "POST", link, "name=ann&password=gull+tar+rope+oar&again=gull+tar+rope+oar"+fields)
		other.want(t, n, want, "GET", "pages", "")
		if again, err := n.SetupLink("", false); again != "" || err != nil {
			t.Errorf("a second link: got %q, %v, want none", again, err)
		}
	}
}
