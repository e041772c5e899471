package node

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

// contract sends requests to a node, and validates them and their responses against its OpenAPI document.
type contract struct {
	*testing.T
	node     *Node
	token    string // of a user; empty: the operator key
	router   routers.Router
	untested map[*openapi3.Operation]string // with a response schema, but no successful request yet
}

func newContract(t *testing.T, n *Node) *contract {
	w := httptest.NewRecorder()
	n.wiki.ServeHTTP(w, httptest.NewRequest("GET", "http://localhost/-/openapi.json", nil))
	doc, err := openapi3.NewLoader().LoadFromData(w.Body.Bytes())
	if err == nil {
		err = doc.Validate(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	c := &contract{T: t, node: n, untested: make(map[*openapi3.Operation]string)}
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			if body := op.Responses.Value("2XX").Value.Content["application/json"]; body != nil && body.Schema != nil {
				forbidUnknownFields(body.Schema)
				c.untested[op] = method + " " + path
			} else if body != nil && strings.HasPrefix(path, route.V1) {
				t.Errorf("%s %s has no response schema", method, path)
			}
		}
	}
	forbidUnknownFields(doc.Components.Responses["Problem"].Value.Content["application/problem+json"].Schema)
	if c.router, err = gorillamux.NewRouter(doc); err != nil {
		t.Fatal(err)
	}
	return c
}

func forbidUnknownFields(ref *openapi3.SchemaRef) {
	if ref == nil {
		return
	}
	s := ref.Value
	for _, field := range s.Properties {
		s.AdditionalProperties.Has = new(false)
		forbidUnknownFields(field)
	}
	for _, part := range slices.Concat(s.AnyOf, s.OneOf, openapi3.SchemaRefs{s.Items, s.AdditionalProperties.Schema}) {
		forbidUnknownFields(part)
	}
}

// do returns the response body. A relative path is below the API's prefix.
func (c *contract) do(status int, method, path, body string) []byte {
	c.Helper()
	if !strings.HasPrefix(path, "/") {
		path = route.V1 + path
	}
	r := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Authorization", "Bearer "+cmp.Or(c.token, c.node.operatorKey))
	if path == route.V1+"repair" {
		r.Header.Set("Content-Type", "application/octet-stream")
	} else if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	found, vars, err := c.router.FindRoute(r)
	if err != nil {
		c.Fatalf("%s %s: %v", method, path, err)
	}
	for name := range r.URL.Query() {
		if found.Operation.Parameters.GetByInAndName("query", name) == nil {
			c.Errorf("%s %s: the parameter %s is not declared", method, path, name)
		}
	}
	options := &openapi3filter.Options{AuthenticationFunc: openapi3filter.NoopAuthenticationFunc, IncludeResponseStatus: true}
	request := &openapi3filter.RequestValidationInput{Request: r, PathParams: vars, Route: found, Options: options}
	if err := openapi3filter.ValidateRequest(c.Context(), request); (err != nil) != (status == invalid) {
		c.Errorf("%s %s: validation of the request: %.600v", method, path, err)
	}
	w := httptest.NewRecorder()
	c.node.wiki.ServeHTTP(w, r)
	response := w.Body.Bytes()
	if w.Code != status && (status != invalid || w.Code != http.StatusBadRequest) {
		c.Errorf("%s %s: status %d, want %d: %.300s", method, path, w.Code, status, response)
	}
	if err := openapi3filter.ValidateResponse(c.Context(), &openapi3filter.ResponseValidationInput{
		RequestValidationInput: request, Status: w.Code, Header: w.Header(), Body: io.NopCloser(w.Body), Options: options,
	}); err != nil {
		c.Errorf("%s %s: %.600v", method, path, err)
	}
	if w.Code/100 == 2 {
		delete(c.untested, found.Operation)
	}
	return response
}

// invalid is the status of a request that both the document and the node refuse.
const invalid = -1

