package wiki_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/html"
	"github.com/erwik/erwik/wiki/server"
)

// shiftingMesh holds each commit on as many nodes as the test says.
type shiftingMesh struct {
	server.Alone
	have, nodes atomic.Int64
}

func (m *shiftingMesh) Spread(storage.Hash) (have, of int, took time.Duration) {
	return int(m.have.Load()), 3, 0
}

func (m *shiftingMesh) Network(string) (any, error) {
	return slices.Repeat([]fields{{"name": "e", "state": "alive"}}, 1+int(m.nodes.Load())), nil
}

// hidingAuthority hides the folder that the header Hide names.
type hidingAuthority struct{}

func (hidingAuthority) Identify(r *http.Request, c route.Credentials) route.Principal {
	p := c.Principal()
	if folder := r.Header.Get("Hide"); folder != "" {
		p = route.Principal{Accounts: true, Grants: route.Grants(0).If(true, route.ReadSome), Reads: route.NewScope(map[string]bool{folder: false})}
	}
	return p
}

func (hidingAuthority) Audience(string) string   { return "" }
func (hidingAuthority) Changed() <-chan struct{} { return nil }
func (hidingAuthority) Strip(http.Header)        {}

// settle waits until the catalog has all changes.
func (w *world) settle() {
	for poll := time.Tick(time.Millisecond); w.handler.Catalog.Reached() != w.store.LastArrival(); <-poll {
	}
}

// TestCachedViewsAreCurrent compares, after each random change, all responses with those of a handler of the
// same server whose caches hold nothing.
func TestCachedViewsAreCurrent(t *testing.T) {
	names := []string{"A", "B", "X/A", "X/C", "Y/B", "Y/D"}
	readers := [][]string{nil, {"Cookie", "erwik_author=Ann"}, {"Hide", "X"}, {"Hide", "Y"}}
	for seed := range uint64(3) {
		random, mesh := rand.New(rand.NewPCG(seed, 0)), &shiftingMesh{}
		pick := func() string { return names[random.IntN(len(names))] }
		w := newWorld(t, func(c *server.Config) { c.Mesh, c.Authority = mesh, hidingAuthority{} })
		for step := range 50 {
			text := fmt.Sprintf("# Title %d\n\n%d [[%s]] [[%s]]\n\n![[%s]]\n\n- [ ] task\n", random.IntN(2), step, pick(), path.Base(pick()), pick())
			switch random.IntN(10) { // changes that are refused are part of the test
			case 0:
				w.do("DELETE", api+"pages/"+pick()+"?base=current", "")
			case 1, 2:
				w.json("POST", api+"move", fields{"from": pick(), "to": pick(), "update_links": step%2 == 0})
			case 3:
				mesh.have.Store(random.Int64N(4))
			case 4: // as from another node
				draft := storage.Draft{Kind: storage.KindPage, Path: pick() + ".md", Content: []byte(text), Author: storage.Ident{Name: "Bob"}}
				if _, err := w.store.Save(t.Context(), draft); err != nil {
					t.Fatal(err)
				}
			default:
				name := pick()
				if commit := w.put(name, text, "current"); !strings.Contains(w.get("/"+name).Body.String(), commit) {
					t.Fatalf("seed %d, step %d: %s is stale right after its save", seed, step, name)
				}
			}
			w.settle()
			uncached, err := html.New(w.handler.Server, "", 1)
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range names {
				for _, reader := range readers {
					if have, want := withoutNodes(w.get("/"+name, reader...)), withoutNodes(view(t, uncached, name, reader)); have != want {
						t.Fatalf("seed %d, step %d: %s for %v is\n%s\nwant\n%s", seed, step, name, reader, have, want)
					}
				}
			}
		}
	}
}

var nodesPill = regexp.MustCompile(`<a class="sync.*`)

// withoutNodes leaves out the state of the mesh, which is read in the background.
func withoutNodes(w *httptest.ResponseRecorder) string {
	return nodesPill.ReplaceAllString(w.Body.String(), "")
}

func view(t *testing.T, h *html.Handler, name string, header []string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), mux.SetURLVars(httptest.NewRequest("GET", "/"+name+"?uncached", nil), map[string]string{"page": name})
	if header != nil {
		r.Header.Set(header[0], header[1])
	}
	if err := h.ViewFor(h.Guard.Identify(r)).GetPage(w, r); err != nil {
		t.Fatal(err)
	}
	return w
}

func TestCachedViewFollowsTheMesh(t *testing.T) {
	mesh := &shiftingMesh{}
	w := newWorld(t, func(c *server.Config) { c.Mesh = mesh })
	w.put("A", "text")
	w.settle()
	w.awaitBody("/A", "1 node")
	mesh.nodes.Store(2)
	w.awaitBody("/A", "3 of 3 nodes in sync")
}

// TestViewAllocations fails if a hot page is rendered or put through a template again, which takes hundreds.
func TestViewAllocations(t *testing.T) {
	w := newWorld(t, func(c *server.Config) { c.Authority = hidingAuthority{} })
	w.put("Article", article())
	w.settle()
	for header, most := range map[[2]string]float64{{"Accept", "*/*"}: 30, {"Accept-Encoding", "gzip"}: 30, {"Hide", "X"}: 60} {
		r, out := httptest.NewRequest("GET", "/Article", nil), &recorder{header: http.Header{}}
		r.Header.Set(header[0], header[1])
		got := timing.FewestAllocs(50, func() {
			clear(out.header)
			out.body.Reset()
			w.handler.ServeHTTP(out, r)
		})
		if got > most || out.header["Etag"] == nil {
			t.Errorf("%v: %.0f allocations, want at most %.0f; headers %v", header, got, most, out.header)
		}
	}
}
