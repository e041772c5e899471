//go:build browser

package browser

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// browser is a window of a headless Chromium, with cookies, storage and cache of its own.
type browser struct {
	t      testing.TB
	ctx    context.Context
	choice string // the editor that its user has chosen: "visual" or "markdown"
}

// newBrowser returns a browser whose user has chosen the textarea.
func newBrowser(t testing.TB) *browser {
	t.Helper()
	b := newDefaultBrowser(t)
	b.choice = "markdown"
	b.beforeEachPage(`try { localStorage["erwik editor"] ??= "markdown"; } catch { /* a frame without storage */ }`)
	return b
}

// beforeEachPage runs a script before those of each later page.
func (b *browser) beforeEachPage(script string) {
	b.t.Helper()
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
		return err
	}))
}

// newDefaultBrowser returns a browser whose user has chosen no editor, and so gets the visual one.
func newDefaultBrowser(t testing.TB) *browser {
	t.Helper()
	shared, err := chromium.get()
	if err != nil {
		t.Fatalf("start Chromium: %v", err)
	}
	ctx, end := chromedp.NewContext(shared, chromedp.WithNewBrowserContext())
	t.Cleanup(end)
	if err := chromedp.Do(ctx, chromedp.Navigate("about:blank")); err != nil {
		t.Fatalf("open a window: %v", err)
	}
	return &browser{t: t, ctx: ctx, choice: "visual"}
}

// do runs actions, each of which must be possible within the patience of a test.
func (b *browser) do(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	for i, action := range actions {
		ctx, cancel := context.WithTimeout(b.ctx, timing.Patience)
		err := chromedp.Do(ctx, action)
		// While a page loads, the browser renumbers its nodes. An action with an old number has done nothing.
		for err != nil && ctx.Err() == nil && strings.Contains(strings.ToLower(err.Error()), "node with given id") {
			timing.Pause(20 * time.Millisecond)
			err = chromedp.Do(ctx, action)
		}
		cancel()
		if err != nil {
			b.t.Fatalf("browser, step %d: %v\n%s", i+1, err, shownPage{b})
		}
	}
}

// evaluate returns the value of a JavaScript expression.
func evaluate[T any](b *browser, expression string) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, timing.Patience)
	defer cancel()
	value, err := chromedp.Run(ctx, chromedp.Evaluate[T](expression))
	if err != nil {
		b.t.Fatalf("evaluate %s: %v", expression, err)
	}
	return value
}

// await waits until a JavaScript condition holds, on this page or on a next one.
func (b *browser) await(condition string) {
	b.t.Helper()
	timing.Eventually(b.t, condition, func() error {
		ctx, cancel := context.WithTimeout(b.ctx, timing.Patience)
		defer cancel()
		// An error means that the page is just being replaced, or lacks an element so far.
		holds, err := chromedp.Run(ctx, chromedp.Evaluate[bool]("Boolean("+condition+")"))
		if err == nil && holds {
			return nil
		}
		return errors.Join(err, shownPage{b})
	})
}

// shownPage is an error that tells what a browser shows. It asks only when it is printed, not at each poll.
type shownPage struct{ b *browser }

func (p shownPage) Error() string {
	return evaluate[string](p.b, `location.href + "\n" + document.body.innerText`)
}

const (
	saveButton = `button[value=save]`
	pageSaved  = `document.querySelector("[data-toast]")`
)

// visit opens a page, and waits for a text.
func (b *browser) visit(n *harness.Node, path, text string) {
	b.t.Helper()
	b.do(chromedp.Navigate("http://" + n.Address + path))
	b.awaitText(text)
}

func (b *browser) awaitText(text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`document.readyState === "complete" && document.body.innerText.includes(%q)`, text))
}

// submit fills fields, given as names and values, presses the main button, and waits for a text.
func (b *browser) submit(text string, fields ...string) {
	b.t.Helper()
	for field := range slices.Chunk(fields, 2) {
		evaluate[string](b, fmt.Sprintf(`document.querySelector("main [name=%s]").value = %q`, field[0], field[1]))
	}
	b.script(`document.querySelector("main button.go").click()`) // a banner may move it away from a pointer
	b.awaitText(text)
}

func (b *browser) script(statements string) {
	b.t.Helper()
	evaluate[bool](b, "{"+statements+"}; true")
}

// startServer is httptest.NewServer with requests that end with the test. Close would otherwise wait for ever for
// the event stream of a page that is still open.
func startServer(t testing.TB, handler http.Handler) *httptest.Server {
	server := httptest.NewUnstartedServer(handler)
	server.Config.BaseContext = func(net.Listener) context.Context { return t.Context() }
	server.Start()
	return server
}
