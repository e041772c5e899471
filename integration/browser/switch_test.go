//go:build browser

package browser

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

const (
	showsVisual   = `document.querySelector(".is-visual .visual [contenteditable]")?.checkVisibility()`
	showsMarkdown = `document.querySelector("[data-use=markdown]")?.ariaPressed === "true" && document.querySelector("textarea").checkVisibility()`
)

// use presses a side of the switch: "visual" or "markdown".
func (b *browser) use(editor string) {
	b.t.Helper()
	timing.Until(b.t, "the click hits its button", func() bool { // which moves when the preview comes or goes
		b.click("[data-use=" + editor + "]")
		return evaluate[string](b, `localStorage["erwik editor"] ?? ""`) == editor
	})
	b.choice = editor
	b.await(map[string]string{"visual": showsVisual, "markdown": showsMarkdown}[editor])
}

// selectWords selects words in the textarea, and then goes on in an editor.
func (b *browser) selectWords(words, editor string) {
	b.t.Helper()
	b.use("markdown")
	b.script(fmt.Sprintf(`const text = document.querySelector("textarea"), at = text.value.indexOf(%q); text.setSelectionRange(at, at + %[1]q.length)`, words))
	b.use(editor)
}

// TestBrowserSwitch: the switch keeps text and cursor, is remembered, and works offline.
func TestBrowserSwitch(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Page", "one **two** three\n")
	b.keepOffline(n, "Page", "three")
	const loaded = `performance.getEntriesByType("resource").some((r) => r.name.endsWith(%q))`
	if evaluate[bool](b, fmt.Sprintf(loaded, "visual.js")) {
		t.Error("a reader loads the visual editor")
	}
	b.visit(n, "/Page?edit", "Visual")
	b.await(showsVisual + ` && document.querySelector(".visual").contains(document.activeElement)`)
	b.do(chromedp.KeyEvent("zero "))
	b.awaitText("Draft kept")
	if evaluate[bool](b, fmt.Sprintf(loaded, "preview")) {
		t.Error("the visual editor asks for a preview")
	}
	b.use("markdown")
	b.do(chromedp.KeyEvent("and "))
	b.use("visual")
	b.do(chromedp.KeyEvent("then "))
	b.use("markdown")
	b.draft(n, "Page", "zero and then one **two** three\n")
	b.await(showsMarkdown)

	b.awaitWorker(`state.shellParts.some((part) => part.endsWith("visual.js"))`)
	n.Kill()
	b.draft(n, "Page", "zero and then one **two** three\n")
	b.selectWords("three", "visual")
	b.do(chromedp.KeyEvent("four"))
	b.inspectShown("offline-visual")
	b.script(`document.querySelector("main button.go").click()`)
	b.awaitText("1 edit waits")
	n.Start()
	b.awaitText("Your edits are saved")
	wantPageText(n, "Page", "zero and then one **two** four\n")
}

// TestBrowserVisualLoadsLate: the textarea stands in while the script fails or is on its way, and no key is lost.
func TestBrowserVisualLoadsLate(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	pass := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.Address})
	released, release := context.WithCancel(t.Context())
	var fails atomic.Bool
	proxy := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/visual.js") {
			if fails.Load() {
				http.Error(w, "not now", http.StatusBadGateway)
				return
			}
			<-released.Done()
		}
		pass.ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		proxy.CloseClientConnections()
		proxy.Close()
	})
	fails.Store(true)
	b.visit(&harness.Node{Address: strings.TrimPrefix(proxy.URL, "http://")}, "/Page?edit", "The visual editor did not load")
	b.await(showsMarkdown)
	fails.Store(false)
	b.click("[data-use=visual]")
	b.do(chromedp.KeyEvent("early"))
	release()
	b.await(showsVisual)
	b.do(chromedp.KeyEvent(" and late"))
	b.click(saveButton)
	b.await(pageSaved)
	wantPageText(n, "Page", "early and late\n")
}

// TestBrowserVisualObjects: a page that the visual editor cannot take opens as Markdown, with the reason. The choice stays.
func TestBrowserVisualObjects(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Deep", strings.Repeat("> ", 50)+"word\n")
	b.visit(n, "/Deep?edit", "nested too deeply")
	b.await(showsMarkdown)
	b.visit(n, "/Flat?edit", "Visual")
	b.await(showsVisual)
}

