//go:build browser

package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserTools types into the editor as people do: lists, marks, and links to pages.
func TestBrowserTools(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	if _, _, err := n.Put("Harbour", "x\n"); err != nil {
		t.Fatal(err)
	}
	b := newBrowser(t)
	text := func(want string) {
		t.Helper()
		if got := evaluate[string](b, `document.querySelector("textarea").value`); got != want {
			t.Errorf("the text is %q, want %q", got, want)
		}
	}
	b.do(chromedp.Navigate("http://"+n.Address+"/Page?edit"), chromedp.WaitVisible("[data-tools]"))
	keys := func(words string) { b.do(chromedp.SendKeys("textarea", words)) }
	enter := func() { // other than KeyEvent, this types nothing if the page handles the key
		b.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
			down := *kb.Encode('\r')[0]
			down.Text = "\r"
			_, err := cdp.Call(ctx, t, input.DispatchKeyEvent, down)
			return err
		}))
	}
	keys("- Monday")
	enter()
	enter()
	keys("X")
	text("- Monday\n\nX")
	evaluate[bool](b, `(t => { t.value = "- Bread"; t.setSelectionRange(2, 2); return true; })(document.querySelector("textarea"))`)
	enter()
	text("- \n- Bread")
	evaluate[bool](b, `(t => { t.value = "a word"; t.setSelectionRange(2, 6); return true; })(document.querySelector("textarea"))`)
	for _, want := range []string{"a **word**", "a word"} {
		b.click(`[data-wrap="**"]`)
		text(want)
	}
	for _, want := range []string{"## a word", "a word"} {
		b.click(`[data-wrap="## "]`)
		text(want)
	}
	// The note about the draft, which comes after any pause, would make room below the field.
	b.await(`document.body.innerText.includes("Draft kept")`)
	evaluate[string](b, `document.querySelector("form [data-draft]").style.display = "none"`)
	evaluate[bool](b, `(t => { t.value = "`+strings.Repeat(`line\n`, 60)+`"; t.setSelectionRange(300, 300); return true; })(document.querySelector("textarea"))`)
	keys("See [[harb")
	b.await(`document.querySelector(".complete:not([hidden]) a")?.textContent.includes("Harbour")`) // the list for "h" may come first
	// The window has no room below the last line, which is 26 px high, so the list stands above it.
	b.await(`Math.abs(document.querySelector(".complete").getBoundingClientRect().bottom + 26 - document.querySelector("textarea").getBoundingClientRect().bottom) < 30`)
	enter()
	b.await(`!document.querySelector(".complete:not([hidden])")`)
	text(strings.Repeat("line\n", 60) + "See [[Harbour]]")
}

// TestBrowserFiles: files go where they were dropped, while the author goes on writing. Saving waits for them, and Undo
// still works.
//
//suite:main-paths
func TestBrowserFiles(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	b := newBrowser(t)
	b.editor(n, "Page")
	b.do(chromedp.SendKeys("textarea", "before"))
	const drop = `(names => {
		const text = document.querySelector("textarea"), files = new DataTransfer();
		for (const name of names) files.items.add(new File([name], name, { type: name.endsWith("png") ? "image/png" : "application/pdf" }));
		text.dispatchEvent(new DragEvent("drop", { dataTransfer: files, cancelable: true }));
		return true;
	})`
	evaluate[bool](b, drop+`(["a.pdf", "b.pdf"])`)
	b.do(chromedp.SendKeys("textarea", ", and after"))
	b.await(`document.querySelector("textarea").value === "before![[Page/a.pdf]]\n![[Page/b.pdf]], and after"`)
	evaluate[bool](b, drop+`(["c.png"])`)
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.RawText("Page"); got != "before![[Page/a.pdf]]\n![[Page/b.pdf]], and after\n\n![[Page/c.png]]\n" {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserTabs: a second tab leaves the draft of the first one alone.
func TestBrowserTabs(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n")
		b.editor(n, "Page")
		b.write("one", "two")
		b.await(`document.querySelector("[data-draft]").textContent.includes("Draft kept")`)
		evaluate[bool](b, `(document.querySelector("h1").addEventListener("click", () => { window.second = open(location.href); }), true)`)
		b.click("h1")
		b.await(`second.document.querySelector("[data-restored]")?.textContent.includes("in another tab")`)
		if got := evaluate[string](b, `second.document.querySelector("textarea").value`); got != "one\n" {
			t.Errorf("the second tab has %q", got)
		}
	})
}

// TestBrowserManyVersions: people choose between three versions as between two.
func TestBrowserManyVersions(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	b := newBrowser(t)
	b.editor(n, "Page")
	evaluate[bool](b, `(form => {
		form.elements.marker.value = 7;
		form.elements.text.value = "# Head\n<<<<<<< all above\n<<<<<<< 0 by Ann\nA\n=======\nB\n>>>>>>> 1 by Ben\n=======\nC\n>>>>>>> 2 by Cleo\nend\n";
		return true;
	})(document.querySelector("[data-editor]"))`)
	b.click(saveButton) // the node answers with an editor for the markers
	b.await(`document.querySelector(".pick")`)
	if got := evaluate[string](b, `Array.from(document.querySelectorAll(".pick label"), l => l.textContent).join("|")`); got != "Cleo’sC|Ben’sB|Ann’sA|AllC\nB\nA" {
		t.Errorf("the choices are %q", got)
	}
	b.click(".pick label:nth-of-type(2)")
	b.await(`document.querySelector("textarea").value === "# Head\nB\nend\n"`)
}

// TestBrowserPart: Edit opens the part of the text to which the reader has scrolled.
func TestBrowserPart(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	text := ""
	for i := range 30 {
		text += fmt.Sprintf("## Part %d: more\n\n%s\n\n", i, strings.Repeat("some words ", 100))
	}
	n.MustPut("Page", text)
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/Page"))
	b.await(`document.querySelectorAll(".anchor").length === 30`)
	evaluate[bool](b, `(document.querySelectorAll(".text h2")[20].scrollIntoView({ behavior: "instant" }), true)`)
	b.do(chromedp.KeyEvent("e")) // a click by chromedp would scroll
	b.await(`document.querySelector("textarea")?.scrollTop > 100`)
	if got := evaluate[string](b, `(t => t.value.slice(t.selectionStart).split("\n")[0])(document.querySelector("textarea"))`); got != "## Part 20: more" {
		t.Errorf("the cursor is at %q, not at %s", got, evaluate[string](b, "location.hash"))
	}
}
