// Package presence knows who has the editor of a page open, on any node. Each node shares its editors as one
// entry of the replicated map, so they vanish with it, and nothing is stored.
package presence

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

const (
	maxEditors      = 200      // of one node
	maxShared       = 12 << 10 // bytes of its entry
	maxName, maxTab = 64, 16
	expiry          = 100 * time.Second // browsers repeat themselves every 30 s, or every minute in a hidden tab
	slowPause       = time.Minute       // between two entries while the mesh has a slow link
)

// Mesh carries one value for each node.
type Mesh interface {
	Share(value []byte) error // nil takes it back
	Others() [][]byte
	Distant() bool // a node lies behind a slow link
}

type editor struct {
	api.Editor
	Page string `json:"page"`
}

// Tracker starts no goroutine; its owner calls [Tracker.Tick]. It is safe for concurrent use.
type Tracker struct {
	mesh Mesh

	mu       sync.Mutex
	own      map[editor]time.Time // when each was last heard of
	shared   []editor
	sharedAt time.Time
	reported []editor
}

// New returns a tracker without editors.
func New(mesh Mesh) *Tracker { return &Tracker{mesh: mesh, own: map[editor]time.Time{}} }

// Tick forgets silent editors, and shares the rest if they have changed.
func (t *Tracker) Tick(now time.Time) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.own, func(_ editor, seen time.Time) bool { return now.Sub(seen) > expiry })
	own := t.local()
	if slices.Equal(own, t.shared) || now.Sub(t.sharedAt) < slowPause && t.mesh.Distant() {
		return nil
	}
	for t.shared, t.sharedAt = own, now; len(own) > 0; own = own[:len(own)*3/4] {
		if value, err := json.Marshal(own); err != nil || len(value) <= maxShared {
			return cmp.Or(err, t.mesh.Share(value))
		}
	}
	return t.mesh.Share(nil)
}

func (t *Tracker) local() []editor {
	return slices.SortedFunc(maps.Keys(t.own), func(a, b editor) int { return strings.Compare(a.Tab+a.Page, b.Tab+b.Page) })
}

func (t *Tracker) everywhere() []editor {
	all := t.local()
	for _, value := range t.mesh.Others() {
		var theirs []editor
		if json.Unmarshal(value, &theirs) == nil {
			all = append(all, theirs...)
		}
	}
	return all
}

// TakeChanged returns the pages whose editors have changed since the last call.
func (t *Tracker) TakeChanged() (pages []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now, difference := t.everywhere(), map[editor]int{}
	for _, e := range now {
		difference[e]++
	}
	for _, e := range t.reported {
		difference[e]--
	}
	for e, n := range difference {
		if n != 0 {
			pages = append(pages, e.Page)
		}
	}
	t.reported = now
	return pages
}

// Routes returns the API that the scripts of pages use.
func (t *Tracker) Routes() []route.Route {
	const path = route.V1 + "editors/{path:(?s:.+)}"
	query := []route.Param{route.String("tab", "Identifies the open editor."), route.String("name", "The person's name; ignored for users.")}
	return []route.Route{
		{Method: "GET", Path: path, Permission: route.ReadSome, Summary: "Lists who is editing a page.", Handler: route.Returns(t.list)},
		{Method: "PUT", Path: path, Permission: route.EditSome, Summary: "Announces an open editor, for 100 seconds.", Handler: route.NoContent(t.set), Query: query},
		{Method: "DELETE", Path: path, Permission: route.EditSome, Summary: "Announces that an editor was closed.", Handler: route.NoContent(t.set), Query: query[:1]},
	}
}

func (t *Tracker) list(c route.Call) (api.List[api.Editor], error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	others := slices.DeleteFunc(t.everywhere(), func(e editor) bool { return e.Page != c.Var("path") || !c.Principal().CanRead(e.Page) })
	return api.ListOf(api.Map(others, func(e editor) api.Editor { return e.Editor }), ""), nil
}

func (t *Tracker) set(c route.Call) error {
	by := c.Principal()
	name := fmt.Sprintf("%.*s", maxName, cmp.Or(by.Name, strings.TrimSpace(c.Query("name")), "Somebody"))
	e := editor{api.Editor{Tab: c.Query("tab"), Name: name}, c.Var("path")}
	if err := by.CheckWrite(e.Page); err != nil {
		return err
	}
	if e.Tab == "" || len(e.Tab) > maxTab || len(e.Page) > 1000 {
		return route.BadRequest("tab", "want 1 to %d bytes, and the name of a page", maxTab)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.own, func(old editor, _ time.Time) bool { return old.Tab == e.Tab && old.Page == e.Page })
	if c.R.Method == http.MethodDelete {
		return nil
	}
	if len(t.own) >= maxEditors {
		return &route.Error{Status: http.StatusTooManyRequests, Code: "limit", Detail: "too many editors are open to show them all", Next: "go on editing"}
	}
	t.own[e] = time.Now()
	return nil
}
