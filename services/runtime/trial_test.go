package runtime

import (
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/route/routetest"
)

func guarded(t *testing.T) (*trialGuard, *routetest.Server) {
	var rows []route.Route
	for _, name := range []string{
		"GET kv/{bucket}/{key:.+}", "PUT kv/{bucket}/{key:.+}", "DELETE kv/{bucket}/{key:.+}", "GET objects",
		"POST topics/{subject:.+}", "POST requests/{subject:.+}", "GET later",
	} {
		method, path, _ := strings.Cut(name, " ")
		real := func(c route.Call) error {
			_, err := io.WriteString(c.W, "real")
			return err
		}
		rows = append(rows, route.Route{Method: method, Path: route.V1 + path, Permission: authz.Edit, Handler: route.Handler{Serve: real}})
	}
	g, guest := newTrialGuard(), routetest.Editor("guest")
	guest.Limits = &authz.Limits{Subjects: []string{"jobs"}, Buckets: []string{"b"}}
	return g, routetest.New(t, g.Routes(rows), guest)
}

func TestTrialReadsItsOwnWrites(t *testing.T) {
	g, server := guarded(t)
	for _, step := range []struct{ method, path, want string }{
		{"GET", "kv/b/k", "real"},
		{"PUT", "kv/b/k", "erwik://b/k"},
		{"GET", "kv/b/k", "mine"},
		{"GET", "objects?uri=erwik://b/k", "mine"},
		{"DELETE", "kv/b/other", ""},
		{"GET", "kv/b/other", "no_key"},
		{"PUT", "kv/foreign/k", "forbidden"},
		{"POST", "topics/jobs", `"subject"`},
		{"POST", "topics/foreign", "forbidden"},
	} {
		if got := server.Do(step.method, step.path, "mine").Body; !strings.Contains(got, step.want) {
			t.Errorf("%s %s: got %q, want %q", step.method, step.path, got, step.want)
		}
	}
	if err := g.CheckCall(httptest.NewRequest("GET", "/", nil), "shop"); err != nil || g.FirstRefusal() != "" {
		t.Errorf("refused: %v, %s", err, g.FirstRefusal())
	}
}

func TestTrialIsRefusedWhatCannotBePlayed(t *testing.T) {
	g, server := guarded(t)
	if g.CheckCall(httptest.NewRequest("POST", "/", nil), "shop") == nil || !strings.Contains(g.FirstRefusal(), "shop") {
		t.Errorf("refused: %q", g.FirstRefusal())
	}
	server.Do("POST", "requests/jobs", "").Want(t, 503, "trial")
	server.Do("GET", "later", "").Want(t, 503, "trial")
	g.bytes = maxBytes
	server.Do("PUT", "kv/b/k", "x").Want(t, 503, "trial")
}
