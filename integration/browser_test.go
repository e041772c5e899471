package integration

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/internal/lib/timing"
)

// browser is a window of a headless Chromium, with cookies, storage and cache of its own.
type browser struct {
	t   testing.TB
	ctx context.Context
}

// newBrowser returns a browser whose user has chosen the textarea.
func newBrowser(t testing.TB) *browser {
	t.Helper()
	b := newDefaultBrowser(t)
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
	return &browser{t, ctx}
}

// do runs actions, each of which must be possible within the patience of a test.
func (b *browser) do(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	for i, action := range actions {
		ctx, cancel := context.WithTimeout(b.ctx, patience)
		err := chromedp.Do(ctx, action)
		// While a page loads, the browser renumbers its nodes. An action with an old number has done nothing.
		for err != nil && ctx.Err() == nil && strings.Contains(strings.ToLower(err.Error()), "node with given id") {
			timing.Pause(20 * time.Millisecond)
			err = chromedp.Do(ctx, action)
		}
		cancel()
		if err != nil {
			b.t.Fatalf("browser, step %d: %v\n%s", i+1, err, evaluate[string](b, `location.href + "\n" + document.body.innerText`))
		}
	}
}

// evaluate returns the value of a JavaScript expression.
func evaluate[T any](b *browser, expression string) T {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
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
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	again := time.NewTicker(20 * time.Millisecond)
	defer again.Stop()
	for {
		// An error means that the page is just being replaced.
		if holds, err := chromedp.Run(ctx, chromedp.Evaluate[bool]("Boolean("+condition+")")); err == nil && holds {
			return
		}
		select {
		case <-again.C:
		case <-ctx.Done():
			b.t.Fatalf("%s does not come true on\n%s", condition, evaluate[string](b, `location.href + "\n" + document.body.innerText`))
		}
	}
}

// editor opens the editor of a page and returns the text in it.
func (b *browser) editor(n *node, page string) string {
	b.t.Helper()
	b.do(chromedp.Navigate("http://"+n.address+"/"+page+"?edit"), chromedp.WaitVisible(chromedp.CSS("textarea")))
	return b.written()
}

// draft opens the editor of a page and waits until it has a text.
func (b *browser) draft(n *node, page, want string) {
	b.t.Helper()
	b.editor(n, page)
	b.await(fmt.Sprintf(`document.querySelector("textarea").value === %q`, want))
}

func (b *browser) written() string {
	b.t.Helper()
	return evaluate[string](b, `document.querySelector("textarea").value`)
}

// write replaces a part of the text in the editor, as typing does.
func (b *browser) write(old, new string) {
	b.t.Helper()
	text := b.written()
	at := strings.Index(text, old)
	if at < 0 {
		b.t.Fatalf("the editor has no %q: %q", old, text)
	}
	b.do(chromedp.Focus(chromedp.CSS("textarea")),
		chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`document.querySelector("textarea").setSelectionRange(%d, %d)`, at, at+len(old))))
	if new == "" {
		b.do(chromedp.KeyEvent("\b"))
		return
	}
	b.do(chromedp.KeyEvent(strings.ReplaceAll(new, "\n", "\r")))
}

// rawText returns the text of a page as the node has it.
func (n *node) rawText(page string) string {
	n.t.Helper()
	status, text, err := n.do("GET", "/"+page+".md", nil, nil)
	if err != nil || status != 200 {
		n.t.Fatalf("GET %s.md: %d, %v", page, status, err)
	}
	return string(text)
}

func (b *browser) click(selector string) {
	b.t.Helper()
	b.do(chromedp.Click(chromedp.CSS(selector), chromedp.NodeVisible))
}

const (
	saveButton = `button[value=save]`
	pageSaved  = `document.querySelector("[data-toast]")`
)

