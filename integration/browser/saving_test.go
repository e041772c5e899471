//go:build browser

package browser

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserConflict: Ann and Bob change one line, and Ann another one. Bob saves
// twice, and Ann's other change stays.
//
//suite:main-paths
func TestBrowserConflict(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("List", "Milk\n\nBread\n\nEggs\n")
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
	if got := n.RawText("List"); got != "Soy and oat milk\n\nBread\n\nTen eggs\n" {
		t.Errorf("saved %q", got)
	}

	// A merge that would say one thing twice is a choice, too.
	bob.editor(n, "List")
	n.MustPut("List", "Soy and oat milk\n\nBread\n\nTen eggs\n\nBring two bags.\n")
	bob.write("Ten eggs", "Ten eggs\n\nBring two large bags.")
	bob.click(saveButton)
	bob.await(`document.querySelector(".callout")?.textContent.includes("nearly the same text")`)
	bob.click(`.pick label:nth-of-type(2) input`) // Yours
	bob.click(saveButton)
	bob.await(pageSaved)
	if got := n.RawText("List"); got != "Soy and oat milk\n\nBread\n\nTen eggs\n\nBring two large bags.\n" {
		t.Errorf("saved %q", got)
	}
}

// TestBrowserDraft: a text that was not saved is back when the editor is opened again,
// and typing does not destroy it.
//
//suite:main-paths
func TestBrowserDraft(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n\ntwo\n\nthree\n")
		b.editor(n, "Page")
		b.write("one", "an hour of work")
		b.draft(n, "Page", "an hour of work\n\ntwo\n\nthree\n")
		b.write("work", "hard work")
		b.draft(n, "Page", "an hour of hard work\n\ntwo\n\nthree\n")
		n.MustPut("Page", "one\n\ntwo\n\nby somebody else\n", "current")
		b.draft(n, "Page", "an hour of hard work\n\ntwo\n\nthree\n") // of an older version
		b.click(saveButton)
		b.await(pageSaved)
		if got := n.RawText("Page"); got != "an hour of hard work\n\ntwo\n\nby somebody else\n" {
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
	})
}

// TestBrowserNodeDown: a save that gets no answer is repeated until the node is back.
//
//suite:main-paths
func TestBrowserNodeDown(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n")
		b.editor(n, "Page")
		b.write("one", "two")
		n.Kill()
		b.holdClock() // or a slow machine would begin to type during a try
		b.click(saveButton)
		b.await(`document.querySelector("[data-unsaved]").textContent.includes("no answer from this node")`)
		b.write("two", "two and three")
		b.advanceClock(time.Minute)
		b.awaitText("Trying again in 4 seconds")
		n.Start().AwaitReady()
		b.advanceClock(time.Minute)
		b.await(pageSaved)
		if got := n.RawText("Page"); got != "two and three\n" {
			t.Errorf("saved %q", got)
		}
	})
}

// TestBrowserDelete: deleting asks, and one click undoes it.
func TestBrowserDelete(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Page", "one\n")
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
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n")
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
	})
}

// TestBrowserElsewhere: while Bob writes, Ann saves the same page, and his editor says so. Then his
// node ends, and he saves his text on the other one. The first node does not offer the old draft as unsaved.
func TestBrowserElsewhere(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		nodes := harness.Mesh(t, "elm", "oak")
		elm, oak := nodes[0], nodes[1]
		elm.MustPut("Page", "one\n\ntwo\n\nthree\n")
		harness.AwaitEqual(t, nodes...)
		b.editor(elm, "Page")
		b.await(`document.querySelector("[data-nodes]").textContent === "2 of 2 nodes in sync"`)
		b.write("one", "ONE & <more>")
		elm.MustPut("Page", "one\n\ntwo\n\nTHREE\n", "current")
		b.await(`document.querySelector("[data-news]").textContent.includes("has just saved this page")`)
		harness.AwaitEqual(t, nodes...)
		elm.Kill()
		b.click(saveButton)
		b.click(`[data-elsewhere] a`)
		b.await(`location.host === "` + oak.Address + `" && document.querySelector("textarea")?.value.includes("ONE")`)
		b.click(saveButton)
		b.await(pageSaved)
		typed := map[string]string{"markdown": `ONE & <more>`, "visual": `ONE & \<more>`}[b.choice]
		if got := oak.RawText("Page"); got != typed+"\n\ntwo\n\nTHREE\n" {
			t.Errorf("saved %q", got)
		}
		b.click(`[data-toast] a`) // See what changed
		b.await(`document.querySelector(".lines .add")?.textContent.includes("THREE")`)

		elm.Start().AwaitReady()
		harness.AwaitEqual(t, nodes...)
		b.editor(elm, "Page")
		b.await(`document.querySelector("[data-restored]").textContent.includes("went to oak")`)
		if got := b.written(); got != oak.RawText("Page") {
			t.Errorf("the editor of the first node holds %q", got)
		}
		b.click(`[data-restored] button`)
		b.await(`document.querySelector("textarea").value.endsWith("three\n")`)
	})
}
