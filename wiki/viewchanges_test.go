package wiki_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui"
)

// TestCachedViewsAreCurrent makes random changes to all that a view depends on. While the catalog lags behind them, it
// compares all views with those of a handler without caches. Once the catalog has caught up, it compares them again.
func TestCachedViewsAreCurrent(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 1, 3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w := newChangingWorld(t, seed)
			for range 8 {
				w.save()
			}
			for range testsize.Pick(t, 6, 30) {
				w.round()
			}
		})
	}
}

// TestEachInputOutdatesAView changes one input of the view of X/A at a time, so that no other hides it.
func TestEachInputOutdatesAView(t *testing.T) {
	type pages = map[string]string
	saving := func(name, text string) func(*changingWorld) {
		return func(w *changingWorld) { w.put(name, text, "current") }
	}
	removing := func(name string) func(*changingWorld) { return func(w *changingWorld) { w.remove(name) } }
	for name, c := range map[string]struct {
		pages           pages
		prepare, change func(*changingWorld)
	}{
		"its text":            {pages{"X/A": "old"}, nil, saving("X/A", "new")},
		"its heading":         {pages{"X/A": "# Old"}, nil, saving("X/A", "# New")},
		"the menu":            {pages{"X/A": "text"}, nil, saving("X/C", "text")},
		"a missing target":    {pages{"X/A": "[[D]]"}, nil, saving("Y/D", "text")},
		"an exact target":     {pages{"X/A": "[[B]]", "Y/B": "text"}, nil, saving("B", "text")},
		"a deleted target":    {pages{"X/A": "[[B]]", "B": "text"}, nil, removing("B")},
		"a rival":             {pages{"X/A": "[[D]]", "Y/D": "text"}, nil, saving("Z/D", "text")},
		"a new alias":         {pages{"X/A": "[[Other]]", "B": "text"}, nil, saving("B", "---\naliases: Other\n---\n")},
		"a lost alias":        {pages{"X/A": "[[Other]]", "B": "---\naliases: Other\n---\n"}, nil, saving("B", "text")},
		"a folder's index":    {pages{"X/A": "[[X]]"}, nil, saving("X/index", "text")},
		"an embedded page":    {pages{"X/A": "![[B]]", "B": "old"}, nil, saving("B", "new")},
		"an embedded link":    {pages{"X/A": "![[B]]", "B": "[[D]]"}, nil, saving("Y/D", "text")},
		"a new backlink":      {pages{"X/A": "text", "B": "text"}, nil, saving("B", "[[X/A]]")},
		"a lost backlink":     {pages{"X/A": "text", "B": "[[X/A]]"}, nil, saving("B", "text")},
		"a backlink's words":  {pages{"X/A": "text", "B": "old [[X/A]]"}, nil, saving("B", "[[D]] new [[X/A]]")},
		"a backlink turned":   {pages{"X/A": "text", "B": "[[A]]"}, nil, saving("A", "text")},
		"a rule":              {pages{"X/A": "[[Missing]]"}, nil, func(w *changingWorld) { w.rules.close("X") }},
		"a red link's folder": {pages{"X/A": "[[Z/Missing]]"}, func(w *changingWorld) { w.rules.close("X") }, saving("Z/E", "text")},
		"line breaks":         {pages{"X/A": "one\ntwo"}, nil, func(w *changingWorld) { w.lineBreaks.Store(true) }},
		"an attachment": {pages{"X/A": "![[p.png]]"}, nil, func(w *changingWorld) {
			w.do("PUT", "/-/files/Y/p.png", "\x89PNG")
		}},
		"a renamed target": {pages{"X/A": "[[B]]", "B": "text"}, func(w *changingWorld) {
			w.json("POST", v1+"move", fields{"from": "B", "to": "Y/D", "update_links": false})
		}, removing("Y/D")},
		"a ban": {pages{"X/A": "![[B]]"}, func(w *changingWorld) { w.receive("B", "text") }, (*changingWorld).toggleBan},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newChangingWorld(t, 0)
			w.viewed = []string{"X/A"}
			for name, text := range c.pages {
				w.put(name, text)
			}
			if c.prepare != nil {
				c.prepare(w)
			}
			w.settle()
			before := w.get("/X/A").Body.String()
			w.aheadOfCatalog(func() {
				w.compareWithUncached() // only the second view trusts the stamps
				w.compareWithUncached()
				c.change(w)
				w.compareWithUncached()
				w.compareWithUncached()
			})
			w.compareWithUncached()
			if w.get("/X/A").Body.String() == before {
				t.Error("the change does not show")
			}
		})
	}
}

