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

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki"
	"github.com/erwik/erwik/wiki/html"
	"github.com/erwik/erwik/wiki/server"
)

// TestCachedViewsAreCurrent makes random changes to all that a view depends on. While the catalog lags behind them, it
// compares all views with those of a handler without caches. Once the catalog has caught up, it compares them again.
func TestCachedViewsAreCurrent(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			w := newChangingWorld(t, seed)
			for range 8 {
				w.save()
			}
			for range 30 {
				w.round()
			}
		})
	}
}

// The names differ in capitals, share their ends, and stand for folders. "Other" is only ever an alias.
var (
	changedPages = []string{"A", "a", "B", "X/A", "X/C", "X/index", "Y/B", "Y/D", "Z/E"}
	changedFiles = []string{"p.png", "X/p.png", "Y/q.txt"}
	viewReaders  = [][]string{nil, {"Cookie", "erwik_author=Ann"}, {"Hide", "X"}, {"Hide", "Y"}}
)

// changingWorld is a wiki with switches for everything around its pages.
type changingWorld struct {
	*world
	random     *rand.Rand
	config     server.Config
	feed       *heldFeed
	mesh       *shiftingMesh
	rules      *shiftingRules
	lineBreaks atomic.Bool
	uncached   *html.Handler
	log        []string // of the changes

	stranger *storage.Store // a banned node, whose commits count while it is not
	isBanned bool
	etags    map[string]string // bodies by their tags
}

func newChangingWorld(t *testing.T, seed uint64) *changingWorld {
	w := &changingWorld{random: rand.New(rand.NewPCG(seed, 0)), mesh: &shiftingMesh{}, etags: map[string]string{}}
	w.rules = &shiftingRules{changed: make(chan struct{})}
	w.world = newWorld(t, func(c *server.Config) {
		c.Mesh, c.Authority, c.LineBreaks = w.mesh, w.rules, w.lineBreaks.Load
		w.config = *c
		w.feed = &heldFeed{Store: c.Store}
		c.Store = w.feed
	})
	var err error
	w.uncached, err = html.New(w.handler.Server, "", 1)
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
		w.note("move %v: %d", move, w.json("POST", api+"move", move).Code)
	} else {
		w.changeAheadOfCatalog()
	}
	w.settle()
	w.note("the catalog has caught up")
	w.compareWithUncached()
	if w.random.IntN(4) == 0 {
		w.compareWithRestarted()
	}
}

func (w *changingWorld) changeAheadOfCatalog() {
	w.settle()
	w.feed.held.Lock()
	defer w.feed.held.Unlock()
	for range 1 + w.random.IntN(2) {
		w.change()
		w.compareWithUncached()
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
		w.saveAsStranger()
	case 8:
		w.toggleBan()
	default:
		w.save()
	}
}

func (w *changingWorld) remove(name string) {
	w.note("delete %s: %d", name, w.do("DELETE", api+"pages/"+name+"?base=current", "").Code)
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
	answer := w.json("PUT", api+"pages/"+name, fields{"text": text, "base": []string{"current"}})
	w.note("save %s %q: %d", name, text, answer.Code)
	if answer.Code/100 == 2 && !strings.Contains(w.get("/"+name).Body.String(), decode(w.t, answer)["commit"].(string)) {
		w.must(fmt.Errorf("%s is stale right after its save", name))
	}
}

func (w *changingWorld) saveAsStranger() {
	draft := storage.Draft{Kind: storage.KindPage, Path: w.pick(changedPages...) + ".md", Content: []byte(w.text())}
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
		w.must(w.store.Ban(w.t.Context(), w.stranger.Node(), "e2"))
	} else {
		w.must(w.store.Unban(w.t.Context(), w.stranger.Node()))
	}
}

func (w *changingWorld) compareWithUncached() { w.compare(w.uncached, "no cache") }

// compareWithRestarted also checks the catalog, which the two handlers of compareWithUncached share.
func (w *changingWorld) compareWithRestarted() {
	restarted, err := wiki.Open(w.config)
	w.must(err)
	defer restarted.Close()
	site, err := html.New(restarted.Server, "", 1)
	w.must(err)
	(&world{w.t, w.store, restarted}).settle()
	w.compare(site, "a restart")
}

// nodesPill is the state of the mesh, which is read in the background.
var nodesPill = regexp.MustCompile(`<a class="sync.*`)

func (w *changingWorld) compare(other *html.Handler, what string) {
	for _, name := range changedPages {
		for _, reader := range viewReaders {
			cached, fresh := w.get("/"+name, reader...), w.viewBy(other, name, reader)
			if cached.Code != http.StatusOK && cached.Code == fresh.Code {
				continue // no cache keeps it
			}
			have, want := nodesPill.ReplaceAllString(cached.Body.String(), ""), nodesPill.ReplaceAllString(fresh.Body.String(), "")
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
func (w *changingWorld) viewBy(h *html.Handler, name string, header []string) *httptest.ResponseRecorder {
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

func (r *shiftingRules) Rulebook(route.Principal) (route.Rulebook, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return closedFolder(r.closed), nil
}

func (*shiftingRules) NoteActivity(context.Context, route.Identity, string, string) error { return nil }

// closedFolder is the rulebook of shiftingRules.
type closedFolder string

func (f closedFolder) holds(name string) bool { return strings.HasPrefix(name+"/", string(f)+"/") }

func (f closedFolder) Compare(from, to string) (change route.ReaderChange) {
	if f.holds(from) && !f.holds(to) {
		change.Gain = []string{"visitors"}
	}
	return change
}

func (f closedFolder) HasRules() bool                     { return f != "" }
func (closedFolder) MayCarry(_, _, _ string) bool         { return true }
func (closedFolder) Readers(string) []string              { return nil }
func (closedFolder) Folders() []string                    { return nil }
func (closedFolder) Follow(_, _ string) ([]string, error) { return nil, nil }
func (closedFolder) Hide(_, _ string) error               { return nil }
func (closedFolder) Save(context.Context) error           { return nil }
