//go:build browser

package browser

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func branch(path string) string { return fmt.Sprintf(`[data-tree] a[href="/%s"]`, path) }

// awaitBranches waits until an open folder of the menu lists these names.
func (b *browser) awaitBranches(folder, names string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`[...document.querySelectorAll('%s + ul > li > a')].map((a) => a.pathname.split("/").pop()).join(" ") === %q`, branch(folder), names))
}

// dragBranch drops one entry of the menu on another, at a part of its height.
func (b *browser) dragBranch(from, to string, part float64) {
	b.t.Helper()
	b.script(fmt.Sprintf(`const from = document.querySelector('%s'), to = document.querySelector('%s'), box = to.getBoundingClientRect();
		const fire = (target, type) => target.dispatchEvent(new DragEvent(type, {bubbles: true, cancelable: true, clientY: box.top + %f * box.height}));
		fire(from, "dragstart"); fire(to, "dragover"); fire(to, "drop"); fire(from, "dragend")`, branch(from), branch(to), part))
}

func TestBrowserArranges(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.do(chromedp.EmulateViewport(1280, 900))
	b.signUp(n, "ann")
	for i := range 45 {
		n.MustPut(fmt.Sprint("Log/", i+1), "text")
	}
	for _, name := range []string{"Docs/A", "Docs/B", "Docs/C"} {
		n.MustPut(name, "text")
	}
	timing.Eventually(t, "the menu has all pages", func() error {
		if _, body, err := n.Do("GET", "/Docs/A", nil, nil); err != nil || !strings.Contains(string(body), `href="/Docs/C"`) {
			return errors.New("it lacks Docs/C")
		}
		return nil
	})
	b.visit(n, "/Docs/A", "Favourite")
	b.dragBranch("Docs/C", "Docs/A", 0.1)
	b.awaitText("“C” is now above “A”.")
	b.do(chromedp.Focus(chromedp.CSS(branch("Docs/A"))), chromedp.KeyEvent(kb.ArrowDown, chromedp.KeyModifiers(kb.ModifierAlt)))
	b.awaitText("“A” is now below “B”.")
	b.visit(n, "/Docs/B", "Favourite")
	b.awaitBranches("Docs", "C B A")
	b.click("[data-more] summary")
	b.click("[name=up]")
	b.awaitBranches("Docs", "B C A")

	b.click("[data-favourite] button")
	b.await(`document.querySelector("[data-favourites] li a")?.pathname === "/Docs/B"`)
	b.dragBranch("Docs/B", "Log", 0.5)
	b.await(`document.querySelector("[name=parent]")?.value === "Log"`)
	b.submit("This page was moved from Docs/B")
	b.await(`document.querySelector("[data-favourites] li a")?.pathname === "/Log/B"`)

	b.awaitBranches("Log", "1 2 3 4 5 pages B")
	b.click(`[data-tree] a[href^="/-/"]`)
	b.await(`document.querySelectorAll('` + branch("Log") + ` + ul > li').length === 46`)
	b.click(branch("Docs") + " .i")
	b.awaitBranches("Docs", "C A")
	b.click("[data-new]")
	b.await(`document.activeElement.name === "title" && document.activeElement.form.elements.in.value === "Log"`)

	b.visit(n, "/Docs/A", "Favourite")
	n.Kill()
	b.dragBranch("Docs/A", "Docs/C", 0.1)
	b.awaitText("Not saved: no answer from this node")
	b.awaitBranches("Docs", "C A")
}

func TestBrowserCreatesAndSearchesOffline(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Shop/Hours", "The green door is open.\n\n- [ ]\n\nOwner")
		b.visit(n, "/Shop/Hours", "green door")
		b.await(`document.querySelector(".text li").getBoundingClientRect().height > 20`) // or its box would cover "Owner"
		b.awaitWorker(`state.pages.length === 1 && state.refreshed`)
		b.keepEditor()
		n.Stop()
		b.visit(n, "/-/search?q=GREEN+open", "Shop/Hours")
		b.visit(n, "/-/new?beside=Shop/Hours", "Write it")
		b.do(chromedp.KeyEvent("Keys" + kb.Enter))
		for _, page := range []string{"Keys", "Hours"} {
			b.awaitText("Edit Shop/" + page)
			b.typeText("Written offline.")
			b.click("[data-offline-editor] button.go")
			b.await(`location.search === "" && document.querySelector("details[open] pre")?.textContent.includes("Written offline.")`)
			if page == "Keys" {
				b.do(chromedp.Navigate("http://" + n.Address + "/Shop/Hours?edit"))
			}
		}
		n.Start().AwaitReady()
		b.awaitText("Your edits are saved")
		if got := n.RawText("Shop/Keys"); strings.TrimSpace(got) != "Written offline." {
			t.Errorf("the new page has %q", got)
		}
	})
}