// The names differ in capitals, share their ends, and stand for folders. "Other" is only ever an alias.
var (
	changedPages = []string{"A", "a", "B", "X/A", "X/C", "X/index", "Y/B", "Y/D", "Z/E"}
	changedFiles = []string{"p.png", "X/p.png", "Y/q.txt"}
	viewReaders  = [][]string{{"Cookie", "erwik_author=Ann"}, {"Hide", "X"}, {"Hide", "Y"}}
)

// changingWorld is a wiki with switches for everything around its pages.
type changingWorld struct {
	*world
	random     *rand.Rand
	config     settings
	feed       *heldFeed
	mesh       *shiftingMesh
	rules      *shiftingRules
	lineBreaks atomic.Bool
	uncached   *ui.Handler
	viewed     []string
	log        []string // of the changes

	stranger *storage.Store // a banned node, whose commits count while it is not
	isBanned bool
	etags    map[string]string // bodies by their tags
}

func newChangingWorld(t *testing.T, seed uint64) *changingWorld {
	w := &changingWorld{random: rand.New(rand.NewPCG(seed, 0)), mesh: &shiftingMesh{}, etags: map[string]string{}}
	w.viewed = changedPages
	w.rules = &shiftingRules{changed: make(chan struct{})}
	w.world = newWorld(t, func(c *settings) {
		c.Mesh, c.Authority, c.LineBreaks = w.mesh, w.rules, w.lineBreaks.Load
		w.config = *c
		w.feed = &heldFeed{Store: c.Store}
		c.Store = w.feed
	})
	var err error
	w.uncached, err = ui.New(w.handler.Server, "", 1)
	w.must(err)
	w.stranger, err = storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e2"})
	w.must(err)
	t.Cleanup(func() { w.must(w.stranger.Close()) })
	w.must(w.store.Admit(t.Context(), w.stranger.Node(), "e2"))
	w.toggleBan()
	return w
}

func (w *changingWorld) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("%v after\n%s", err, strings.Join(w.log, "\n"))
	}
}

func (w *changingWorld) note(format string, args ...any) {
	w.log = append(w.log, fmt.Sprintf(format, args...))
}

func (w *changingWorld) pick(all ...string) string { return all[w.random.IntN(len(all))] }

func (w *changingWorld) round() {
	if w.random.IntN(4) == 0 { // a move waits for the catalog
		move := fields{"from": w.pick(changedPages...), "to": w.pick(changedPages...), "confirm": true}
		move["update_links"] = w.random.IntN(3) == 0
		w.note("move %v: %d", move, w.json("POST", v1+"move", move).Code)
		w.settle()
	} else {
		w.aheadOfCatalog(func() {
			for range 1 + w.random.IntN(2) {
				w.change()
				w.compareWithUncached()
			}
		})
	}
	w.compareWithUncached()
	w.viewAll()
	if w.random.IntN(4) == 0 {
		w.compareWithRestarted()
	}
}

// aheadOfCatalog holds the catalog back while fn runs, and then lets it catch up.
func (w *changingWorld) aheadOfCatalog(fn func()) {
	w.settle()
	func() {
		w.feed.held.Lock()
		defer w.feed.held.Unlock() // also if the test fails
		fn()
	}()
	w.settle()
	w.note("the catalog has caught up")
}

// viewAll gives new views their second reader. Until then they compare all inputs, whatever the stamps say.
func (w *changingWorld) viewAll() {
	for _, name := range w.viewed {
		for _, reader := range viewReaders {
			if w.handler.Pages.Exists(name) {
				w.get("/"+name, reader...)
			}
		}
	}
}