// TestBrowserWithoutVisual: a build without npm has no address for the script, and says so once.
func TestBrowserWithoutVisual(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	b.beforeEachPage(`document.addEventListener("readystatechange", () => { document.querySelector(".visual").dataset.visualScript = ""; })`)
	b.visit(n, "/Page?edit", "This build of erwik has no visual editor")
	b.visit(n, "/Other?edit", "New page: Other")
	b.await(showsMarkdown + ` && document.querySelector("[data-switch]").hidden && document.querySelector("[data-why-markdown]").hidden`)
}

// TestBrowserVisualPaste: formatted text and files arrive in the visual editor, in the order of their pasting.
func TestBrowserVisualPaste(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	b.visit(n, "/Page?edit", "Visual")
	b.await(showsVisual)
	b.holdRequests("convert")
	b.do(chromedp.KeyEvent("Pay "))
	b.paste("text/html", "<s>500</s> or 10<sup>2</sup>", "text/plain", "500 or 102")
	b.do(chromedp.KeyEvent(" now"))
	b.awaitText("You can go on writing")
	b.script("release()")
	b.awaitWritten("Pay ~~500~~ or 10<sup>2</sup> now")
	b.script(`const clipboardData = new DataTransfer();
		for (const name of ["a.png", "b.png"]) clipboardData.items.add(new File([name], name, { type: "image/png" }));
		document.activeElement.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }))`)
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.RawText("Page"); !regexp.MustCompile(`^Pay ~~500~~ or 10<sup>2</sup> now\s*!\[\[Page/a.png]]\s*!\[\[Page/b.png]]\n+$`).MatchString(got) {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserVisualConflict: markers are resolved in the textarea, and then the visual editor is back.
func TestBrowserVisualConflict(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Page", "Milk\n")
	b.visit(n, "/Page?edit", "Visual")
	b.selectWords("Milk", "visual")
	b.do(chromedp.KeyEvent("Soy"))
	n.MustPut("Page", "Oats\n", "current")
	b.click("[data-news] button")
	b.awaitText("Saving will ask you")
	b.click(saveButton)
	b.click(".picks > button")
	b.await(showsMarkdown)
	b.click(".pick label:nth-of-type(2)")
	b.await(showsVisual)
	b.click(saveButton)
	b.await(pageSaved)
	wantPageText(n, "Page", "Soy\n")
}

// TestBrowserMergeIn: another's edit comes into the text, the cursor stays, and Undo does not take that edit back.
func TestBrowserMergeIn(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n, editor := harness.NewNode(t, "e1").Start().AwaitReady(), b.choice
		n.MustPut("Page", "one\n\ntwo\n\nthree\n")
		b.visit(n, "/Page?edit", "Save")
		b.selectWords("two", editor)
		b.do(chromedp.KeyEvent("mine"))
		n.MustPut("Page", "one and more\n\ntwo\n\nTHREE\n", "current")
		b.awaitText("Merge it in now")
		b.click("[data-news] button")
		b.awaitText("Their edit is merged")
		b.do(chromedp.KeyEvent(" too"))
		b.awaitWritten("one and more\n\nmine too\n\nTHREE\n")
		for range 12 {
			b.do(chromedp.KeyEvent("z", chromedp.KeyModifiers(kb.ModifierCtrl)))
		}
		b.selectWords("THREE", editor) // this is no conflict, because the base has moved
		b.do(chromedp.KeyEvent("3"))
		b.click(saveButton)
		b.await(pageSaved)
		wantPageText(n, "Page", map[string]string{"markdown": "one and more\n\nmine\n\n3\n", "visual": "one and more\n\ntwo\n\n3\n"}[editor])
	})
}

// TestBrowserSavesOnlyTheEdit: the ends of a page stay as they are.
func TestBrowserSavesOnlyTheEdit(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n, editor := harness.NewNode(t, "e1").Start().AwaitReady(), b.choice
		for i, text := range []string{"one word", "\n\none word\n", "one word\n\n\n"} {
			page := fmt.Sprint("Page", i)
			n.MustPut(page, text)
			b.visit(n, "/"+page+"?edit", "Visual")
			b.use(editor)
			b.click(saveButton)
			b.await(pageSaved)
			if _, history, err := n.Do("GET", "/-/api/v1/history/"+page, nil, nil); strings.Count(string(history), `"author"`) != 1 {
				t.Errorf("saving %q as it is has made a commit: %s %v", text, history, err)
			}
			b.visit(n, "/"+page+"?edit", "Visual")
			b.selectWords("word", editor)
			b.do(chromedp.KeyEvent("thing"))
			b.click(saveButton)
			b.await(pageSaved)
			wantPageText(n, page, strings.Replace(text, "word", "thing", 1))
		}
	})
}
