package agent

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
)

// fakeWiki remembers the last request to the API.
type fakeWiki struct {
	refusal error
	respond http.HandlerFunc // instead of apiResponse
	last    *http.Request
	body    string
}

const apiResponse = `{"path":"A"}`

func (f *fakeWiki) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.last = r
	if r.Body != nil {
		body, _ := io.ReadAll(r.Body)
		f.body = string(body)
	}
	if f.refusal != nil {
		route.WriteProblem(w, f.refusal)
		return
	}
	if f.respond != nil {
		f.respond(w, r)
		return
	}
	io.WriteString(w, apiResponse)
}

func (f *fakeWiki) endpoint(t *testing.T) *routetest.Server {
	return routetest.New(t, Routes(f, handbookBlocks, "1"), routetest.Editor("ann"))
}

func toolCall(tool, arguments string) *http.Request {
	const frame = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":%q,"arguments":%s}}`
	r := httptest.NewRequest("POST", "/-/mcp", strings.NewReader(fmt.Sprintf(frame, tool, arguments)))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json, text/event-stream")
	return r
}

func (f *fakeWiki) call(t *testing.T, r *http.Request) (text string, failed bool) {
	t.Helper()
	type result struct {
		Content []struct{ Text string }
		IsError bool
	}
	response := f.endpoint(t).Send(r)
	got := routetest.Decode[struct{ Result result }](t, response).Result
	if len(got.Content) != 1 {
		t.Fatal(response.Body)
	}
	return got.Content[0].Text, got.IsError
}

func TestEachToolIsOneRequest(t *testing.T) {
	for _, c := range []struct{ tool, arguments, want string }{
		{"search", `{"query":"a&b"}`, "GET search?limit=20&q=a%26b"},
		{"list", `{"prefix":"G/","cursor":"c"}`, "GET pages?cursor=c&limit=50&order=name&prefix=G%2F"},
		{"read", `{"path":"A b?#","rev":"12"}`, "GET pages/A%20b%3F%23?rev=12"},
		{"history", `{"path":"A/B"}`, "GET history/A/B?limit=50"},
		{"backlinks", `{"path":"A"}`, "GET backlinks/A?limit=50"},
		{"comments", `{"path":"A"}`, "GET comments/A?limit=50"},
		{"edit", `{"path":"A","text":"t","base":[]}`, "PUT pages/A"},
		{"comment", `{"path":"A","text":"t"}`, "POST comments/A"},
	} {
		var wiki fakeWiki
		text, failed := wiki.call(t, toolCall(c.tool, c.arguments))
		if failed || text != apiResponse {
			t.Fatalf("%s: %s", c.tool, text)
		}
		target, query := *wiki.last.URL, wiki.last.URL.Query()
		maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })
		target.RawQuery = query.Encode()
		if got := wiki.last.Method + " " + strings.TrimPrefix(target.RequestURI(), route.V1); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestEditNamesItsBase(t *testing.T) {
	var wiki fakeWiki
	wiki.call(t, toolCall("edit", `{"path":"A","text":"new","base":["h1"],"summary":"why"}`))
	var saved struct {
		Text, Summary, Author string
		Base                  []string
	}
	err := json.Unmarshal([]byte(wiki.body), &saved)
	if err != nil || fmt.Sprint(saved) != "{new why agent [h1]}" {
		t.Errorf("%s: %v", wiki.body, err)
	}
}

func TestEditCannotOverwriteBlindly(t *testing.T) {
	for _, arguments := range []string{`{"path":"A","text":"t","base":["current"]}`, `{"path":"A","text":"t"}`} {
		var wiki fakeWiki
		text, failed := wiki.call(t, toolCall("edit", arguments))
		if !failed || !strings.Contains(text, "base") || wiki.last != nil && wiki.last.Method != http.MethodGet {
			t.Errorf("%s: %s", arguments, text)
		}
	}
}

func TestNewPageNeedsNoBase(t *testing.T) {
	wiki := fakeWiki{respond: func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			route.WriteProblem(w, api.Refuse(http.StatusNotFound, "no_page", "create it", "no such page"))
			return
		}
		io.WriteString(w, apiResponse)
	}}
	text, failed := wiki.call(t, toolCall("edit", `{"path":"A","text":"t"}`))
	if failed || wiki.last.Method != http.MethodPut || strings.Contains(wiki.body, "current") {
		t.Errorf("%s, after the request %s", text, wiki.body)
	}
}

