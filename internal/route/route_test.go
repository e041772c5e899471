package route_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
)

type greeting struct {
	Name string `json:"name" jsonschema:"required"`
	Note string `json:"note,omitempty"`
}

func row(method, path string, handler route.Handler) route.Route {
	return route.Route{Method: method, Path: path, Permission: authz.Public, Handler: handler}
}

func serve(t *testing.T, handler route.Handler) *routetest.Server {
	return routetest.New(t, []route.Route{row("POST", "/x", handler)}, routetest.Visitor())
}

func TestCheck(t *testing.T) {
	nothing := route.NoContent(func(route.Call) error { return nil })
	good := row("GET", "/a", nothing)
	if err := route.Check([]route.Route{good, row("PUT", "/a", nothing)}); err != nil {
		t.Error(err)
	}
	for want, bad := range map[string]route.Route{
		"route GET /b: no valid permission": {Method: "GET", Path: "/b", Handler: nothing},
		"route TRACE /b: want one of":       row("TRACE", "/b", nothing),
		"route GET b: want one of":          row("GET", "b", nothing),
		"route GET /b: no handler":          row("GET", "/b", route.Handler{}),
		"route GET /a: declared twice":      good,
	} {
		err := route.Check([]route.Route{good, bad})
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestJSONHandler(t *testing.T) {
	s := serve(t, route.JSON(func(_ route.Call, g greeting) (greeting, error) {
		switch g.Name {
		case "taken":
			return g, fmt.Errorf("greet: %w", api.Refuse(409, "taken", "choose another", "it is taken"))
		case "broken":
			return g, errors.New("the disk has failed")
		}
		return greeting{Name: "dear " + g.Name}, nil
	}))
	if got := routetest.Decode[greeting](t, s.Do("POST", "/x", `{"name":"ann"}`)); got.Name != "dear ann" {
		t.Errorf("%+v", got)
	}
	s.Do("POST", "/x", `{"name":`).Want(t, 400, "bad_request")
	s.Do("POST", "/x", `{"name":"taken"}`).Want(t, 409, "taken")
	s.Do("POST", "/x", `{"name":"broken"}`).Want(t, 500, "internal")
}

func TestFailedHandlerHasNotResponded(t *testing.T) {
	serve(t, route.NoContent(func(route.Call) error { return nil })).Do("POST", "/x", "").Want(t, 204, "")
	for _, handler := range []route.Handler{
		route.NoContent(func(route.Call) error { return route.ErrNoPage }),
		route.HTML(func(route.Call) (route.Page, error) { return route.Page{Body: "secret"}, route.ErrNoPage }),
	} {
		serve(t, handler).Do("POST", "/x", "").Want(t, 404, "no_page")
	}
}

func TestFormIsBoundedAndEscaped(t *testing.T) {
	fill := route.Template[string]("<p>{{.}}</p>")
	s := serve(t, route.HTML(func(c route.Call) (route.Page, error) {
		form, err := c.Form()
		if err != nil {
			return route.Page{}, err
		}
		body, err := fill(c.Language(), form.Get("a"))
		return route.Page{Body: body}, err
	}))
	if got := s.Do("POST", "/x", "a=%3Cb%3E").Body; got != "<p>&lt;b&gt;</p>" {
		t.Error(got)
	}
	s.Do("POST", "/x", "a=%zz").Want(t, 400, "bad_request")
	s.Do("POST", "/x", strings.Repeat("a", 256<<10)).Want(t, 200, "")
	s.Do("POST", "/x", strings.Repeat("a", 256<<10+1)).Want(t, 413, "too_large")
}

func TestBodyOrRefusesWithAndWithoutALength(t *testing.T) {
	s := serve(t, route.NoContent(func(c route.Call) error {
		_, err := c.BodyOr(4, api.Refuse(413, "mine", "", ""))
		return err
	}))
	for body, want := range map[string]string{"1234": "", "12345": "mine", "123456789": "mine"} {
		chunked := httptest.NewRequest("POST", "/x", io.MultiReader(strings.NewReader(body)))
		for _, got := range []routetest.Response{s.Do("POST", "/x", body), s.Send(chunked)} {
			if got.Code != want {
				t.Errorf("%s: %+v", body, got)
			}
		}
	}
}

func TestRedirectStaysInTheWiki(t *testing.T) {
	for path, want := range map[string]string{
		"/A/B?x=1": "/A/B?x=1", "": "/", "A": "/", "//other.example": "/", "https://other.example": "/",
		`/\other.example`: "/", "/\t/other.example": "/", "/a\r\nB: c": "/", route.PagePath("A b?"): "/A%20b%3F",
	} {
		w := httptest.NewRecorder()
		route.Call{W: w, R: httptest.NewRequest("POST", "/", nil)}.Redirect(path)
		if got := w.Header().Get("Location"); w.Code != 303 || got != want {
			t.Errorf("%q: %d to %q", path, w.Code, got)
		}
	}
}

func TestIsSet(t *testing.T) {
	for value, want := range map[string]bool{"": false, "0": false, "False": false, "1": true, "yes": true} {
		if route.IsSet(value) != want {
			t.Errorf("%q: want %t", value, want)
		}
	}
}

func TestResponseLimit(t *testing.T) {
	limited := route.WithResponseLimit(t.Context(), 10)
	if route.ExceedsResponseLimit(limited, 10) || !route.ExceedsResponseLimit(limited, 11) {
		t.Error("the limit is not at 10 bytes")
	}
	if route.ExceedsResponseLimit(t.Context(), 1<<40) {
		t.Error("a call without a limit has one")
	}
}

// lookUp returns the JSON below some keys.
func lookUp(text []byte, keys ...string) string {
	for _, key := range keys {
		var object map[string]json.RawMessage
		if json.Unmarshal(text, &object) != nil {
			return ""
		}
		text = object[key]
	}
	return string(text)
}

func TestOpenAPI(t *testing.T) {
	echo := route.JSON(func(_ route.Call, g greeting) (greeting, error) { return g, nil })
	routes := []route.Route{
		{Method: "PUT", Path: route.V1 + "{kind:a|b}", Summary: "Sets.", Permission: authz.Admin, Handler: echo},
		{Method: "GET", Path: `/{page:.+\.md}`, Summary: "Reads.", Query: []route.Param{route.Int("n", "")}},
		row("GET", "/hidden", echo),
	}
	isAPI := func(path string) bool { return strings.HasPrefix(path, route.V1) }
	text, err := json.Marshal(route.Describe[greeting]("1", routes, isAPI))
	if err != nil {
		t.Fatal(err)
	}
	const put, get = route.V1 + "{kind} put ", "/{page}.md get "
	for keys, want := range map[string]string{
		"/hidden":            "",
		put + "x-permission": `"admin"`,
		put + "security":     `[{"token":[]}]`,
		put + "parameters":   `[{"name":"kind","in":"path","required":true,"schema":{"type":"string","enum":["a","b"]}}]`,
		put + "requestBody content application/json schema required":   `["name"]`,
		put + "responses 2XX content application/json schema required": `["name"]`,
		put + "responses default":                                      `{"$ref":"#/components/responses/Problem"}`,
		get + "responses default":                                      `{"description":"A page with the reason."}`,
		get + "security":                                               "",
	} {
		if got := lookUp(text, strings.Fields("paths "+keys)...); got != want {
			t.Errorf("%s: got %s, want %s", keys, got, want)
		}
	}
}
