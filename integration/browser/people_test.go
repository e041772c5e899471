//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// find types words into the search field of the header.
func (b *browser) find(words string) {
	b.t.Helper()
	b.do(chromedp.KeyEvent("/"), chromedp.KeyEvent(words))
}

// TestPeopleFind: a typo in the search field still leads to the page, by keyboard alone.
//
//suite:main-paths
func TestPeopleFind(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Shop/Opening hours", "We open at nine.\n")
	n.MustPut("Shop/Tyres", "Patches and pumps.\n")
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/"))
	b.find("openign huors")
	b.await(`document.querySelector(".found").textContent.includes("huors")`) // not the list for the first letters
	b.await(`document.querySelector(".found a")?.textContent.includes("Opening hours")`)
	b.do(chromedp.KeyEvent("\r"))
	b.await(`document.querySelector("h1")?.textContent === "Opening hours"`)
}

// TestPeopleWrite: a red link leads to an editor, and turns blue when the page is saved.
//
//suite:main-paths
func TestPeopleWrite(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Start", "See [[Spare parts]].\n")
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/Start"))
	b.click("a.missing")
	b.do(chromedp.WaitVisible(chromedp.CSS("textarea")), chromedp.Focus(chromedp.CSS("textarea")), chromedp.KeyEvent("Chains and [[Sta"))
	b.await(`document.querySelector(".complete:not([hidden]) a")?.textContent === "Start"`)
	b.do(chromedp.KeyEvent("\r"))
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.RawText("Spare parts"); strings.TrimSpace(got) != "Chains and [[Start]]" {
		t.Errorf("saved %q", got)
	}
	b.do(chromedp.Navigate("http://" + n.Address + "/Start"))
	b.await(`document.querySelector("article a.wikilink:not(.missing)")`)
	b.await(`document.querySelector(".side-r section")?.textContent.includes("Chains and Start")`)
}

// TestPeopleRename: the links on 1,000 pages follow a page to its new name.
//
//suite:main-paths
func TestPeopleRename(t *testing.T) {
	t.Parallel()
	const links = 1000
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Hours", "We open at nine.\n")
	for i := range links {
		n.MustPut(fmt.Sprintf("Day %d", i), "See [[Hours|when we open]].\n")
	}
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/Hours?rename&parent=Shop"))
	b.do(chromedp.SetValue(chromedp.CSS(`input[name=title]`), "Opening hours"))
	b.click(`button[value=move]`)
	b.await(`document.querySelector("h1")?.textContent === "Opening hours"`)
	for _, i := range []int{0, links / 2, links - 1} {
		if got := n.RawText(fmt.Sprintf("Day %d", i)); got != "See [[Shop/Opening hours|when we open]].\n" {
			t.Errorf("day %d: %q", i, got)
		}
	}
	b.do(chromedp.Navigate("http://" + n.Address + "/Hours"))
	b.await(`document.querySelector(".callout")?.textContent.includes("moved from Hours")`)
}

// TestPeopleTick: Ann ticks a task while Bob edits the page, and both changes stay.
func TestPeopleTick(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("List", "- [ ] milk\n- [ ] bread\n\nNotes\n")
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/List"))
	n.MustPut("List", "- [ ] milk\n- [ ] bread\n\nNotes by Bob\n", "current")
	b.click(`article li:nth-child(2) input`)
	b.await(`document.querySelector("article").textContent.includes("by Bob") && document.querySelector("article li:nth-child(2) input").checked`)
	// If a live update brought Bob's text before the click, the box is ticked before the save arrives.
	timing.Eventually(t, "the tick is saved", func() error {
		return harness.Same(n.RawText("List"), "- [ ] milk\n- [x] bread\n\nNotes by Bob\n")
	})
}

// TestPeopleChoose: after a conflict people choose, and never see a mark.
func TestPeopleChoose(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Hours", "# Hours\n\nSaturday 8 to 12\n\nIn winter\n\nSaturday 10 to 12\n\nSunday closed\n")
	b := newBrowser(t)
	b.editor(n, "Hours")
	b.write("10 to 12", "9 to 12")
	n.MustPut("Hours", "# Hours\n\nSaturday 8 to 12\n\nIn winter\n\nSaturday 8 to 12\n\nSunday closed, as always\n", "current")
	b.click(saveButton)
	b.await(`document.querySelectorAll(".pick").length === 1`)
	b.await(`!document.querySelector("textarea").offsetParent && document.querySelector(".pick legend").textContent.startsWith("Hours")`)
	b.click(`.pick label:nth-of-type(1) input`) // a line that the page has twice
	b.click(`.pick label:nth-of-type(2) input`) // Yours
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.RawText("Hours"); got != "# Hours\n\nSaturday 8 to 12\n\nIn winter\n\nSaturday 9 to 12\n\nSunday closed, as always\n" {
		t.Errorf("saved %q", got)
	}
}
