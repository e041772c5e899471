//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

const policiesTable = "```pages\nshow: [owner, review]\nsort: review\n```\n"

func TestBrowserReviewsAndArchives(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Policies", policiesTable+"\n```pages\nwhere: overdue\n```\n")
	n.MustPut("Policies/Leave", "---\nowner: ann\nreview: 2020-01-01\nlayout: page\n---\nEverybody gets 35 days.\n")
	n.MustPut("Policies/Fax", "---\nreview: 3/4/2020\narchived: true\n---\nUse the fax.\n")
	b.inspect(n, map[string]string{"register": "/Policies", "overdue": "/Policies/Leave", "archived": "/Policies/Fax", "next-review": "/Policies/Leave?review"})

	b.visit(n, "/Policies/Leave", "Review overdue")
	b.click(`.meta a[href$="?review"]`)
	b.awaitText("Next review")
	b.click(`button[value=review]`)
	b.await(`document.querySelector("dl.properties") !== null && !document.querySelector(".badge.late")`)
	b.click("[data-more] summary")
	b.click("button[value=archive]")
	b.awaitText("This page is archived")
}

func TestBrowserAddsRowToRegister(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Policies", policiesTable)
		b.visit(n, "/Policies", "no pages below")
		b.click(".register .btn")
		b.await(`document.activeElement?.name === "title"`)
		b.do(chromedp.KeyEvent("Leave: the rules"))
		b.await(`document.body.dataset.page.endsWith("rules")`)
		name := evaluate[string](b, "document.body.dataset.page")
		b.click(".top button[value=save]")
		n.AwaitBody("/Policies", "Leave: the rules</a>")
		if text := n.RawText(name); !strings.HasPrefix(text, "---\nowner:\nreview:\n---\n") {
			t.Errorf("the new page reads %q", text)
		}
	})
}

// TestBrowserRenewsOfflineTables: the page of a table stays the same while its rows change.
func TestBrowserRenewsOfflineTables(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Policies", policiesTable)
	n.MustPut("Policies/Leave", "---\nowner: Annika\n---\n")
	n.MustPut("Other", "Something else\n")
	b.visit(n, "/Policies", "Annika")
	b.awaitWorker(`state.refreshed && state.pages.some((page) => page.hasTables)`)
	b.visit(n, "/Other", "Something else")
	n.MustPut("Policies/Leave", "---\nowner: Bodo\n---\n", "current")
	b.await(`typeof askWorker === "function"`)
	b.script(`askWorker("mark", { folder: "Other", on: true }).then(() => { window.isRefreshed = true; })`) // it need not wait ten minutes
	b.await(`window.isRefreshed === true`)
	n.Kill()
	b.visit(n, "/Policies", "Bodo")
}
