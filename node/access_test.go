package node

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

func (c *contract) accounts() {
	c.do(200, "POST", "users", `{"name": "ann", "role": "editor"}`)
	c.do(200, "PATCH", "users/ann", `{"email": "ann@example.org"}`)
	c.do(200, "POST", "users/ann/tokens", `{"scope": "read", "ttl": "1h"}`)
	c.do(200, "POST", "invitations", `{"name": "bob", "role": "reader"}`)
	c.do(204, "PATCH", "groups/crew", `{"add": ["ann"]}`)
	c.do(200, "PUT", "access/rules", `{"folder": "Synced", "read": ["@crew"], "write": ["ann"], "confirm": true}`)
	for path := range strings.FieldsSeq("users users/ann users/ann/tokens groups access/rules access/check?page=Synced access/audit") {
		c.do(200, "GET", path, "")
	}
	c.logins()
	c.do(204, "DELETE", "access/rules?folder=Synced", "")
	c.do(204, "DELETE", "groups/crew", "")
	c.do(204, "DELETE", "users/ann", "")
}

// caller sends requests to a node from its own machine, with some headers.
type caller struct {
	t      *testing.T
	node   *Node
	header http.Header
}

func (n *Node) bearer(t *testing.T, token string) caller {
	return caller{t, n, http.Header{"Authorization": {"Bearer " + token}}}
}

// send takes JSON or a form as the body. A relative path is below the API's prefix. Streams end when they flush.
func (c caller) send(method, path, body string) *httptest.ResponseRecorder {
	if !strings.HasPrefix(path, "/") {
		path = route.V1 + path
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	defer cancel()
	r := httptest.NewRequestWithContext(ctx, method, "http://localhost"+path, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:1"
	maps.Copy(r.Header, c.header)
	if r.Header.Set("Content-Type", "application/x-www-form-urlencoded"); strings.HasPrefix(body, "{") {
		r.Header.Set("Content-Type", "application/json")
	}
	w := endOnFlush{httptest.NewRecorder(), cancel}
	c.node.wiki.ServeHTTP(w, r)
	return w.ResponseRecorder
}

type endOnFlush struct {
	*httptest.ResponseRecorder
	end func()
}

func (w endOnFlush) Flush() { w.end() }

// want returns the body of a response, which must have a status and all texts.
func (c caller) want(status int, method, path, body string, texts ...string) string {
	c.t.Helper()
	w := c.send(method, path, body)
	if w.Code != status || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(w.Body.String(), text) }) {
		c.t.Fatalf("%s %s: want %d and %q, got %d: %s", method, path, status, texts, w.Code, w.Body)
	}
	return w.Body.String()
}

// await waits until a response has a text.
func (c caller) await(path, text string) {
	c.t.Helper()
	timing.Eventually(c.t, path, func() error {
		if body := c.send("GET", path, "").Body.String(); !strings.Contains(body, text) {
			return fmt.Errorf("no %q in %s", text, body)
		}
		return nil
	})
}