// startWithNeighbor returns the node e1, which syncs a folder, once it knows its neighbor e2.
func startWithNeighbor(t *testing.T) *Node {
	secret := cluster.NewSecret()
	n := start(t, Config{Name: "e1", NATS: "127.0.0.1:0", Secret: secret, Folders: []string{t.TempDir() + "=Synced"}})
	start(t, Config{Name: "e2", Secret: secret, Join: []string{n.Addr().String()}})
	timing.Until(t, "e2 joins", func() bool {
		return slices.ContainsFunc(n.member.Topology().Neighbors(), func(n api.Neighbor) bool { return n.Name == "e2" })
	})
	return n
}

// TestOpenAPI fails for a route with a response schema that it does not call.
func TestOpenAPI(t *testing.T) {
	t.Parallel()
	service := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(service.Close)
	address := service.Listener.Addr().String()
	c := newContract(t, startWithNeighbor(t))

	var first api.Saved
	if err := json.Unmarshal(c.do(201, "PUT", "pages/A", `{"text": "one #tag [[B]] [[Missing]]", "author": "ann"}`), &first); err != nil {
		t.Fatal(err)
	}
	rev := first.Commit.String()
	c.do(200, "PUT", "pages/A", `{"text": "two", "base": ["current"]}`)
	c.do(409, "PUT", "pages/A", `{"text": "three", "base": ["`+rev+`"]}`)
	c.do(409, "DELETE", "pages/A?base="+rev, "")
	c.do(200, "POST", "revert", `{"path": "A", "rev": "`+rev+`"}`)
	c.do(201, "PUT", "pages/C", `{"text": "c"}`)
	c.do(200, "DELETE", "pages/C?base=current&author=ann&summary=gone", "")
	c.do(200, "POST", "restore", `{"path": "C"}`)
	c.do(200, "POST", "move", `{"from": "C", "to": "B", "dry_run": true}`)
	c.do(201, "POST", "move", `{"from": "C", "to": "B"}`)
	c.do(200, "POST", "properties", `{"text": "a", "changes": [{"name": "owner", "values": ["ann"]}]}`)
	c.do(200, "GET", "properties", "")
	c.do(200, "GET", "pages?in=&show=owner", "")
	c.do(200, "POST", "preview", `{"path": "A", "text": "*a*"}`)
	c.do(200, "POST", "merge", `{"path": "Unwritten", "text": "a"}`)
	c.do(200, "POST", "proposals/accept", `{"pages": [{"path": "A", "heads": ["`+rev+`"]}]}`)
	c.do(200, "POST", "convert", `{"html": "<b>a</b>"}`)
	c.do(201, "PUT", "/-/files/a.txt?author=ann", "a")
	c.do(200, "DELETE", "/-/files/a.txt?base=current", "")
	c.do(200, "GET", "files/deleted", "")
	c.do(200, "POST", "restore", `{"path": "-/files/a.txt"}`)
	c.do(200, "POST", "import/readers", `{"pairs": [{"from": "A", "to": "B"}]}`)
	c.do(200, "POST", "import/items", `{"source": "s", "items": [{"path": "D", "text": "d"}]}`)
	c.do(200, "PUT", fmt.Sprintf("import/files/b.txt?source=s&sha256=%x", sha256.Sum256([]byte("b"))), "b")
	c.do(200, "PUT", "services/echo/one", `{"address": "`+address+`", "check": {"interval": "2s"}, "endpoints": [{"method": "GET", "path": "/", "example": [1]}]}`)
	c.do(201, "POST", "round/listed", `{"address": "`+address+`"}`)
	c.do(200, "POST", "/register/register_instance", `{"address": "`+address+`", "app_name": "old"}`)
	c.do(200, "POST", "/registry/register_all", `{"`+address+`": {"app_name": "old", "last_update": 1.5}}`)
	for path := range strings.FieldsSeq(`pages?limit=1 pages?order=name&prefix=A pages?tag=tag pages/A pages/Home pages/A?rev=` + rev + `
		tree backlinks/B search?q=one suggest?q=a tags wanted orphans history/B diff/A blame/A blame/Home conflicts proposals merges recent files history/-%2Ffiles%2Fa.txt?follow=1
		status doctor commits/` + rev + `?nodes=all network/nodes network/links network/routes network/graph network/pending
		network/sites network/safe-to-remove network/services services services/echo?index=0&wait=0s round/echo?all=1 /registry/list /registry/get_ip /registry/perform_update
		backup backup?messages=true import/rules import/secrets /system/sitemap.json /welcome-visitors.json /A /A.md /-/files/a.txt /-/nodes /-/services/echo /-/recent.atom /-/metrics /-/healthz`) {
		c.do(200, "GET", path, "")
	}
	c.do(200, "POST", "blobs", `"content"`)
	c.do(200, "POST", "blobs/gather", "")
	c.do(400, "POST", "deployments", `{"name": "Not a name"}`)
	recordDeployment(t, c.node, "deployed")
	c.do(200, "GET", "deployments", "")
	c.do(200, "GET", "deployments/deployed/logs?cursor=", "")
	c.do(400, "POST", "deployments/deployed/exec", `{"command": []}`)
	c.sharing()
	c.do(204, "DELETE", "deployments/deployed", "")
	c.volumes()
	c.do(200, "PUT", "quotas/large", `{"bytes": 33554432}`)
	c.do(200, "PUT", "retention/orders.%3E", `{"for": "1h"}`)
	c.do(200, "POST", "topics/orders.new", `"one"`)
	c.do(404, "POST", "requests/nobody?timeout=1m", "")
	c.do(200, "PUT", "kv/shop/a", `"durable"`)
	c.do(200, "PUT", "kv/shop/b?ttl=1h", `"cached"`)
	for path := range strings.FieldsSeq("topics kv kv/shop?limit=1&cursor=a kv/shop/a objects?uri=erwik://shop/a") {
		c.do(200, "GET", path, "")
	}
	c.do(204, "DELETE", "kv/shop/a", "")
	c.do(204, "DELETE", "retention/orders.%3E", "")
	c.do(200, "PUT", "retention/dead.%3E", `{}`)
	guestMessaging{c.node}.SetFlows([]api.Flow{{Service: "work", On: "jobs"}})
	c.do(200, "POST", "dead-letters/work/resend", "")
	c.accounts()
	c.guests()
	c.team()
	c.do(201, "PUT", "pages/Leak", `{"text": "hunter2"}`)
	c.do(200, "POST", "erasures", `{"kind": "text", "text": "hunter2", "yes": true}`)
	c.do(200, "GET", "erasures", "")
	c.do(200, "POST", "erasures/confirm", "{}")
	c.cancelErasure()
	c.do(200, "POST", "network/ban", `{"node": "e2"}`)
	c.do(200, "GET", "network/bans", "")
	c.do(200, "POST", "network/unban", `{"node": "e2"}`)
	c.do(200, "DELETE", "round/listed?address="+address, "")
	c.do(204, "DELETE", "services/echo/one", "")
	c.do(200, "PUT", "large-files", "")
	c.do(200, "DELETE", "/-/files/a.txt?base=current", "")
	c.do(404, "GET", "pages/C", "")
	c.do(invalid, "PUT", "pages/A", `{"summary": "no text"}`)
	c.do(invalid, "POST", "network/ban", `{"node": 1}`)
	c.do(invalid, "GET", "recent?limit=many", "")
	c.do(400, "POST", "network/forget", `{"node": "e1"}`)
	c.do(400, "POST", "folder/confirm", "")
	c.do(400, "POST", "folder/adopt", `{"dir": "/notes"}`)

	c.do(200, "POST", "repair", string(c.do(200, "GET", "backup", "")))
	c.do(200, "POST", "repair/accept-loss", "")
	afterLoss := []string{"network/forget", "network/recover", "folder/confirm", "folder/restore", "folder/adopt"} // these need a lost node or file
	for _, name := range c.untested {
		if !slices.Contains(afterLoss, strings.TrimPrefix(name, "POST "+route.V1)) {
			t.Errorf("%s: add a successful request to this test", name)
		}
	}
}