// change makes one change. Those that are refused are part of the test.
func (w *changingWorld) change() {
	switch w.random.IntN(14) {
	case 0, 1:
		w.remove(w.pick(changedPages...))
	case 2: // the catalog sees neither state in between
		name := w.pick(changedPages...)
		w.remove(name)
		w.compareWithUncached()
		w.note("restore %s: %d", name, w.form("/"+name, "action", "restore").Code)
	case 3:
		name := w.pick(changedFiles...)
		w.note("upload %s: %d", name, w.do("PUT", "/-/files/"+name, "\x89PNG").Code)
	case 4:
		name := w.pick(changedFiles...)
		w.note("delete %s: %d", name, w.do("DELETE", "/-/files/"+name+"?base=current", "").Code)
	case 5:
		w.mesh.have.Store(w.random.Int64N(4))
		w.lineBreaks.Store(w.random.IntN(2) == 0)
		w.note("change the spread and the line breaks")
	case 6:
		folder := w.pick("", "X", "Y")
		w.rules.close(folder)
		w.note("close %q", folder)
	case 7:
		w.receive(w.pick(changedPages...), w.text())
	case 8:
		w.toggleBan()
	default:
		w.save()
	}
}

func (w *changingWorld) remove(name string) {
	w.note("delete %s: %d", name, w.do("DELETE", v1+"pages/"+name+"?base=current", "").Code)
}

// text has few links, so that a view is not outdated for several reasons at once.
func (w *changingWorld) text() string {
	text := w.pick("", "", "---\naliases: [Other]\n---\n", "---\naliases: [D]\n---\n") + w.pick("", "# One\n\n", "# Two\n\n")
	for range 1 + w.random.IntN(2) {
		name, file := w.pick(changedPages...), w.pick(changedFiles...)
		target := w.pick(name, path.Base(name), strings.ToLower(name), "Other", "X", "Z/Missing")
		link := w.pick("[[%s]]", "[[%s]]", "![[%s]]", "[[label|%s]]", "[words](%s.md)")
		if w.random.IntN(5) == 0 {
			target, link = w.pick(file, path.Base(file)), w.pick("![[%s]]", "![](%s)")
		}
		text += fmt.Sprintf(w.pick("%d\n%s\n\n", "- [ ] %d %s\n\n"), len(w.log), fmt.Sprintf(link, target))
	}
	return text
}

func (w *changingWorld) save() {
	name, text := w.pick(changedPages...), w.text()
	answer := w.json("PUT", v1+"pages/"+name, fields{"text": text, "base": []string{"current"}, "confirm": true})
	w.note("save %s %q: %d", name, text, answer.Code)
	if answer.Code/100 == 2 && !strings.Contains(w.get("/"+name).Body.String(), decode(w.t, answer)["commit"].(string)) {
		w.must(fmt.Errorf("%s is stale right after its save", name))
	}
}

// receive saves a page at the stranger, and brings the commit here.
func (w *changingWorld) receive(name, text string) {
	draft := storage.Draft{Kind: storage.KindPage, Path: name + ".md", Content: []byte(text)}
	draft.Author.Name = "Bob"
	saved, err := w.stranger.Save(w.t.Context(), draft)
	w.must(err)
	record, err := w.stranger.Record(saved[0].Hash)
	w.must(err)
	_, err = w.store.Receive(w.t.Context(), []storage.Record{record})
	w.must(err)
	w.note("receive %s %q", draft.Path, draft.Content)
}

func (w *changingWorld) toggleBan() {
	w.isBanned = !w.isBanned
	w.note("banned: %v", w.isBanned)
	if w.isBanned {
		w.must(w.store.Ban(w.t.Context(), storage.BanTarget{Node: w.stranger.Node(), Name: "e2"}))
	} else {
		w.must(w.store.Unban(w.t.Context(), w.stranger.Node()))
	}
}

func (w *changingWorld) compareWithUncached() { w.compare(w.uncached, "no cache") }

// compareWithRestarted also checks the catalog, which the two handlers of compareWithUncached share.
func (w *changingWorld) compareWithRestarted() {
	restarted, err := wiki.Open(w.config.Config)
	w.must(err)
	defer restarted.Close()
	restarted.SetFeatures(w.config.Features)
	site, err := ui.New(restarted.Server, "", 1)
	w.must(err)
	(&world{w.t, w.store, restarted}).settle()
	w.compare(site, "a restart")
}