func TestRefusalTellsTheAgentWhatToDo(t *testing.T) {
	for code, want := range map[string]string{"conflict": "read the page again", "forbidden": "ask an admin"} {
		wiki := fakeWiki{refusal: api.Refuse(409, code, "ask an admin", "not saved")}
		text, failed := wiki.call(t, toolCall("edit", `{"path":"A","text":"t","base":["h1"]}`))
		if !failed || !strings.Contains(text, "not saved") || !strings.Contains(text, want) {
			t.Errorf("%s: %s", code, text)
		}
	}
}

func TestOnlyTheTokenIdentifiesTheCaller(t *testing.T) {
	r := toolCall("read", `{"path":"A"}`)
	r.Header.Set("Authorization", "Bearer erwu_1")
	r.Header.Set("Cookie", "login=1")
	r.Header.Set("X-Forwarded-User", "admin")
	var wiki fakeWiki
	wiki.call(t, r)
	got := wiki.last.Header
	if got.Get("Authorization") != "Bearer erwu_1" || got.Get("Cookie")+got.Get("X-Forwarded-User") != "" {
		t.Error(got)
	}
	if wiki.last.RemoteAddr != r.RemoteAddr || got.Get("Via") == "" {
		t.Errorf("the call could pass for a local one: %s, %v", wiki.last.RemoteAddr, got)
	}
}

func TestEndpointRefuses(t *testing.T) {
	var wiki fakeWiki
	s := wiki.endpoint(t)
	foreign := toolCall("list", "{}")
	foreign.Header.Set("Origin", "https://other.example")
	s.Send(foreign).Want(t, 403, "cross_origin")
	s.Do("POST", "/-/mcp", strings.Repeat(" ", maxMessage+1)).Want(t, 413, "too_large")
	s.SetCaller(authz.Principal{})
	s.Send(toolCall("list", "{}")).Want(t, 401, authz.CodeLogin)
	if wiki.last != nil {
		t.Errorf("%s was called", wiki.last.URL)
	}
}

func TestStreamServesUntilItsInputEnds(t *testing.T) {
	serverIn, clientOut := io.Pipe()
	clientIn, serverOut := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		ended <- ServeStream(t.Context(), &apiclient.Client{}, handbookBlocks, "1", serverIn, serverOut)
	}()
	client := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil)
	session, err := client.Connect(t.Context(), &mcp.IOTransport{Reader: clientIn, Writer: clientOut}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	list, err := session.ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	var writing []string
	for _, tool := range list.Tools {
		if !tool.Annotations.ReadOnlyHint {
			writing = append(writing, tool.Name)
		}
	}
	if len(list.Tools) != 8 || fmt.Sprint(writing) != "[comment edit]" {
		t.Errorf("of %d tools, these write: %v", len(list.Tools), writing)
	}
	clientOut.Close()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestListsSayThatTheNodeIsBehind(t *testing.T) {
	wiki := fakeWiki{respond: func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Erwik-Outdated", "1")
		io.WriteString(w, `{"total":0}`)
	}}
	for tool, arguments := range map[string]string{"search": `{"query":"a"}`, "list": `{}`, "backlinks": `{"path":"A"}`} {
		text, failed := wiki.call(t, toolCall(tool, arguments))
		if failed || !strings.Contains(text, `"total":0`) || !strings.Contains(text, `"warning":"the node is catching up`) {
			t.Errorf("%s: %s", tool, text)
		}
	}
}

func TestListFiltersByProperties(t *testing.T) {
	wiki := fakeWiki{respond: func(w http.ResponseWriter, _ *http.Request) {
		api.AddWarning(w.Header(), "one is unclear")
		io.WriteString(w, `{"items":[{"path":"A","properties":{}}]}`)
	}}
	const arguments = `{"in":"G","where":["a = 1","b < 2"],"sort":"a"}`
	text, failed := wiki.call(t, toolCall("list", arguments))
	query := wiki.last.URL.Query()
	if failed || !strings.Contains(text, `"warning":"one is unclear"`) || len(query["where"]) != 2 || query.Get("in")+query.Get("sort") != "Ga" {
		t.Errorf("%s gives %s", wiki.last.URL, text)
	}
}
