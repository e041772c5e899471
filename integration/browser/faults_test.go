//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// What the proxy of a test does with saves.
const (
	passSaves   = iota
	askForLogin // it redirects them to a page of its own
	loseAnswer  // it passes one on and drops its answer, and then drops all
)

// isForm reports whether a page or a comment is saved at a path.
func isForm(path string) bool {
	return !strings.HasPrefix(path, "/-/") || path == "/-/new" || strings.HasPrefix(path, "/-/comments/")
}

// proxyTo serves a node through a proxy that fails on demand.
func proxyTo(t *testing.T, n *harness.Node, fault *atomic.Int32) (address string) {
	to, err := url.Parse("http://" + n.Address)
	if err != nil {
		t.Fatal(err)
	}
	pass := httputil.NewSingleHostReverseProxy(to)
	server := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && isForm(r.URL.Path) {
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
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n")
		var fault atomic.Int32
		through := &harness.Node{Address: proxyTo(t, n, &fault)}
		b.editor(through, "Page")
		b.write("one", "an hour of work")
		fault.Store(askForLogin)
		b.click(saveButton)
		b.await(draftStatus + `.includes("Not saved")`)
		b.awaitWritten("an hour of work\n")
		fault.Store(passSaves)
		b.click(saveButton)
		b.await(pageSaved)
		if got := n.RawText("Page"); got != "an hour of work\n" {
			t.Errorf("saved %q", got)
		}
	})
}

// TestBrowserLostAnswer: the node saves, its answer is lost, and the text is corrected
// before it is sent again. It is there once.
func TestBrowserLostAnswer(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n\ntwo\n")
		var fault atomic.Int32
		through := &harness.Node{Address: proxyTo(t, n, &fault)}
		b.editor(through, "Page")
		b.write("two", "two\n\nA paragrph of mine.")
		fault.Store(loseAnswer)
		b.holdClock() // or a slow machine would begin to type during a try
		b.click(saveButton)
		b.await(`document.querySelector("[data-unsaved]").textContent.includes("no answer from this node")`)
		b.write("paragrph", "paragraph")
		fault.Store(passSaves)
		b.advanceClock(time.Minute)
		b.await(pageSaved)
		if got := n.RawText("Page"); got != "one\n\ntwo\n\nA paragraph of mine.\n" {
			t.Errorf("saved %q", got)
		}
	})
}

// TestBrowserBack: the editor that the back button brings does not undo what others did
// since.
func TestBrowserBack(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n\ntwo\n\nthree\n")
		b.editor(n, "Page")
		b.write("one", "ONE")
		b.click(saveButton)
		b.await(pageSaved)
		n.MustPut("Page", "ONE\n\ntwo\n\nTHREE\n")
		b.do(chromedp.NavigateBack())
		b.write("two", "TWO")
		b.click(saveButton)
		b.await(pageSaved)
		if got := n.RawText("Page"); got != "ONE\n\nTWO\n\nTHREE\n" {
			t.Errorf("saved %q", got)
		}
	})
}

// TestBrowserMovedDraft: a draft follows its page to the new name.
func TestBrowserMovedDraft(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Old", "one\n\ntwo\n")
		b.editor(n, "Old")
		b.write("one", "ONE")
		b.do(chromedp.Navigate("about:blank"))
		if status, text, err := n.Do("POST", "/-/api/v1/move", harness.JSONBody, strings.NewReader(`{"from":"Old","to":"New"}`)); err != nil || status != 201 {
			t.Fatalf("move: %d %s %v", status, text, err)
		}
		n.MustPut("New", "one\n\nTWO\n")
		b.draft(n, "Old", "ONE\n\ntwo\n")
		b.click(saveButton)
		b.await(pageSaved)
		if got := n.RawText("New"); got != "ONE\n\nTWO\n" {
			t.Errorf("saved %q", got)
		}
	})
}

// holdClock stops the timers that the page sets from now on. They run only through advanceClock.
func (b *browser) holdClock() {
	b.t.Helper()
	b.script(`const timers = new Map(), clear = clearTimeout;
		let now = performance.now(), lastID = 1e9;
		performance.now = () => now;
		window.setTimeout = (run, delay = 0, ...args) => (timers.set(++lastID, { due: now + delay, run, args }), lastID);
		window.clearTimeout = (id) => timers.delete(id) || clear(id);
		window.advanceClock = (by) => {
			now += by;
			for (const [id, { due, run, args }] of [...timers]) if (due <= now && timers.delete(id)) run(...args);
		}`)
}

func (b *browser) advanceClock(by time.Duration) {
	b.t.Helper()
	b.script(fmt.Sprintf(`advanceClock(%d)`, by.Milliseconds()))
}

// TestBrowserRetryWaitsForTyping: a try that succeeds in the middle of a word takes no key away.
func TestBrowserRetryWaitsForTyping(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n")
		b.editor(n, "Page")
		n.Kill()
		b.holdClock()
		b.click(saveButton)
		b.awaitText("Trying again in 2 seconds")
		n.Start().AwaitReady()
		b.write("one", "s")
		for _, key := range "lowly" {
			b.advanceClock(time.Second)
			b.typeText(string(key))
		}
		b.advanceClock(time.Minute)
		b.await(pageSaved)
		wantPageText(n, "Page", "slowly\n")
	})
}

// TestProxyEndsWithItsTest: a test that leaves an event stream open still comes to its end.
func TestProxyEndsWithItsTest(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	client := http.Client{Timeout: timing.Patience}
	var stream io.ReadCloser
	opened := t.Run("open", func(t *testing.T) {
		response, err := client.Get("http://" + proxyTo(t, n, new(atomic.Int32)) + "/-/api/v1/events")
		harness.NoError(t, err)
		stream = response.Body
	})
	if !opened {
		return
	}
	defer stream.Close()
	if _, err := io.Copy(io.Discard, stream); os.IsTimeout(err) {
		t.Error("the proxy has waited for its client")
	}
}
