package integration

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"
)

// What the proxy of a test does with saves.
const (
	passSaves   = iota
	askForLogin // it redirects them to a page of its own
	loseAnswer  // it passes one on and drops its answer, and then drops all
)

// proxyTo serves a node through a proxy that fails on demand.
func proxyTo(t *testing.T, n *node, fault *atomic.Int32) (address string) {
	to, err := url.Parse("http://" + n.address)
	if err != nil {
		t.Fatal(err)
	}
	pass := httputil.NewSingleHostReverseProxy(to)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && !strings.HasPrefix(r.URL.Path, "/-/") {
			switch fault.Load() {
			case askForLogin:
				http.Redirect(w, r, "/-/healthz", http.StatusFound)
				return
			case loseAnswer:
				pass.ServeHTTP(httptest.NewRecorder(), r)
				fault.Store(loseAnswer + 1)
				panic(http.ErrAbortHandler)
			case loseAnswer + 1:
				panic(http.ErrAbortHandler)
			}
		}
		pass.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

const draftStatus = `document.querySelector("[data-draft]").textContent`

// TestBrowserLogin: a proxy that asks for a login does not count as a save.
func TestBrowserLogin(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Page", "one\n")
	var fault atomic.Int32
	through := &node{address: proxyTo(t, n, &fault)}
	b := newBrowser(t)
	b.editor(through, "Page")
	b.write("one", "an hour of work")
	fault.Store(askForLogin)
	b.click(saveButton)
	b.await(draftStatus + `.includes("Not saved")`)
	if got := b.written(); got != "an hour of work\n" {
		t.Errorf("the editor holds %q", got)
	}
	fault.Store(passSaves)
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.rawText("Page"); got != "an hour of work\n" {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserLostAnswer: the node saves, its answer is lost, and the text is corrected
// before it is sent again. It is there once.
func TestBrowserLostAnswer(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Page", "one\n\ntwo\n")
	var fault atomic.Int32
	through := &node{address: proxyTo(t, n, &fault)}
	b := newBrowser(t)
	b.editor(through, "Page")
	b.write("two", "two\n\nA paragrph of mine.")
	fault.Store(loseAnswer)
	b.click(saveButton)
	b.await(`document.querySelector("[data-unsaved]").textContent.includes("no answer from this node")`)
	b.write("paragrph", "paragraph")
	fault.Store(passSaves)
	b.await(pageSaved)
	if got := n.rawText("Page"); got != "one\n\ntwo\n\nA paragraph of mine.\n" {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserBack: the editor that the back button brings does not undo what others did
// since.
func TestBrowserBack(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Page", "one\n\ntwo\n\nthree\n")
	b := newBrowser(t)
	b.editor(n, "Page")
	b.write("one", "ONE")
	b.click(saveButton)
	b.await(pageSaved)
	n.mustPut("Page", "ONE\n\ntwo\n\nTHREE\n")
	b.do(chromedp.NavigateBack(), chromedp.WaitVisible(chromedp.CSS("textarea")))
	b.write("two", "TWO")
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.rawText("Page"); got != "ONE\n\nTWO\n\nTHREE\n" {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserMovedDraft: a draft follows its page to the new name.
func TestBrowserMovedDraft(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Old", "one\n\ntwo\n")
	b := newBrowser(t)
	b.editor(n, "Old")
	b.write("one", "ONE")
	b.do(chromedp.Navigate("about:blank"))
	if status, text, err := n.do("POST", "/-/api/v1/move", jsonBody, strings.NewReader(`{"from":"Old","to":"New"}`)); err != nil || status != 201 {
		t.Fatalf("move: %d %s %v", status, text, err)
	}
	n.mustPut("New", "one\n\nTWO\n")
	b.draft(n, "Old", "ONE\n\ntwo\n")
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.rawText("New"); got != "ONE\n\nTWO\n" {
		t.Errorf("saved %q", got)
	}
}
