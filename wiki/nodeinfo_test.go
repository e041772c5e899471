package wiki_test

import (
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/server"
)

// TestNodeInfo: facts about the node reach the screens, the API and a reader's view.
func TestNodeInfo(t *testing.T) {
	info := nodeinfo.Source{
		Ready:      func() (bool, string) { return false, "warming up" },
		Copying:    func() *api.Copy { return &api.Copy{Held: 1, Missing: 3} },
		Backlog:    func() *api.Backlog { return &api.Backlog{Files: 37} },
		PublicURLs: func() map[string][]string { return map[string][]string{"e2": {"https://e2.example"}} },
	}
	w := newWorld(t, func(c *settings) { c.NodeInfo = info })
	w.awaitBody("/-/nodes", "37 files", "Copying the wiki: 25 %")
	w.awaitBody("/-/readyz", "warming up")

	view := w.handler.For(authz.Principal{Accounts: true})
	if got, want := factsOf(view.NodeInfo), factsOf(info); !reflect.DeepEqual(got, want) {
		t.Errorf("NodeInfo of a view gives %v, want %v", got, want)
	}
}

func factsOf(info nodeinfo.Source) []any {
	ready, reason := info.Ready()
	return []any{ready, reason, info.Copying(), info.Backlog(), info.PublicURLs()}
}

func TestScreensSeeFeatures(t *testing.T) {
	w := newWorld(t, func(c *settings) {
		c.Git = func() server.GitStatus { return server.GitStatus{Problem: "out of order"} }
	})
	w.awaitBody("/-/nodes", "out of order")
}

func TestEveryFactAboutTheNodeHasADefault(t *testing.T) {
	for field, value := range reflect.ValueOf(nodeinfo.Source{}.WithDefaults()).Fields() {
		if value.Kind() == reflect.Func && value.IsNil() {
			t.Errorf("%s is nil, want a default", field.Name)
		}
	}
}
