//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// offeredLabels has the labels of the open list of either editor.
const offeredLabels = `[...document.querySelectorAll(":is(.complete, .v-menu):not([hidden]) [role=option]")].map((o) => o.firstChild.data).join()`

// stopClock has later pages take it to be late on 31 January 2027, in the browser's time zone.
func (b *browser) stopClock() {
	b.t.Helper()
	b.beforeEachPage(`Date = class extends Date { constructor(...parts) { super(...parts.length ? parts : [2027, 0, 31, 23, 30]); } }`)
}

func (b *browser) awaitOffers(labels string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`%s === %q`, offeredLabels, labels))
}

// fillIn gives a field of the open dialog a value, as a picker of the browser would.
func (b *browser) fillIn(selector, value string) {
	b.t.Helper()
	field := fmt.Sprintf(`document.querySelector(%q)`, "dialog[open] "+selector)
	b.await(field)
	b.script(fmt.Sprintf(`const field = %s; field.value = %q; field.dispatchEvent(new Event("input", {bubbles: true}))`, field, value))
}

const dialogButton = "dialog[open] .go"

// TestBrowserDueDates has a wiki without accounts.
func TestBrowserDueDates(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Plan", "# Plan\n\n- [ ] Book the hall\n- [ ] Pay 📅 3 March 2027 at once\n\nWords\n")
		b.stopClock()
		b.editor(n, "Plan")
		b.typeAfter("hall", " @")
		b.awaitOffers("Today,Tomorrow,Choose a date …")
		b.keys("tomorrow")
		b.awaitOffers("Tomorrow")
		b.await(`document.querySelector(":is(.complete, .v-menu) [aria-selected=true]")`)
		b.keys("\r now")
		b.awaitWrittenPart("- [ ] Book the hall 📅 2027-02-01 now\n- [ ] Pay")

		b.keys(" @tod")
		b.awaitOffers("Today")
		b.do(chromedp.KeyEvent(kb.ArrowDown))
		b.keys("\r")
		b.awaitWrittenPart("- [ ] Book the hall 📅 2027-01-31 now\n- [ ] Pay")
		b.undo()
		b.awaitWrittenPart("- [ ] Book the hall 📅 2027-02-01 now @tod\n- [ ] Pay")

		b.typeAfter("once", " @ch")
		b.awaitOffers("Choose a date …")
		b.click(":is(.complete, .v-menu):not([hidden]) [role=option]")
		b.fillIn("[type=date]", "2027-05-06")
		b.click(dialogButton)
		b.awaitWrittenPart("- [ ] Pay 📅 2027-05-06 at once\n")

		b.keys(" @tom")
		b.awaitOffers("Tomorrow")
		b.keys("\r") // Tom has no account
		b.awaitWrittenPart("at once @tom\n- [ ]")
	})
}

func TestBrowserDueDatesLeaveMentions(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		b.signUp(n, "tom")
		b.signUp(n, "ann") // the list leaves out the writer
		n.MustPut("Plan", "- [ ] Book the hall\n\nWords\n")
		b.editor(n, "Plan")
		b.typeAfter("hall", " @to")
		b.awaitOffers("Today,Tomorrow,tom")
		b.keys("\r")
		b.awaitWrittenPart("- [ ] Book the hall @tom")
		b.typeAfter("Words", " @to")
		b.awaitOffers("tom") // only a task has a date
	})
}

func TestBrowserDueDatesOnPhone(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newPhone(t, 390)
	n.MustPut("Plan", "- [ ] Hall\n")
	b.stopClock()
	b.editor(n, "Plan")
	b.tap(".v-item")
	b.await(`document.querySelector(".v-editor [aria-label=Tasks]").ariaPressed === "true"`)
	b.keys(" @")
	b.composeWord("tom")
	b.awaitOffers("Tomorrow")
	b.tap(".v-menu li")
	b.awaitWritten("- [ ] Hall 📅 2027-02-01\n")
	b.keys("\rBand @")
	b.awaitOffers("Today,Tomorrow,Choose a date …")
	b.tap(".v-menu li:nth-child(3)")
	b.fillIn("[type=date]", "2027-05-06")
	b.script(`document.querySelector("dialog form").requestSubmit()`) // the browser's calendar lies over the button
	b.awaitWritten("- [ ] Hall 📅 2027-02-01\n- [ ] Band 📅 2027-05-06\n")
}
