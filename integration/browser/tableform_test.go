//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

const tableButton = "[data-form=pages]"

func nodeWithPolicies(t *testing.T) *harness.Node {
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Policies/Leave", "---\nstatus: in force\nowner: ann\nreview: 2020-03-01\n---\nWords\n")
	n.MustPut("Policies/Travel", "---\nstatus: old, retired\nowner: bob\nreview: 2021-03-01\n---\nWords\n")
	return n
}

// awaitListed waits for the pages in the table that the editor or its preview shows.
func (b *browser) awaitListed(titles string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`[...document.querySelectorAll(".register tbody tr")].map((row) => row.querySelector("a").text).join() === %q`, titles))
}

// TestBrowserTableForm writes a block that the node reads, and fills the form from it again.
func TestBrowserTableForm(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := nodeWithPolicies(t)
		n.MustPut("Overview", "# Overview\n\nWords\n")
		b.editor(n, "Overview")
		b.typeAfter("Words", "\r")
		if b.choice == "visual" {
			b.keys("/table of")
			b.awaitOffers("Table of pages")
			b.keys("\r")
		} else {
			b.click(tableButton)
		}
		b.awaitSuggestion("[name=in]", "Policies")
		b.keys("Policies")
		b.click("dialog .ticks [value=status]")
		b.click("dialog .ticks [value=owner]")
		b.pressInDialog("Add a condition")
		b.keys("status\tis not\t")
		b.awaitSuggestion("[aria-label=Value]", "old, retired")
		b.keys("old, retired")
		b.pressInDialog("Add a condition")
		b.keys("owner")
		b.fillIn(".condition + .condition select", `!= ""`)
		b.fillIn("[name=sort]", "review")
		b.fillIn("[name=direction]", "down")
		b.fillIn("[name=limit]", "50")
		b.inspectShown("table-of-pages-" + b.choice)
		b.click(dialogButton)
		const block = "```pages\nin: %s\nwhere: [%sowner != \"\"]\nshow: [status, owner]\nsort: review desc\nlimit: 50\n```"
		first := fmt.Sprintf(block, "Policies", `status != "old, retired", `)
		b.awaitWrittenPart(first)
		b.awaitListed("Leave")

		if b.choice == "visual" {
			b.click(".v-drawn table")
		} else {
			b.typeAfter("limit: 5", "")
			b.click(tableButton)
		}
		b.await(`document.querySelector("dialog [aria-label=Value]").value === "old, retired"`)
		b.pressInDialog("Remove the condition")
		b.click("dialog .body > .tick")
		b.click(dialogButton)
		b.awaitWrittenPart(fmt.Sprintf(block, "Policies/*", ""))
		b.awaitListed("Travel,Leave")
		b.undo()
		b.awaitWrittenPart(first)
	})
}

// TestBrowserTableFormChecks: the form says why nothing is listed, inserts no mistake, and offers the overdue pages.
func TestBrowserTableFormChecks(t *testing.T) {
	t.Parallel()
	n, b := nodeWithPolicies(t), newDefaultBrowser(t)
	n.MustPut("Policies/Old", "---\nreview: 2020-03-01\narchived: yes\n---\nWords\n")
	n.MustPut("Policies", "Words\n\n```pages\nwhere: review = overdue\n```\n")
	b.editor(n, "Policies")
	b.click(".v-drawn table")
	b.await(`document.querySelector("dialog [role=status]").textContent.includes("meets the condition: review = overdue")`)
	b.fillIn(".condition select", "<")
	b.click(dialogButton)
	b.await(`document.querySelector("dialog [role=alert]").textContent.includes("neither a number nor a date")`)
	b.pressInDialog("Remove the condition")
	b.click("dialog [name=overdue]")
	b.await(`document.querySelector("dialog [role=status]").textContent === "2 pages"`)
	b.click(dialogButton)
	b.awaitWrittenPart("where: [review < today, archived != true]\n")
	b.awaitListed("Leave,Travel")
	b.click(".v-drawn table")
	b.await(`document.querySelector("dialog [name=overdue]").checked && !document.querySelector("dialog .condition")`)
}

// TestBrowserSortsTableOfPagesByItsType: only a page that the table leaves out shows that these numbers are versions.
func TestBrowserSortsTableOfPagesByItsType(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	for name, version := range map[string]string{"A": "1.10", "B": "1.2", "C": "1.9", "D": "2.0.1"} {
		n.MustPut("Apps/"+name, "---\nversion: "+version+"\n---\nWords\n")
	}
	n.MustPut("Apps", "```pages\nwhere: version < 2\n```\n")
	b.visit(n, "/Apps", "3 pages")
	for _, want := range []string{"B,C,A", "A,C,B", "A,B,C"} {
		b.click(`[title="Sort by version"]`)
		b.awaitListed(want)
	}
}

// TestBrowserTableFormKeepsSource: a block in a list keeps its margin, an untouched one its bytes, and a wrong one shows its source.
func TestBrowserTableFormKeepsSource(t *testing.T) {
	t.Parallel()
	const text = "Words\n\n- Step\n\n  ```pages\n  sort:   review\n  ```\n\n```pages\ncolour: red\n```\n"
	n, b := nodeWithPolicies(t), newDefaultBrowser(t)
	n.MustPut("Policies", text)
	b.editor(n, "Policies")
	b.awaitListed("Leave,Travel")
	b.click(".v-drawn table")
	b.await(`document.querySelector("dialog .ticks [value=status]") && document.querySelector("dialog [name=sort]").value === "review"`)
	b.click(dialogButton)
	b.await(dialogIsClosed)
	b.typeAfter("Words", "!")
	b.awaitWritten("Words!" + text[len("Words"):])

	b.click(".v-drawn table")
	b.click("dialog .ticks [value=status]")
	b.click(dialogButton)
	b.awaitWrittenPart("- Step\n\n  ```pages\n  show: [status]\n  sort: review\n  ```\n")

	b.await(`!document.querySelector(".v-drawn .v-hidden")`)
	b.do(chromedp.Click(chromedp.CSS(".v-drawn:not(:has(table))")))
	b.await(dialogIsClosed + ` && [...document.querySelectorAll(".v-source")].some((line) => line.textContent === "colour: red")`)
}

// TestBrowserPastesTableOfPages: a copy has the rows of the moment, without the buttons below them.
func TestBrowserPastesTableOfPages(t *testing.T) {
	t.Parallel()
	n, b := nodeWithPolicies(t), newDefaultBrowser(t)
	n.MustPut("Policies", "Words\n\n```pages\nshow: [owner]\n```\n\nThe end\n")
	b.visit(n, "/Policies", "2 pages")
	b.script(`getSelection().selectAllChildren(document.querySelector("article .text"))`)
	b.command("copy")
	b.editor(n, "Copy")
	b.do(chromedp.Focus(".cm-content"))
	b.command("paste")
	b.awaitWrittenPart("| bob |\n\nThe end")
}
