//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

func (b *browser) awaitWrittenPart(part string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`document.querySelector("textarea[name=text]").value.includes(%q)`, part))
}

// TestBrowserOthersLeaveOnesPlace has Ann change the text around Bob's cursor in the visual editor, and Cy's in the textarea.
func TestBrowserOthersLeaveOnesPlace(t *testing.T) {
	t.Parallel()
	filler := strings.Repeat("Some words that are long enough to be wrapped in the narrow window of a phone.\n\n", 12)
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Notes", filler+"Agenda\n\n- rent\n- budget\n\n|Who|Task|\n|-|-|\n| one | two |\n| three | four |\n\n"+filler)
	ann, bob := newDefaultBrowser(t).editAs("Ann Lee", n.Address), newDefaultBrowser(t).editAs("Bob", n.Address)
	meet(ann, bob)
	cy := newBrowser(t).editAs("Cy", n.Address)
	cy.awaitText("You are writing together with")
	for b, text := range map[*browser]string{bob: ".v-text", cy: "textarea[name=text]"} {
		b.do(chromedp.EmulateViewport(390, 664))
		b.await(fmt.Sprintf(`(({top, bottom}) => Math.min(bottom, innerHeight) - top >= innerHeight * 2 / 3)(
			document.querySelector(%q).getBoundingClientRect())`, text))
	}
	bob.await(`document.querySelector(".company [data-initials=AL]")`)
	cy.await(`document.querySelector(".company [data-initials=AL]")?.checkVisibility()`)
	cy.chooseInSession("What changed")
	cy.await(`document.activeElement.name === "summary" && document.activeElement.getBoundingClientRect().bottom <= innerHeight`)

	// One types in the moved item, and one in its neighbor.
	bob.typeAfter("budget", " b")
	cy.typeAfter("rent", " c")
	for _, b := range []*browser{ann, bob, cy} {
		b.awaitWrittenPart("- rent c\n- budget b\n")
	}
	for _, move := range []struct{ item, moved, typed string }{
		{"bud", "- budget b\n- rent c\n", "- budget bb\n- rent cc\n"},
		{"ren", "- rent cc\n- budget bb\n", "- rent ccc\n- budget bbb\n"},
	} {
		ann.typeAfter(move.item, "")
		ann.do(chromedp.KeyEvent(kb.ArrowUp, chromedp.KeyModifiers(kb.ModifierAlt)))
		bob.awaitWrittenPart(move.moved)
		cy.awaitWrittenPart(move.moved)
		bob.keys("b")
		cy.keys("c")
		ann.awaitWrittenPart(move.typed)
	}

	// Paragraphs arrive between the top of the window and the cursors.
	const cursorTop = `getSelection().getRangeAt(0).getBoundingClientRect().top`
	const belowTop = `((field) => field.scrollHeight - field.scrollTop)(document.querySelector("textarea[name=text]"))`
	ofBob, ofCy := evaluate[float64](bob, cursorTop), evaluate[float64](cy, belowTop)
	ann.typeAfter("Agenda", "\ra\rb\rlast")
	bob.awaitWrittenPart("last")
	cy.awaitWrittenPart("last")
	bob.await(fmt.Sprintf(`Math.abs(%s - %f) < 5`, cursorTop, ofBob))
	cy.await(fmt.Sprintf(`Math.abs(%s - %f) < 5`, belowTop, ofCy))
	bob.await(`document.querySelector(".v-cursor .avatar").getBoundingClientRect().right <= document.querySelector(".cm-line").getBoundingClientRect().left`)

	// A bar appears above the text.
	bob.script(`showBar(document.querySelector("[data-editor]"), "together-trouble", "The connection is lost.")`)
	bob.await(fmt.Sprintf(`Math.abs(%s - %f) < 5`, cursorTop, ofBob))

	// A row moves under Bob's cursor, and Tab in the textarea aligns the table around it.
	for _, b := range []*browser{ann, bob} {
		b.click(".v-grid tr:last-child td:last-child")
		b.do(chromedp.KeyEvent(kb.End))
	}
	ann.do(chromedp.KeyEvent(kb.ArrowUp, chromedp.KeyModifiers(kb.ModifierAlt)))
	cy.awaitWrittenPart("four |\n| one")
	cy.typeAfter("Who", "")
	cy.do(chromedp.KeyEvent(kb.Tab))
	bob.awaitWrittenPart("| one   |")
	bob.keys("th")
	ann.awaitWrittenPart("| three | fourth |\n| one")
}
