//go:build browser

package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserNamesNewPage: title and text survive a reload and a name that is taken.
func TestBrowserNamesNewPage(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Team/Q3-Q4", "theirs\n")
		b.visit(n, "/-/new?in=Team", "New page in Team")
		b.awaitEditor()
		b.inspectShown("new-" + b.choice)
		b.press("Q3/Q4\rmine")
		b.awaitText("There is a page “Team/Q3-Q4” already")
		b.pasteScreenshot()
		b.awaitText("once the page has a title of its own")
		b.pressInBar("Cancel")
		b.do(chromedp.Reload())
		b.awaitText("Your unsaved draft")
		b.awaitText("There is a page")
		b.click(saveButton)
		b.awaitText("Not saved")
		b.awaitEditor()
		b.press(" plan")
		b.awaitText("New page: Team/Q3-Q4 plan")
		b.click(saveButton)
		b.await(pageSaved)
		wantPageText(n, "Team/Q3-Q4 plan", "# Q3/Q4 plan\n\nmine\n")
		wantPageText(n, "Team/Q3-Q4", "theirs\n")
	})
}

func TestBrowserMergesTitleIn(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Page", "---\na: b\n---\n\n# Old\n\none\n\ntwo\n")
	b.editor(n, "Page")
	b.write("one", "mine")
	n.MustPut("Page", "---\na: bc\n---\n\n# Newer\n\none\n\nTWO\n", "current")
	b.click("[data-news] button")
	b.await(`document.querySelector(".page-title").value === "Newer"`)
	b.press(" too")
	b.awaitWritten("---\na: bc\n---\n\n# Newer\n\nmine too\n\nTWO\n")
}

func TestBrowserKeepsUnnamedPageOffline(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Team", "people\n")
	b.keepOffline(n, "Team", "people")
	b.visit(n, "/-/new?in=Team", "New page in Team")
	b.press("Plan\rmine")
	b.awaitText("Draft kept")
	n.Stop()
	b.do(chromedp.Reload())
	b.awaitText("Your text is safe")
	b.press("\r")
	b.awaitText("Edit Team/Plan")
	b.awaitWritten("mine")
}