// TestBrowserConflict: Ann and Bob change one line, and Ann another one. Bob saves
// twice, and Ann's other change stays.
func TestBrowserConflict(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("List", "Milk\n\nBread\n\nEggs\n")
	ann, bob := newBrowser(t), newBrowser(t)
	ann.editor(n, "List")
	bob.editor(n, "List")
	ann.write("Milk", "Oat milk")
	ann.write("Eggs", "Ten eggs")
	ann.do(chromedp.SetValue(chromedp.CSS(`input[name=author]`), "Ann"))
	ann.click(saveButton)
	ann.await(pageSaved)

	bob.write("Milk", "Soy milk")
	bob.click(saveButton)
	bob.await(`document.querySelector(".callout")?.textContent.includes("Ann changed the same lines")`)
	bob.click(saveButton)
	bob.await(`document.querySelector(".callout")?.textContent.includes("you have not chosen")`)
	bob.await(`document.querySelector(".pick b")?.textContent === "Ann’s"`)
	bob.click(`.picks > button`) // Edit the text instead
	text := bob.written()
	for _, want := range []string{"Oat milk", "Soy milk", "Ten eggs", "Bread"} {
		if !strings.Contains(text, want) {
			t.Errorf("the editor lacks %q: %q", want, text)
		}
	}
	end := strings.Index(text, "\n\nBread")
	bob.write(text[:end], "Soy and oat milk")
	bob.click(saveButton)
	bob.await(pageSaved)
	if got := n.rawText("List"); got != "Soy and oat milk\n\nBread\n\nTen eggs\n" {
		t.Errorf("saved %q", got)
	}

	// A merge that would say one thing twice is a choice, too.
	bob.editor(n, "List")
	n.mustPut("List", "Soy and oat milk\n\nBread\n\nTen eggs\n\nBring two bags.\n")
	bob.write("Ten eggs", "Ten eggs\n\nBring two large bags.")
	bob.click(saveButton)
	bob.await(`document.querySelector(".callout")?.textContent.includes("nearly the same text")`)
	bob.click(`.pick label:nth-of-type(2) input`) // Yours
	bob.click(saveButton)
	bob.await(pageSaved)
	if got := n.rawText("List"); got != "Soy and oat milk\n\nBread\n\nTen eggs\n\nBring two large bags.\n" {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserDraft: a text that was not saved is back when the editor is opened again,
// and typing does not destroy it.
func TestBrowserDraft(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Page", "one\n\ntwo\n\nthree\n")
	b := newBrowser(t)
	b.editor(n, "Page")
	b.write("one", "an hour of work")
	b.draft(n, "Page", "an hour of work\n\ntwo\n\nthree\n")
	b.write("work", "hard work")
	b.draft(n, "Page", "an hour of hard work\n\ntwo\n\nthree\n")
	n.mustPut("Page", "one\n\ntwo\n\nby somebody else\n", "current")
	b.draft(n, "Page", "an hour of hard work\n\ntwo\n\nthree\n") // of an older version
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.rawText("Page"); got != "an hour of hard work\n\ntwo\n\nby somebody else\n" {
		t.Errorf("saved %q", got)
	}
	b.editor(n, "Page")
	b.write("hour", "day")
	b.editor(n, "Page")
	b.click(`[data-restored] button`)                                               // Discard draft
	evaluate[bool](b, `(drafts.of("Page").then(() => window.stored = true), true)`) // it follows the deletion
	b.await(`window.stored === true`)
	if got := b.editor(n, "Page"); got != "an hour of hard work\n\ntwo\n\nby somebody else\n" {
		t.Errorf("after the draft was discarded the editor holds %q", got)
	}
}

// TestBrowserNodeDown: a save that gets no answer is repeated until the node is back.
func TestBrowserNodeDown(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Page", "one\n")
	b := newBrowser(t)
	b.editor(n, "Page")
	b.write("one", "two")
	n.kill()
	b.click(saveButton)
	b.await(`document.querySelector("[data-unsaved]").textContent.includes("no answer from this node")`)
	b.write("two", "two and three")
	n.start().awaitReady()
	b.await(pageSaved)
	if got := n.rawText("Page"); got != "two and three\n" {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserDelete: deleting asks, and one click undoes it.
func TestBrowserDelete(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Page", "one\n")
	b := newBrowser(t)
	b.editor(n, "Page")
	b.click(`a[href$="?delete"]`)
	b.click(`button[value=delete]`)
	b.await(`document.body.textContent.includes("deleted this page")`)
	b.click(`button[value=restore]`)
	b.await(`document.querySelector("article")?.textContent.includes("one")`)
}

// TestBrowserCancel: Cancel discards the draft, and Undo brings it back.
func TestBrowserCancel(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	n.mustPut("Page", "one\n")
	b := newBrowser(t)
	b.editor(n, "Page")
	b.write("one", "nonsense")
	b.click(`[data-cancel]`)
	b.click(`[data-toast] button`) // Undo
	b.await(`document.querySelector("textarea")?.value === "nonsense\n"`)
	b.click(`[data-cancel]`)
	b.await(pageSaved)
	if got := b.editor(n, "Page"); got != "one\n" {
		t.Errorf("after Cancel the editor holds %q", got)
	}
}

// TestBrowserElsewhere: while Bob writes, Ann saves the same page, and his editor says so. Then his
// node ends, and he saves his text on the other one. The first node does not offer the old draft as unsaved.
func TestBrowserElsewhere(t *testing.T) {
	nodes := mesh(t, "elm", "oak")
	elm, oak := nodes[0], nodes[1]
	elm.mustPut("Page", "one\n\ntwo\n\nthree\n")
	awaitEqual(t, nodes...)
	b := newBrowser(t)
	b.editor(elm, "Page")
	b.await(`document.querySelector("[data-nodes]").textContent === "2 of 2 nodes in sync"`)
	b.write("one", "ONE & <more>")
	elm.mustPut("Page", "one\n\ntwo\n\nTHREE\n", "current")
	b.await(`document.querySelector("[data-news]").textContent.includes("has just saved this page")`)
	awaitEqual(t, nodes...)
	elm.kill()
	b.click(saveButton)
	b.click(`[data-elsewhere] a`)
	b.await(`location.host === "` + oak.address + `" && document.querySelector("textarea")?.value.includes("ONE")`)
	b.click(saveButton)
	b.await(pageSaved)
	if got := oak.rawText("Page"); got != "ONE & <more>\n\ntwo\n\nTHREE\n" {
		t.Errorf("saved %q", got)
	}
	b.click(`[data-toast] a`) // See what changed
	b.await(`document.querySelector(".lines .add")?.textContent.includes("THREE")`)

	elm.start().awaitReady()
	awaitEqual(t, nodes...)
	b.editor(elm, "Page")
	b.await(`document.querySelector("[data-restored]").textContent.includes("went to oak")`)
	if got := b.written(); got != oak.rawText("Page") {
		t.Errorf("the editor of the first node holds %q", got)
	}
	b.click(`[data-restored] button`)
	b.await(`document.querySelector("textarea").value.endsWith("three\n")`)
}
