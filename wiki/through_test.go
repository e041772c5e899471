package wiki_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

// TestPagesAreReadThrough reads a page that only another node has: as text, HTML and
// JSON, and in the editor. Pages on this node are never requested.
func TestPagesAreReadThrough(t *testing.T) {
	far := newWorld(t, nil)
	head := far.put("Docs/Page", "# Far\n\nfrom the other node\n")
	far.put("Home", "the start of the mesh\n")
	asked := 0
	near := newWorld(t, func(c *settings) {
		c.ReadRemote = func(_ context.Context, path string) (int, []storage.Record, string, error) {
			asked++
			found, err := far.store.Heads(path)
			if err != nil || len(found) == 0 {
				return 0, nil, "", errors.Join(err, errors.New("no node has it"))
			}
			r, err := far.store.Record(found[0].Hash)
			return 1, []storage.Record{r}, "e7", err
		}
	})
	for _, test := range []struct {
		target string
		status int
		want   []string
	}{
		{"/Docs/Page", http.StatusOK, []string{"from the other node", "read through e7"}},
		{"/Docs/Page.md", http.StatusOK, []string{"from the other node"}},
		{"/Docs/Page?edit", http.StatusOK, []string{"from the other node", head}},
		{v1 + "pages/Docs/Page", http.StatusOK, []string{`"through":"e7"`, head}},
		{"/", http.StatusOK, []string{"the start of the mesh"}},
		{"/Nowhere", http.StatusNotFound, nil},
		{v1 + "pages/Nowhere", http.StatusNotFound, nil},
	} {
		answer := near.get(test.target)
		if answer.Code != test.status {
			t.Errorf("%s: %d", test.target, answer.Code)
		}
		for _, want := range test.want {
			if !strings.Contains(answer.Body.String(), want) {
				t.Errorf("%s does not have %q: %.3000s", test.target, want, answer.Body)
			}
		}
	}
	near.put("Here", "held\n")
	before := asked
	near.get("/Here")
	near.get(v1 + "pages/Here")
	if asked != before {
		t.Error("a page that is here is asked for")
	}
	// On top of what only another node has: it must come first, so here it is
	// refused, not saved beside it.
	answer := near.json("PUT", v1+"pages/Docs/Page", fields{"text": "mine", "author": "Ann", "base": []string{"current"}})
	if answer.Code != http.StatusConflict || decode(t, answer)["code"] != "unknown_base" {
		t.Errorf("a save on top of a page that is not here: %d %s", answer.Code, answer.Body)
	}
}

// TestCopyingNodeSaysWhatItKnows: without a neighbor's answer, every form of a page is marked, also one that
// is cached or asked for conditionally. With an answer, it is current and not marked.
func TestCopyingNodeSaysWhatItKnows(t *testing.T) {
	far := newWorld(t, nil)
	first := far.put("Page", "first\n")
	far.put("Page", "the current text\n", first)
	var progress atomic.Pointer[api.Copy]
	reachable := false
	near := newWorld(t, func(c *settings) {
		c.NodeInfo.Copying, c.Mesh = progress.Load, sharedByTwo{}
		c.ReadRemote = func(_ context.Context, path string) (int, []storage.Record, string, error) {
			found, err := far.store.Heads(path)
			if !reachable || len(found) == 0 {
				return 0, nil, "", errors.Join(err, errors.New("no answer"))
			}
			r, err := far.store.Record(found[0].Hash)
			return 1, []storage.Record{r}, "e7", err
		}
	})
	near.put("Page", "an old text\n")
	forms := map[string]string{
		"/Page": "may be outdated", "/Page?edit": "may be outdated", "/Page.md": "an old text", v1 + "pages/Page": `"outdated":true`,
	}
	for target, mark := range forms {
		progress.Store(nil)
		whole := near.get(target)
		again := func() *httptest.ResponseRecorder {
			return near.do("GET", target, "", "If-None-Match", whole.Header().Get("Etag"))
		}
		progress.Store(&api.Copy{Held: 1, Missing: 99})
		reachable = false
		if got := again(); got.Header().Get("Erwik-Outdated") != "1" || !strings.Contains(got.Body.String(), mark) {
			t.Errorf("%s without a neighbor: %d %v %.3000s", target, got.Code, got.Header(), got.Body)
		}
		if got := near.get("/Nowhere"); got.Code != http.StatusNotFound || !strings.Contains(got.Body.String(), "not here yet") {
			t.Errorf("a missing page: %d %.3000s", got.Code, got.Body)
		}
		reachable = true
		if got := again(); got.Header().Get("Erwik-Outdated") != "" || !strings.Contains(got.Body.String(), "the current text") {
			t.Errorf("%s with a neighbor: %d %v %.3000s", target, got.Code, got.Header(), got.Body)
		}
	}
}

// sharedByTwo is a mesh in which the neighbor has every commit of this node.
type sharedByTwo struct{ server.Alone }

func (sharedByTwo) Spread(storage.Hash) api.Spread { return api.Spread{Have: 2, Of: 2} }

func TestCopyingNodeDoesNotCallAPageMissing(t *testing.T) {
	var progress atomic.Pointer[api.Copy]
	w := newWorld(t, func(c *settings) { c.NodeInfo.Copying = progress.Load })
	for _, want := range []int{http.StatusNotFound, http.StatusServiceUnavailable} {
		got := w.do("POST", v1+"move", `{"from":"Elsewhere","to":"Here"}`, "Content-Type", "application/json")
		if got.Code != want {
			t.Errorf("move while %v: %d %s, want %d", progress.Load(), got.Code, got.Body, want)
		}
		progress.Store(&api.Copy{Held: 1, Missing: 99})
	}
}

// A node whose join was refused waits for ever, so it must not claim to copy.
func TestWaitingNodePointsToDoctor(t *testing.T) {
	var progress atomic.Pointer[api.Copy]
	w := newWorld(t, func(c *settings) { c.NodeInfo.Copying = progress.Load })
	progress.Store(&api.Copy{})
	wantBody(t, w.get("/Plan"), "erwik doctor tells why")
	wantBody(t, w.get("/-/nodes"), `class="well warn"`, "erwik doctor tells why", "#a-node-cannot-join")
	progress.Store(&api.Copy{Held: 1, Missing: 9})
	wantBody(t, w.get("/Plan"), "This node is still copying the wiki.")
	wantBody(t, w.get("/-/nodes"), `class="well warn"`, "This node is still copying the wiki.", "#the-first-copy")
}

func TestWaitingNodeNamesItsRefusedJoin(t *testing.T) {
	w := newWorld(t, func(c *settings) {
		c.NodeInfo.Copying = func() *api.Copy { return &api.Copy{} }
		c.NodeInfo.Ready = func() (bool, string) { return false, "join e1:8000: refused: <b>spent</b>" }
	})
	for _, path := range []string{"/Plan", "/Plan?edit", "/-/nodes"} {
		wantBody(t, w.get(path), "(join e1:8000: refused: &lt;b&gt;spent&lt;/b&gt;)")
	}
}