func decoded[T any](t *testing.T, body string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(body), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// create saves a new page, and returns its commit.
func (c caller) create(name, text string) string {
	c.t.Helper()
	return decoded[api.Saved](c.t, c.want(201, "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q, "author": "typed"}`, text))).Commit.String()
}

func (c caller) addUser(name string, role api.Role) caller {
	c.t.Helper()
	c.want(200, "POST", "users", fmt.Sprintf(`{"name": %q, "role": %q}`, name, role))
	return c.node.bearer(c.t, decoded[api.Token](c.t, c.want(200, "POST", "users/"+name+"/tokens", "{}")).Secret)
}

func (c caller) restrict(folder, read, write string, warnings ...string) {
	c.t.Helper()
	c.want(200, "PUT", "access/rules", fmt.Sprintf(`{"folder": %q, "read": [%q], "write": [%q], "confirm": true}`, folder, read, write), warnings...)
}

func startAsOperator(t *testing.T, cfg Config) caller {
	cfg.Name = cmp.Or(cfg.Name, "e1")
	n := start(t, cfg)
	return n.bearer(t, n.operatorKey)
}

// startPublic is startAsOperator for a wiki in which visitors may read and edit, also once it has accounts.
func startPublic(t *testing.T, cfg Config) caller {
	operator := startAsOperator(t, cfg)
	operator.restrict("/", "everyone", "everyone")
	return operator
}

func TestMoveObeysRules(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann := operator.addUser("ann", api.RoleEditor)
	for _, name := range []string{"Open", "Fixed/Page", "Hidden/Page", "Team/Plan", "Team/Locked"} {
		operator.create(name, "[[Old]]")
	}
	operator.create("Old", "text")
	operator.restrict("Fixed", "everyone", "admins")
	operator.restrict("Hidden", "admins", "admins")
	operator.restrict("Team", "ann", "ann")
	operator.restrict("Team/Locked", "ann", "admins")
	ann.want(201, "POST", "move", `{"from": "Old", "to": "New"}`, `"updated":["Open","Team/Plan"]`)
	operator.want(200, "GET", "/Hidden/Page.md", "", "[[Old]]")
	ann.want(403, "POST", "move", `{"from": "New", "to": "Hidden/Page", "confirm": true}`)
	ann.want(403, "POST", "move", `{"from": "Team/", "to": "All", "confirm": true}`)
	ann.want(409, "POST", "move", `{"from": "Team/Plan", "to": "Plan"}`, "readers_change")
	ann.want(409, "POST", "/Team/Plan", "action=move&to=Plan&confirm=Other", "changes who can read")
	ann.want(303, "POST", "/Team/Plan", "action=move&to=Plan&confirm=Plan")
}

func TestAuthors(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{EditToken: "shared token"})
	ann, shared, visitor := operator.addUser("ann", api.RoleEditor), operator.node.bearer(t, "shared token"), caller{t, operator.node, nil}
	operator.restrict("/", "everyone", "users")
	ann.create("Signed", "a")
	shared.create("Typed", "a")
	visitor.want(200, "GET", "history/Signed", "", `"author":"ann","user":"`)
	visitor.want(200, "GET", "history/Typed", "", `"author":"typed","time"`)
	visitor.want(200, "GET", "/Typed?history", "", "unverified")
	visitor.want(403, "POST", "/Form", "text=my+draft", "my draft", "Log in")
	visitor.want(303, "POST", "/Form", "text=my+draft&token=shared+token")
	ann.want(403, "POST", "/-/profile", "action=token")
}

func TestProxyHeader(t *testing.T) {
	t.Parallel()
	header := http.Header{"Remote-User": {"Kim Lee"}, "Remote-Groups": {"other, crew"}, "X-Forwarded-For": {"192.0.2.1"}}
	for proxy, status := range map[string]int{"127.0.0.1": 200, "127.0.0.2": 401} {
		operator := startAsOperator(t, Config{Proxies: []string{proxy}, Accounts: Accounts{AuthHeader: "Remote-User", GroupsHeader: "Remote-Groups"}})
		operator.want(204, "PATCH", "groups/crew", "{}")
		operator.restrict("/", "@crew", "@crew")
		kim := caller{t, operator.node, header}
		if kim.want(status, "GET", "pages/Home", ""); status == 200 {
			kim.want(403, "PUT", "pages/A", `{"text": "a"}`, "Kim.Lee")
			operator.want(204, "DELETE", "users/Kim.Lee", "")
			kim.want(403, "GET", "pages/Home", "", "was removed")
			operator.want(200, "POST", "users", `{"name": "kim", "role": "editor", "proxy_name": "Kim Lee"}`)
			kim.create("A", "a")
		}
	}
}

// open sends a GET request over TCP.
func (c caller) open(host, path string) *http.Response {
	c.t.Helper()
	r := httptest.NewRequestWithContext(c.t.Context(), "GET", "http://"+c.node.Addr().String()+path, nil)
	r.RequestURI, r.Host, r.Header = "", host, c.header
	response, err := (&http.Client{Timeout: time.Minute}).Do(r)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { response.Body.Close() })
	return response
}

func TestStreamsFollowRights(t *testing.T) {
	t.Parallel()
	secret := cluster.NewSecret()
	operator := startAsOperator(t, Config{Secret: secret})
	ann := operator.addUser("ann", api.RoleEditor)
	ann.node = start(t, Config{Name: "e2", Secret: secret, Join: []string{operator.node.Addr().String()}, Folders: []string{t.TempDir() + "=Vault/Synced"}})
	ann.await("/-/profile", "ann, editor")
	awaitAnnouncements(t, operator.node)
	streams := []*bufio.Scanner{bufio.NewScanner(ann.open("", route.V1+"events").Body), bufio.NewScanner(ann.open("", route.V1+"changes").Body)}
	operator.restrict("Vault", "admins", "admins", "of e2 holds these pages", "no page in Vault")
	operator.create("Vault/Plan", "a")
	operator.create("Open", "a")
	for _, lines := range streams {
		for !strings.Contains(lines.Text(), "Open") {
			if !lines.Scan() || strings.Contains(lines.Text(), "Vault") {
				t.Fatalf("%q, %v", lines.Text(), lines.Err())
			}
		}
	}
	operator.want(204, "DELETE", "users/ann", "")
	for _, lines := range streams {
		for lines.Scan() {
		}
		if err := lines.Err(); err != nil {
			t.Errorf("the stream of a removed user has not ended: %v", err)
		}
	}
}

func TestGatewayKeepsCredentials(t *testing.T) {
	t.Parallel()
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, "got ", r.Header["Authorization"], r.Header["Cookie"])
	}))
	t.Cleanup(service.Close)
	operator := startPublic(t, Config{})
	operator.want(200, "PUT", "services/echo/one", fmt.Sprintf(`{"address": %q}`, service.Listener.Addr()))
	operator.await("/-/call/echo/", "got [] []")
	ann := operator.addUser("ann", api.RoleReader)
	ann.header.Set("Cookie", "erwik_session=a; own=b; erwik_edit=c")
	for want, c := range map[string]caller{"got [] [own=b]": ann, "got [] []": operator, "got [Bearer own] []": ann.node.bearer(t, "own")} {
		if body, err := io.ReadAll(c.open("echo.service.erwik", "/").Body); string(body) != want {
			t.Errorf("the service %s, want %s: %v", body, want, err)
		}
	}
	operator.restrict("/", "users", "users")
	ann.want(200, "GET", "/-/call/echo/", "")
	caller{t, ann.node, nil}.want(403, "GET", "/-/call/echo/", "")
}
