package wiki_test

import (
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/server"
)

// TestNodeInfo: facts about the node reach the screens, the API and a reader's view, whether a program gives them in
// NodeInfo or in the released fields.
func TestNodeInfo(t *testing.T) {
	info := nodeinfo.Source{
		Ready:      func() (bool, string) { return false, "warming up" },
		Copying:    func() *api.Copy { return &api.Copy{Held: 1, Missing: 3} },
		Backlog:    func() *api.Backlog { return &api.Backlog{Files: 37} },
		PublicURLs: func() map[string][]string { return map[string][]string{"e2": {"https://e2.example"}} },
	}
	for name, configure := range map[string]func(*server.Config){
		"NodeInfo": func(c *server.Config) { c.NodeInfo = info },
		"released fields": func(c *server.Config) {
			c.Ready, c.Copying, c.Backlog, c.PublicURLs = info.Ready, info.Copying, info.Backlog, info.PublicURLs
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, configure)
			w.awaitBody("/-/nodes", "37 files", "Copying the wiki: 25 %")
			w.awaitBody("/-/readyz", "warming up")

			view := w.handler.For(authz.Principal{Accounts: true})
			released := nodeinfo.Source{Ready: view.Ready, Copying: view.Copying, Backlog: view.Backlog, PublicURLs: view.PublicURLs}
			want := factsOf(info)
			if got := factsOf(view.NodeInfo); !reflect.DeepEqual(got, want) {
				t.Errorf("NodeInfo of a view gives %v, want %v", got, want)
			}
			if got := factsOf(released); !reflect.DeepEqual(got, want) {
				t.Errorf("the released fields of a view give %v, want %v", got, want)
			}
		})
	}
}

func factsOf(info nodeinfo.Source) []any {
	ready, reason := info.Ready()
	return []any{ready, reason, info.Copying(), info.Backlog(), info.PublicURLs()}
}

func TestScreensSeeFieldsThatAreSetAfterNew(t *testing.T) {
	w := newWorld(t, nil)
	w.handler.Backlog = func() *api.Backlog { return &api.Backlog{Files: 37} }
	w.handler.Git = func() server.GitStatus { return server.GitStatus{Problem: "out of order"} }
	w.awaitBody("/-/nodes", "37 files", "out of order")
}

func TestEveryFactAboutTheNodeHasADefault(t *testing.T) {
	for field, value := range reflect.ValueOf(nodeinfo.Source{}.WithDefaults()).Fields() {
		if value.Kind() == reflect.Func && value.IsNil() {
			t.Errorf("%s is nil, want a default", field.Name)
		}
	}
}
