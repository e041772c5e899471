// Package presence knows who has the editor of a page open, on any node. Each node shares its editors as one
// entry of the replicated map, so they vanish with it, and nothing is stored.
package presence

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

const (
	maxEditors      = 200      // of one node
	maxShared       = 12 << 10 // bytes of its entry
	maxName, maxTab = 64, 16
	expiry          = 100 * time.Second // browsers repeat themselves every 30 s, or every minute in a hidden tab
	shareEvery      = time.Second       // at most
	slowPause       = time.Minute       // between two entries while the mesh has a slow link
)

// Wiki is what presence needs of pages.
type Wiki interface {
	pageref.Locator
	// Revision returns the newest commit of a page, which is zero for a starter page.
	Revision(ctx context.Context, page string) (commit storage.Hash, exists bool, err error)
}

// Config connects a tracker to its node.
type Config struct {
	Self    storage.NodeID
	Wiki    Wiki
	Facts   fact.Kind
	Distant func() bool // a node lies behind a slow link
	// DisplayName returns that of a user, by ID, or "". It may be nil.
	DisplayName func(user string) string
	// KnownOn returns the IDs of the users whom an external reader of a page may learn of there.
	KnownOn func(reader authz.Principal, page string) ([]string, error)
	// Announce tells open browsers the pages whose editors have changed.
	Announce func(pages []string)
	Logger   *slog.Logger
}

type editor struct {
	api.Editor
	pageref.Ref // as it was when the editor opened; without a commit if there was no page
}

// Tracker is safe for concurrent use. Its owner calls [Tracker.Run].
type Tracker struct {
	cfg     Config
	facts   *fact.Table[[]editor]
	changed task.Signal // own has changed

	mu       sync.Mutex
	own      map[editor]time.Time // when each was last heard of
	shared   []editor
	sharedAt time.Time
	reported []editor
}

// New returns a tracker without editors.
func New(cfg Config) *Tracker {
	return &Tracker{cfg: cfg, facts: fact.Open[[]editor](cfg.Facts), own: map[editor]time.Time{}}
}

// Run shares this node's editors and announces changes, until ctx ends. It sleeps while nothing changes.
func (t *Tracker) Run(ctx context.Context) {
	loop := task.Loop{
		What: "share who is editing", Logger: t.cfg.Logger, Every: shareEvery,
		Wake: task.On(t.facts.Changed, t.changed.Changed),
	}
	loop.Run(ctx, func(context.Context) error {
		err := t.share(time.Now())
		var pages []string
		for _, e := range t.takeChanged() {
			pages = append(pages, t.pagesOf(e)...)
		}
		if len(pages) > 0 {
			t.cfg.Announce(pages)
		}
		if err == nil && t.empty() {
			return task.ErrIdle
		}
		return err
	})
}

func (t *Tracker) empty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.own) == 0 && len(t.shared) == 0
}

// share forgets silent editors, and shares the rest if they have changed.
func (t *Tracker) share(now time.Time) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.own, func(_ editor, seen time.Time) bool { return now.Sub(seen) > expiry })
	own, waited := t.local(), now.Sub(t.sharedAt)
	if slices.Equal(own, t.shared) || waited < shareEvery || waited < slowPause && t.cfg.Distant() {
		return nil
	}
	t.shared, t.sharedAt = own, now
	for len(own) > 0 && encodedSize(own) > maxShared {
		own = own[:len(own)*3/4]
	}
	if len(own) == 0 {
		return t.facts.Delete("")
	}
	return t.facts.Put("", own)
}

func encodedSize(editors []editor) int {
	text, _ := json.Marshal(editors) // cannot fail for texts
	return len(text)
}

func (t *Tracker) local() []editor {
	return slices.SortedFunc(maps.Keys(t.own), func(a, b editor) int { return strings.Compare(a.Tab+a.Page, b.Tab+b.Page) })
}

func (t *Tracker) everywhere() []editor {
	all := t.local()
	for _, f := range t.facts.All() {
		if f.Owner != t.cfg.Self {
			all = append(all, f.Value...)
		}
	}
	return all
}

// pagesOf returns the present names of the page that an editor has open.
func (t *Tracker) pagesOf(e editor) []string {
	if e.Commit.IsZero() {
		return []string{e.Page}
	}
	place, err := t.cfg.Wiki.Locate(e.Ref)
	if err != nil { // reading the page reports it
		return []string{e.Page}
	}
	return slices.Concat(place.Names, place.Deleted)
}

