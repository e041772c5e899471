//go:build browser

package browser

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

const (
	flowchart = "Steps\n\n```mermaid\nflowchart LR\n  A[Close valve] --> B{Dry?} -->|yes| C[Restart]\n```\n"
	pieChart  = "Shares\n\n```mermaid\npie\n  \"Wet\" : 1\n```\n"

	// requestedFiles is an expression for the names of the files that the page has asked for.
	requestedFiles = `performance.getEntriesByType("resource").map((r) => new URL(r.name).pathname.split("/").pop())`
)

// awaitDiagrams waits until so many diagrams are drawn, each in light and dark.
func (b *browser) awaitDiagrams(count int) {
	b.t.Helper()
	b.await(fmt.Sprintf(`[...document.querySelectorAll(".diagram img")].filter((i) => i.naturalWidth > 0).length === %d`, 2*count))
}

// watchAssets starts a proxy, and returns its URL. Before it passes an asset on, it shows it to see, which may answer instead.
func watchAssets(t *testing.T, n *harness.Node, see func(w http.ResponseWriter, file string, size int) (answered bool)) string {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.Address})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	front := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/-/static/") {
			asset := httptest.NewRecorder()
			proxy.ServeHTTP(asset, r)
			if see(w, path.Base(r.URL.Path), asset.Body.Len()) {
				return
			}
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)
	return front.URL
}

func TestBrowserDrawsEachKindOfDiagram(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/diagrams.md")
	if err != nil {
		t.Fatal(err)
	}
	parts, err := filepath.Glob("../../wiki/web/libs/mermaid-diagram-*")
	if err != nil || len(parts) == 0 {
		t.Fatalf("no parts of Mermaid (%v); run make web-libs", err)
	}
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Kinds", string(text))
	b.visit(n, "/Kinds", "each kind")
	b.awaitDiagrams(strings.Count(string(text), "```mermaid"))
	requested := evaluate[string](b, requestedFiles+`.join()`)
	for _, part := range parts {
		if file := strings.TrimSuffix(filepath.Base(part), ".gz"); !strings.Contains(requested, file) {
			t.Errorf("no diagram needs %s", file)
		}
	}
}

// TestBrowserFirstFlowchart counts what the page and its offline copy fetch together.
func TestBrowserFirstFlowchart(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Plain", "Words")
	n.MustPut("Steps", flowchart)
	var bytes, requests atomic.Int64
	front := watchAssets(t, n, func(_ http.ResponseWriter, _ string, size int) bool {
		bytes.Add(int64(size))
		requests.Add(1)
		return false
	})
	b.do(chromedp.Navigate(front + "/Plain"))
	b.awaitWorker(`state.pages.length === 1 && state.refreshed`)
	bytes.Store(0)
	requests.Store(0)
	b.do(chromedp.Navigate(front + "/Steps"))
	b.awaitDiagrams(1)
	b.awaitKeptPart("mermaid-diagram-flowchart.js")
	if bytes.Load() > 220_000 || requests.Load() > 5 {
		t.Errorf("%d bytes in %d requests, want at most 220,000 in 5", bytes.Load(), requests.Load())
	}
}

func (b *browser) awaitKeptPart(file string) {
	b.t.Helper()
	b.awaitWorker(fmt.Sprintf(`state.refreshed && state.pages.some((page) => page.parts.some((part) => part.endsWith(%q)))`, file))
}

// clearHTTPCache leaves the browser with only the copies of its service worker.
func (b *browser) clearHTTPCache() {
	b.t.Helper()
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, network.ClearBrowserCache, cdp.Empty{})
		return err
	}))
}

// TestBrowserDiagramsOffline: a visited page keeps its diagram, and so does one in a marked folder that nobody has opened.
func TestBrowserDiagramsOffline(t *testing.T) {
	t.Parallel()
	n, visitor, marker := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t), newBrowser(t)
	n.MustPut("Steps", flowchart)
	n.MustPut("Yard/Shares", pieChart)
	visitor.visit(n, "/Steps", "Steps")
	visitor.awaitKeptPart("mermaid-diagram-flowchart.js")
	marker.keepOffline(n, "Steps", "Steps")
	marker.script(`void askWorker("mark", { folder: "Yard", on: true })`)
	marker.awaitWorker(`state.pages.length === 2`)
	marker.awaitKeptPart("mermaid-diagram-pie.js")
	n.Kill()
	visitor.clearHTTPCache()
	marker.clearHTTPCache()
	visitor.visit(n, "/Steps", "Steps")
	visitor.awaitDiagrams(1)
	marker.visit(n, "/Yard/Shares", "Shares")
	marker.awaitDiagrams(1)
}

// TestBrowserDiagramDoesNotLoad: the reader sees the source and the reason, and diagrams of other kinds are drawn.
func TestBrowserDiagramDoesNotLoad(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Both", flowchart+pieChart)
	refuse := func(w http.ResponseWriter) { http.Error(w, "the node is down", http.StatusBadGateway) }
	breakOff := func(w http.ResponseWriter) {
		w.Header().Set("Content-Length", "1000")
		fmt.Fprint(w, "defineModule(")
	}
	for _, c := range []struct {
		file  string
		fault func(http.ResponseWriter)
		drawn int
	}{{"mermaid.js", refuse, 0}, {"mermaid-diagram-flowchart.js", refuse, 1}, {"mermaid-diagram-flowchart.js", breakOff, 1}} {
		front := watchAssets(t, n, func(w http.ResponseWriter, file string, _ int) bool {
			if file == c.file {
				c.fault(w)
			}
			return file == c.file
		})
		b := newBrowser(t)
		b.do(chromedp.Navigate(front + "/Both"))
		b.awaitText("The library did not load.")
		b.awaitText("A[Close valve]")
		b.awaitDiagrams(c.drawn)
	}
}

// TestBrowserScriptFollowsStyle: the text waits for the style sheet, so the script must not share the line with that.
func TestBrowserScriptFollowsStyle(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Plain", "Words")
	b.visit(n, "/Plain", "Words")
	const request = `performance.getEntriesByType("resource").find((r) => r.name.endsWith(%q))`
	b.await(fmt.Sprintf(request+".startTime >= "+request+".responseEnd", "/wiki.js", "/style.css"))
}

// TestBrowserEditorRequests counts the scripts and styles of the fullest edit page: with a login, comments and the visual editor.
func TestBrowserEditorRequests(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Plain", "Words")
	b.signUp(n, "ann")
	b.editor(n, "Plain")
	got := evaluate[string](b, requestedFiles+`.filter((file) => /\.(js|css)$/.test(file)).sort().join(" ")`)
	if want := "editor.css editor.js visual.js wiki.js"; got != want {
		t.Errorf("the page loads %s, want %s", got, want)
	}
}
