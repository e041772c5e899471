//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// awaitChosen waits until Enter would take the offer with a label.
func (b *browser) awaitChosen(label string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`[...document.querySelectorAll("[role=option][aria-selected=true]")].some((o) => o.checkVisibility() && o.firstChild.data === %q)`, label))
}

func TestBrowserGivesOneselfATask(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Todo", "- [ ] milk\n")
		b.signUp(n, "ann")
		n.AddUser("anna", "editor")
		b.editor(n, "Todo")
		b.write("milk", "milk @an")
		b.awaitChosen("anna")
		b.keys("n")
		b.awaitChosen("ann")
		b.keys("\rbuys")
		b.awaitWritten("- [ ] milk @ann buys\n")
	})
}

func TestBrowserOffersNewPage(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Plans", "one\n")
		b.editor(n, "Plans")
		b.write("one", "See [[Boat trip")
		b.awaitChosen("Link to the new page “Boat trip”")
		b.keys("\r and [[plans")
		b.awaitChosen("Plans")
		b.await(`![...document.querySelectorAll("[role=option]")].some((o) => o.checkVisibility() && o.textContent.includes("new page"))`)
		b.keys("\r")
		b.awaitWritten("See [[Boat trip]] and [[Plans]]\n")
	})
}

func TestBrowserInsertShowsKeysOnlyWithKeyboard(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Plans", "one\n")
	for b, want := range map[*browser]bool{newPhone(t, 390): false, newDefaultBrowser(t): true} {
		b.editor(n, "Plans")
		b.script(`[...document.querySelectorAll(".v-editor .tools button")].find((b) => (b.ariaLabel || b.textContent).trim() === "Insert").click()`)
		b.await(`document.querySelector(".v-menu:not([hidden])")`)
		if got := evaluate[bool](b, `document.querySelector(".v-menu:not([hidden])").textContent.includes("Ctrl")`); got != want {
			t.Errorf("the menu shows keys: got %v, want %v", got, want)
		}
	}
}

func TestBrowserReadersHaveOneLineBesidePreview(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Projects/Apollo", "one\n")
	b.signUp(n, "ann")
	n.Restrict("Projects", "ann", "ann")
	b.do(chromedp.EmulateViewport(1280, 900))
	b.editor(n, "Projects/Apollo")
	b.await(`document.querySelector("[data-preview]").checkVisibility()`)
	if got := evaluate[float64](b, `document.querySelector("[data-readers]").offsetHeight`); got > 30 {
		t.Errorf("who can read the page takes %v px, want one line", got)
	}
	b.inspectShown("readers-markdown")
}
