//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

const (
	propertiesButton = "[data-form=properties]"
	dialogIsClosed   = `!document.querySelector("dialog[open]")`
)

// pressInDialog waits for a button of the open dialog, and presses it.
func (b *browser) pressInDialog(label string) {
	b.t.Helper()
	const find = `[...document.querySelectorAll("dialog[open] button")].find((b) => (b.ariaLabel ?? b.textContent) === %q && b.checkVisibility())`
	b.await(fmt.Sprintf(`((button) => button && (button.focus(), button.click(), true))(`+find+`)`, label))
}

// awaitSuggestion waits until a field of the open dialog suggests a value.
func (b *browser) awaitSuggestion(selector, value string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`[...document.querySelector(%q).list.options].some((option) => option.value === %q)`, "dialog[open] "+selector, value))
}

// TestBrowserPropertyForm: the form changes what was touched and nothing else, as one step for Undo.
func TestBrowserPropertyForm(t *testing.T) {
	t.Parallel()
	const before = "---\nstatus:   draft # so far\nsigned: 3/4/2027\nreview: 2027-01-15T10:00:00Z\nteams: [sales]\nobsolete: yes\n" +
		"layout: page\nseo:\n  index: false\n---\n# Travel\n\nWords\n"
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		b.signUp(n, "bob")
		b.signUp(n, "ann")
		n.MustPut("Policies/Leave", "---\nstatus: in force\ndecided: 2026-03-01\n---\nWords\n")
		n.MustPut("Policies/Travel", before)
		b.editor(n, "Policies/Travel")
		if evaluate[bool](b, requestedFiles+`.includes("propertyform.js")`) {
			t.Error("the form is loaded before it is opened")
		}
		b.click(propertiesButton)
		b.awaitSuggestion("[aria-label=status]", "in force")
		b.await(`document.querySelector("dialog [aria-label=review]").value === "2027-01-15T10:00:00Z"`)
		b.await(`!document.querySelector("dialog [aria-label=layout]").checkVisibility() && !document.querySelector("dialog [aria-label=seo]")`)
		b.fillIn("[aria-label=status]", "retired")
		b.pressInDialog("Add a value")
		b.keys("legal")
		b.pressInDialog("Remove obsolete")
		b.pressInDialog("+ decided")
		b.fillIn("[aria-label=decided][type=date]", "2027-02-03")
		b.pressInDialog("+ owner")
		b.awaitSuggestion("[aria-label=owner]", "ann")
		b.keys("b")
		b.awaitSuggestion("[aria-label=owner]", "bob")
		b.keys("ob")
		b.inspectShown("properties-" + b.choice)
		b.click(dialogButton)
		after := strings.NewReplacer("draft", "retired", "sales", "sales, legal", "obsolete: yes\n", "",
			"false\n", "false\ndecided: 2027-02-03\nowner: bob\n").Replace(before)
		b.awaitWritten(after)
		b.undo()
		b.awaitWritten(before)
	})
}

// TestBrowserFirstProperties: a new page in an empty wiki gets properties, and their figure leads back to the form.
func TestBrowserFirstProperties(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/-/new"))
	b.awaitEditor()
	b.do(chromedp.Focus(chromedp.CSS("[name=title]")))
	b.keys("Q3/Q4\rWords")
	b.click(propertiesButton)
	b.pressInDialog("+ review")
	b.fillIn("[aria-label=review][type=date]", "2027-02-03")
	b.do(chromedp.Focus(chromedp.CSS("dialog .adder input")))
	b.keys("status\rdraft\r")
	b.await(dialogIsClosed)
	b.keys(" and more")
	b.click(".v-drawn")
	b.await(`document.querySelector("dialog [aria-label=status]").value === "draft"`)
	b.pressInDialog("Edit the source")
	b.await(`document.querySelector(".v-source")`)
	b.click(saveButton)
	b.await(pageSaved)
	name := evaluate[string](b, `location.pathname.slice(1)`)
	if got := n.RawText(name); strings.ReplaceAll(got, "\n\n", "\n") != "---\nreview: 2027-02-03\nstatus: draft\n---\n# Q3/Q4\nWords and more\n" {
		t.Errorf("saved %q", got)
	}
}

func TestBrowserPropertyFormOutlivesNode(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Page", "---\nowner: ann\n---\nWords\n")
	b.editor(n, "Page")
	b.click(propertiesButton)
	b.fillIn("[aria-label=owner]", "bob")
	n.Kill()
	b.click(dialogButton)
	b.awaitText("Not changed: no answer from this node")
	n.Start().AwaitReady()
	b.click(dialogButton)
	b.awaitWritten("---\nowner: bob\n---\nWords\n")
	n.Kill()
	b.click(propertiesButton)
	b.awaitText("Not loaded: no answer from this node")
}

func TestBrowserPropertyFormOutlivesLogin(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newBrowser(t)
	b.signUp(n, "ann")
	n.MustPut("Page", "---\nowner: ann\n---\nWords\n")
	b.editor(n, "Page")
	b.click(propertiesButton)
	b.fillIn("[aria-label=owner]", "bob")
	n.Administer("user", "passwd", "ann", "--password-file", harness.SecretFile(t, harness.Password))
	b.click(dialogButton)
	b.awaitText("Not changed: your login has ended")
	b.await(`document.querySelector("dialog[open] [aria-label=owner]").value === "bob"`)
}

// holdAnswer keeps back the next answer about properties, until the page calls release.
const holdAnswer = `const plain = fetch;
	window.fetch = async (address, options) => {
		const response = await plain(address, options);
		if (address.endsWith("/properties") && !window.release) await new Promise((resolve) => { window.release = resolve; });
		return response;
	}`

// TestBrowserPropertiesTogether: properties come and go above a title, and change while the node's answer is on its way.
func TestBrowserPropertiesTogether(t *testing.T) {
	t.Parallel()
	const plain = "# Notes\n\nWords\n"
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Notes", plain)
	ann, bob := newDefaultBrowser(t).editAs("Ann", n.Address), newBrowser(t).editAs("Bob", n.Address)
	meet(ann, bob)
	addOwner := func() {
		ann.click(propertiesButton)
		ann.pressInDialog("+ owner")
		ann.keys("ann\r")
		awaitSameText("---\nowner: ann\n---\n"+plain, ann, bob)
	}
	addOwner()
	ann.undo()
	awaitSameText(plain, ann, bob)
	addOwner()

	ann.click(propertiesButton)
	ann.pressInDialog("+ review")
	ann.fillIn("[aria-label=review]", "2027-02-03")
	ann.script(holdAnswer)
	ann.click(dialogButton)
	ann.await(`window.release`)
	bob.typeAfter("owner: ann", "abel")
	bob.typeAfter("Words", " too")
	ann.awaitWrittenPart("Words too")
	ann.script(`release()`)
	awaitSameText("---\nowner: annabel\nreview: 2027-02-03\n---\n# Notes\n\nWords too\n", ann, bob)
}