// nodesPill is the state of the mesh, which is read in the background.
var nodesPill = regexp.MustCompile(`<a class="sync.*`)

func (w *changingWorld) compare(other *ui.Handler, what string) {
	for _, name := range w.viewed {
		for _, reader := range viewReaders {
			cached := w.get("/"+name, reader...)
			if cached.Code != http.StatusOK {
				continue // it comes from no cache
			}
			have := nodesPill.ReplaceAllString(cached.Body.String(), "")
			want := nodesPill.ReplaceAllString(w.viewBy(other, name, reader).Body.String(), "")
			if have != want {
				w.must(fmt.Errorf("%s for %v differs from %s: %s", name, reader, what, firstDifference(have, want)))
			}
			etag := cached.Header().Get("Etag")
			if known, found := w.etags[etag]; found && etag != "" && known != have {
				w.must(fmt.Errorf("%s for %v has kept its tag: %s", name, reader, firstDifference(have, known)))
			}
			w.etags[etag] = have
		}
	}
}

func firstDifference(have, want string) string {
	at := 0
	for at < len(have) && at < len(want) && have[at] == want[at] {
		at++
	}
	at = max(0, at-100)
	return fmt.Sprintf("have %.300q, want %.300q", have[at:], want[at:])
}

// viewBy asks with a query, for which the whole page is written anew.
func (w *changingWorld) viewBy(h *ui.Handler, name string, header []string) *httptest.ResponseRecorder {
	r := mux.SetURLVars(httptest.NewRequest("GET", "/"+name+"?uncached", nil), map[string]string{"page": name})
	if header != nil {
		r.Header.Set(header[0], header[1])
	}
	out := httptest.NewRecorder()
	w.must(h.ViewFor(h.Guard.Identify(r)).GetPage(out, r))
	return out
}

// heldFeed is a store whose change feed stands still while held is locked.
type heldFeed struct {
	server.Store
	held sync.RWMutex
}

func (f *heldFeed) Arrivals(after uint64, limit int) ([]storage.Arrival, uint64, error) {
	f.held.RLock()
	defer f.held.RUnlock()
	return f.Store.Arrivals(after, limit)
}

// shiftingRules closes at most one folder to visitors.
type shiftingRules struct {
	hidingAuthority
	mu      sync.Mutex
	closed  string
	changed chan struct{}
}

func (r *shiftingRules) close(folder string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	close(r.changed)
	r.closed, r.changed = folder, make(chan struct{})
}

func (r *shiftingRules) Changed() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.changed
}

func (r *shiftingRules) Rulebook(authz.Principal) (authz.Rulebook, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return closedFolder(r.closed), nil
}

// closedFolder is the rulebook of shiftingRules.
type closedFolder string

func (f closedFolder) holds(name string) bool { return strings.HasPrefix(name+"/", string(f)+"/") }

func (f closedFolder) Compare(from, to string) (change authz.ReaderChange) {
	if f.holds(from) && !f.holds(to) {
		change.Gain = []string{"visitors"}
	}
	return change
}

func (f closedFolder) HasRules() bool                         { return f != "" }
func (closedFolder) MayCarry(_, _, _ string) bool             { return true }
func (closedFolder) Readers(string) []string                  { return nil }
func (closedFolder) Folders() []string                        { return nil }
func (closedFolder) IsVacated(string) bool                    { return false }
func (closedFolder) NewReaders(string) []string               { return nil }
func (closedFolder) Narrow(_, _ string) error                 { return nil }
func (closedFolder) Follow(_, _ string, _ bool) (bool, error) { return false, nil }
func (closedFolder) Vacate(context.Context, []string) error   { return nil }
func (closedFolder) Save(context.Context) error               { return nil }

func (f closedFolder) Writers() authz.Writers      { return f }
func (f closedFolder) Widens(from, to string) bool { return f.holds(from) && !f.holds(to) }

func (closedFolder) CompareWriters(_, _ string) authz.ReaderChange { return authz.ReaderChange{} }
