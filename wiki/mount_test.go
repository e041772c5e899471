package wiki_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
)

func TestBadRouteFailsAtStart(t *testing.T) {
	store, serve := newWorld(t, nil).store, route.NoContent(func(route.Call) error { return nil })
	for want, row := range map[string]route.Route{
		"permission": {Method: "GET", Path: "/-/a", Handler: serve},
		"no handler": {Method: "GET", Path: "/-/a", Permission: authz.Read},
		"one of":     {Method: "get", Path: "/-/a", Permission: authz.Read, Handler: serve},
		"twice":      {Method: "GET", Path: "/-/recent", Permission: authz.Read, Handler: serve},
		"braces":     {Method: "GET", Path: "/-/{a", Permission: authz.Read, Handler: serve},
	} {
		if _, err := openWiki(settings{server.Config{Store: store}, server.Features{Routes: []route.Route{row}}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", row, err, want)
		}
	}
}

func TestPermissionComesFromTheRow(t *testing.T) {
	tokens := []string{"", "wrong", "edit token", operatorKey}
	weakest := map[authz.Permission]int{authz.Public: 0, authz.Read: 0, authz.Edit: 2, authz.Monitor: 2, authz.Operate: 3}
	w := newWorld(t, func(c *settings) {
		c.EditToken, c.OperatorKey = tokens[2], tokens[3]
		for p := range weakest {
			c.Routes = append(c.Routes, route.Route{Method: "GET", Path: route.V1 + string(p), Permission: p, Handler: route.NoContent(func(call route.Call) error {
				if !call.Principal().Can(p) {
					t.Errorf("the handler ran without %s", p)
				}
				return nil
			})})
		}
	})
	for p, first := range weakest {
		for i, token := range tokens {
			want := 204
			if i < first {
				want = 401
			}
			if got := w.do("GET", route.V1+string(p), "", "Authorization", "Bearer "+token).Code; got != want {
				t.Errorf("%s with %q: status %d, want %d", p, token, got, want)
			}
		}
	}
}

func TestMountedFeature(t *testing.T) {
	type note struct {
		Text string `json:"text"`
	}
	put := func(c route.Call, n note) (note, error) {
		if n.Text == "" {
			return n, api.BadRequest("text", "it is empty")
		}
		return note{c.Var("id") + n.Text}, nil
	}
	show := func(route.Call) (route.Page, error) { return route.Page{Title: "A & B", Body: "<p>notes</p>"}, nil }
	w := newWorld(t, func(c *settings) {
		c.Routes = []route.Route{
			{Method: "PUT", Path: route.V1 + "notes/{id}", Permission: authz.Edit, Handler: route.JSON(put)},
			{Method: "GET", Path: "/-/notes", Permission: authz.Read, Handler: route.HTML(show)},
		}
	})
	for body, want := range map[string]string{`{"text": "b"}`: `{"text":"ab"}`, `{}`: "text: it is empty", `{"other": 1}`: "unknown field"} {
		if got := w.do("PUT", route.V1+"notes/a", body, "Content-Type", "application/json").Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", body, got, want)
		}
	}
	for _, want := range []string{"<h1>A &amp; B</h1>", "<p>notes</p>", `href="/-/recent"`} {
		if got := w.get("/-/notes").Body.String(); !strings.Contains(got, want) {
			t.Errorf("no %s in %s", want, got)
		}
	}
}