// takeChanged returns the editors that have come or gone since the last call.
func (t *Tracker) takeChanged() (changed []editor) {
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
			changed = append(changed, e)
		}
	}
	t.reported = now
	return changed
}

// Routes returns the API that the scripts of pages use.
func (t *Tracker) Routes() []route.Route {
	const path = route.V1 + "editors/{path:(?s:.+)}"
	query := []route.Param{route.String("tab", "Identifies the open editor."), route.String("name", "The person's name; ignored for users.")}
	return []route.Route{
		{Method: "GET", Path: path, Permission: authz.ReadSome, Summary: "Lists who is editing a page.", Handler: route.Returns(t.list), Query: query[:1]},
		{Method: "PUT", Path: path, Permission: authz.EditSome, Summary: "Announces an open editor, for 100 seconds.", Handler: route.NoContent(t.set), Query: query},
		{Method: "DELETE", Path: path, Permission: authz.EditSome, Summary: "Announces that an editor was closed.", Handler: route.NoContent(t.set), Query: query[:1]},
	}
}

// list answers for the page of a name. An open editor gets the answer for its own page, which may have been renamed.
func (t *Tracker) list(c route.Call) (api.List[api.Editor], error) {
	t.mu.Lock()
	all := t.everywhere()
	asker, isOpen := t.opened(c.Query("tab"), c.Var("path"))
	t.mu.Unlock()
	by, asked := c.Principal(), []string{c.Var("path")}
	if isOpen && by.CanRead(asker.Page) {
		asked = t.pagesOf(asker)
	}
	isAsked := func(name string) bool { return slices.Contains(asked, name) && by.CanRead(name) }
	var found []api.Editor
	for _, e := range all {
		if by.CanRead(e.Page) && slices.ContainsFunc(t.pagesOf(e), isAsked) {
			if e.User != "" && t.cfg.DisplayName != nil {
				e.DisplayName = t.cfg.DisplayName(e.User)
			}
			found = append(found, e.Editor)
		}
	}
	if by.IsExternal && len(found) > 0 {
		known, err := t.cfg.KnownOn(by, asked[0])
		if err != nil {
			return api.List[api.Editor]{}, err
		}
		hideStrangers(found, known, c.Language().T("Somebody"))
	}
	return api.ListOf(found, ""), nil
}

// hideStrangers gives a neutral name to the users who are not known, since an open editor is not yet an edit.
func hideStrangers(editors []api.Editor, known []string, name string) {
	for i, e := range editors {
		if e.User != "" && !slices.Contains(known, e.User) {
			editors[i] = api.Editor{Tab: e.Tab, Name: name}
		}
	}
}

// opened returns the editor that a tab has opened at this node. The caller holds mu.
func (t *Tracker) opened(tab, page string) (editor, bool) {
	for e := range t.own {
		if e.Tab == tab && e.Page == page {
			return e, true
		}
	}
	return editor{}, false
}

func (t *Tracker) set(c route.Call) error {
	by := c.Principal()
	name := fmt.Sprintf("%.*s", maxName, cmp.Or(by.Name, strings.TrimSpace(c.Query("name")), "Somebody"))
	e := editor{api.Editor{Tab: c.Query("tab"), Name: name, User: by.User}, pageref.Ref{Page: c.Var("path")}}
	if err := by.CheckWrite(e.Page); err != nil {
		return err
	}
	if e.Tab == "" || len(e.Tab) > maxTab || len(e.Page) > 1000 {
		return api.BadRequest("tab", "want 1 to %d bytes, and the name of a page", maxTab)
	}
	commit, exists, err := t.cfg.Wiki.Revision(c.Context(), e.Page)
	if err != nil {
		return err
	}
	if exists {
		e.Commit = commit
	}
	defer t.changed.Notify()
	t.mu.Lock()
	defer t.mu.Unlock()
	if old, isOpen := t.opened(e.Tab, e.Page); isOpen {
		e.Commit = cmp.Or(old.Commit, e.Commit) // another page may have the name by now
		delete(t.own, old)
	}
	if c.R.Method == http.MethodDelete {
		return nil
	}
	if len(t.own) >= maxEditors {
		return api.Refuse(http.StatusTooManyRequests, "limit", "go on editing", "too many editors are open to show them all")
	}
	t.own[e] = time.Now()
	return nil
}
