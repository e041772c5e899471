//go:build browser

package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// The tests in this file stop a response in the middle of a text, and check that nothing saves the first half alone.

const (
	firstHalf  = "One\n\n## Part\n\nfirst half"
	secondHalf = ", second half\n\nThe end\n"
	bothHalves = firstHalf + secondHalf

	// halfField is an expression for the textarea in which the response stops.
	halfField = `document.querySelector("textarea")`
)

// slowVisit is a browser that reaches a node over a slowLine. Its page has bothHalves.
type slowVisit struct {
	*browser
	node *harness.Node
	line *slowLine
	page string
	// endStall lets the stalled response go on.
	endStall func(ending)
}

// inEachEditor runs a test with both editors, and with the form alone, in a browser without scripts.
func inEachEditor(t *testing.T, test func(t *testing.T, v *slowVisit)) {
	for _, editor := range []string{"markdown", "visual", "no scripts"} {
		t.Run(editor, func(t *testing.T) {
			t.Parallel()
			test(t, newSlowVisit(t, editor))
		})
	}
}

func newSlowVisit(t *testing.T, editor string) *slowVisit {
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Page", bothHalves)
	b := newBrowserWith(t, editor)
	b.choice = editor
	if editor == "no scripts" {
		b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
			_, err := cdp.Call(ctx, target, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
			return err
		}))
	}
	return &slowVisit{browser: b, node: n, line: newSlowLine(t, n), page: "Page"}
}

// within returns the same visit for a subtest.
func (v *slowVisit) within(t *testing.T) *slowVisit {
	b, sub := *v.browser, *v
	b.t = t
	sub.browser = &b
	return &sub
}

// open loads an address of the page, such as "?edit", without a stall.
func (v *slowVisit) open(query string) {
	v.t.Helper()
	v.do(chromedp.Navigate(v.line.url + "/" + v.page + query))
}

// stall makes the next response with the text stop after its first half.
func (v *slowVisit) stall() { v.endStall = v.line.stallBefore(", second half") }

// openStalled begins to load an address of the page, whose response stalls.
func (v *slowVisit) openStalled(query string) {
	v.t.Helper()
	v.stall()
	v.script(fmt.Sprintf(`location.assign(%q)`, v.line.url+"/"+v.page+query))
}

// activate clicks an element, and waits neither for it to stand still nor for a page to load.
func (v *slowVisit) activate(selector string) {
	v.t.Helper()
	v.script(fmt.Sprintf(`document.querySelector(%q).click()`, selector))
}

// awaitHalf waits until the browser has drawn a page that ends within its textarea. It does not look at the text,
// because a parser may hold back the last part until more arrives.
func (v *slowVisit) awaitHalf() {
	v.t.Helper()
	v.await(halfField + `.nextElementSibling === null && performance.getEntriesByName("first-contentful-paint").length`)
}

// meddle tries to type into half a text, and to save that in each way. All of it must fail.
func (v *slowVisit) meddle() {
	v.t.Helper()
	v.awaitHalf()
	v.script(halfField + `.closest("details.change")?.setAttribute("open", "")`)
	v.script(halfField + `.focus()`)
	v.keys("Z")
	if got := evaluate[string](v.browser, halfField+`.value`); strings.Contains(got, "Z") {
		v.t.Fatalf("after a key the field has %q, want it unchanged", got)
	}
	if evaluate[bool](v.browser, halfField+`.checkVisibility({visibilityProperty: true})`) {
		v.t.Fatal("the field is shown with half its text, want it hidden")
	}
	v.do(chromedp.KeyEvent("s", chromedp.KeyModifiers(kb.ModifierCtrl)))
	v.do(chromedp.KeyEvent(kb.Enter, chromedp.KeyModifiers(kb.ModifierCtrl)))
	const canSend = `((form) => [...form.elements].some(({type}) => type === "submit") && form.checkValidity())(` + halfField + `.form)`
	if evaluate[bool](v.browser, canSend) {
		v.t.Fatal("a button can send the form with half its text, want none")
	}
	v.script(`document.querySelector("` + saveButton + `")?.click()`)
}

// typeAndSave types a letter into the loaded editor, saves, and checks that the page has all of the text and the letter.
func (v *slowVisit) typeAndSave() {
	v.t.Helper()
	v.awaitEditor()
	if v.choice == "no scripts" {
		v.script(halfField + `.focus()`)
	}
	v.keys("Q") // a script has put the focus into the text
	v.activate(saveButton)
	v.awaitSaved()
}

func (v *slowVisit) awaitSaved() {
	v.t.Helper()
	v.await(`document.readyState === "complete" && !document.querySelector("[data-editor]")`)
	got := v.node.RawText(v.page)
	before, after, hasLetter := strings.Cut(got, "Q")
	if !hasLetter || !strings.HasSuffix(before+after, "first half"+secondHalf) {
		v.t.Errorf("the page has %q, want a Q and both halves", got)
	}
}

// waysIntoTheEditor end with a stalled response. Those that need scripts have the prefix "script: ".
var waysIntoTheEditor = map[string]func(v *slowVisit){
	"address": func(v *slowVisit) { v.openStalled("?edit") },
	"button": func(v *slowVisit) {
		v.open("")
		v.stall()
		v.activate("[data-edit]")
	},
	"script: key": func(v *slowVisit) {
		v.open("")
		v.await(`typeof askWorker === "function"`) // the script of a page loads late
		v.stall()
		v.keys("e")
	},
	"section": func(v *slowVisit) { v.openStalled("?edit#part") },
	"template": func(v *slowVisit) {
		v.node.MustPut("Templates/Halves", bothHalves)
		v.page += "New"
		v.openStalled("?edit&new&template=Halves&zone=0")
	},
	"old version": func(v *slowVisit) {
		old := v.node.MustPut(v.page, "Old "+bothHalves)
		v.node.MustPut(v.page, "Short\n")
		v.openStalled("?edit&rev=" + old.Commit)
	},
	"back": func(v *slowVisit) {
		v.open("?edit")
		v.open("?history")
		v.stall()
		v.script(`history.back()`)
	},
	"script: draft": func(v *slowVisit) {
		v.open("?edit")
		v.write("One", "Draft")
		v.awaitText("Draft kept")
		v.openStalled("?edit&again")
	},
}

func TestBrowserWaitsForWholeText(t *testing.T) {
	t.Parallel()
	inEachEditor(t, func(t *testing.T, v *slowVisit) {
		for name, enter := range waysIntoTheEditor {
			name, needsScripts := strings.CutPrefix(name, "script: ")
			if needsScripts && v.choice == "no scripts" {
				continue
			}
			t.Run(name, func(t *testing.T) {
				v := v.within(t)
				v.page = strings.ReplaceAll(name, " ", "")
				v.node.MustPut(v.page, bothHalves)
				enter(v)
				v.meddle()
				v.endStall(sendsRest)
				if name == "draft" {
					v.awaitText("Your unsaved draft")
				}
				v.typeAndSave()
			})
		}
	})
}

// TestBrowserWaitsForWholeConflict: the screen that resolves a conflict is the editor, with all versions in its text.
func TestBrowserWaitsForWholeConflict(t *testing.T) {
	t.Parallel()
	v := newSlowVisit(t, "visual")
	base := v.node.MustPut("Page", "Monday\n\n"+bothHalves).Commit
	v.node.MustPut("Page", "Friday Q\n\n"+bothHalves)
	rival := fmt.Sprintf(`{"text": %q, "base": [%q], "keep_both": true}`, "Sunday Q\n\n"+bothHalves, base)
	v.node.Expect("PUT", "/-/api/v1/pages/Page", rival, "heads")
	v.openStalled("?edit")
	v.meddle()
	v.endStall(sendsRest)
	v.click(".pick input")
	v.activate(saveButton)
	v.awaitSaved()
}

// TestBrowserWaitsForWholeSession: the editor joins a session only once it has the page, and then shows the shared text.
func TestBrowserWaitsForWholeSession(t *testing.T) {
	t.Parallel()
	v, ann := newSlowVisit(t, "visual"), newBrowser(t)
	ann.editor(v.node, "Page")
	ann.click(shareButton)
	awaitSession(v.node, "Page")
	v.openStalled("?edit")
	v.meddle()
	v.endStall(sendsRest)
	v.awaitText("You are writing together with")
	v.awaitEditor()
	v.keys("Q")
	ann.awaitWritten("Q" + bothHalves)
}

// TestBrowserWaitsForWholeAnswer: without scripts, a preview and a refused save bring the text back in a new form.
func TestBrowserWaitsForWholeAnswer(t *testing.T) {
	t.Parallel()
	v := newSlowVisit(t, "no scripts")
	v.open("?edit")
	for _, button := range []string{"[value=preview]", saveButton} {
		v.script(`document.querySelector("[name=summary]").value = "` + strings.Repeat("long ", 1000) + `"`) // so the save is refused
		v.stall()
		v.activate(button)
		v.meddle()
		v.endStall(sendsRest)
		v.awaitEditor()
	}
	v.script(`document.querySelector("[name=summary]").value = ""`)
	v.typeAndSave()
}

// TestBrowserSavesNoCutText: the rest of the editor never arrives, and perhaps its style sheet neither.
func TestBrowserSavesNoCutText(t *testing.T) {
	t.Parallel()
	inEachEditor(t, func(t *testing.T, v *slowVisit) {
		for _, refused := range []string{"editor.css", ""} { // the browser would keep a file that has once loaded
			for _, how := range []ending{breaksOff, endsEarly} {
				v.line.refused.Store(refused)
				v.do(chromedp.Navigate("about:blank"))
				v.openStalled("?edit")
				v.awaitHalf()
				v.endStall(how)
				if how == endsEarly { // after a break, Chromium counts the page as loading for ever
					v.await(`document.readyState === "complete"`)
				}
				v.meddle()
			}
		}
		v.awaitText("The text is still loading.")
		v.open("?edit")
		v.typeAndSave() // no draft has half the text
		if got := v.line.posts.Load(); got != 1 {
			t.Errorf("the browser has sent %d forms, want 1", got)
		}
	})
}

// TestBrowserKeepsTextAfterCutAnswer: a script takes the editor of a refused save only from a whole answer.
func TestBrowserKeepsTextAfterCutAnswer(t *testing.T) {
	t.Parallel()
	for _, how := range []ending{breaksOff, endsEarly} {
		t.Run(string(how), func(t *testing.T) {
			t.Parallel()
			v := newSlowVisit(t, "markdown")
			v.open("?edit")
			v.write("One", "Two")
			v.node.MustPut("Page", strings.Replace(bothHalves, "One", "Three", 1))
			v.holdClock() // so no second try begins
			v.stall()
			v.endStall(how)
			v.activate(saveButton)
			v.await(`/no answer from this node|changed the same lines/.test(document.body.innerText)`)
			if got, want := v.written(), strings.Replace(bothHalves, "One", "Two", 1); got != want {
				t.Errorf("the editor has %q, want %q", got, want)
			}
		})
	}
}

// TestBrowserKeepsNewPageAfterCutAnswer: "Write together" has the node name a new page, and gets its text back.
func TestBrowserKeepsNewPageAfterCutAnswer(t *testing.T) {
	t.Parallel()
	v := newSlowVisit(t, "markdown")
	v.do(chromedp.Navigate(v.line.url + "/-/new"))
	v.awaitEditor()
	v.await(`document.activeElement.name === "title"`)
	v.keys("Minutes\r")
	v.insertText(bothHalves)
	v.stall()
	v.endStall(endsEarly)
	v.click(shareButton)
	timing.Until(t, "the answer is cut", v.line.hasStalled)
	v.await(`document.body.innerText.includes("Not saved") || !document.querySelector("[data-unnamed]")`)
	if got := evaluate[string](v.browser, `document.querySelector("[name=text]").value`); got != bothHalves {
		t.Errorf("the editor has %q, want %q", got, bothHalves)
	}
}

// TestBrowserWaitsForWholeComment: without scripts, the forms that edit comments arrive with their page.
func TestBrowserWaitsForWholeComment(t *testing.T) {
	t.Parallel()
	v := newSlowVisit(t, "no scripts")
	v.signUp(v.node, "ann") // the cookie holds for all ports
	v.page = "-/comments/Page"
	v.open("")
	v.script(`document.querySelector("[data-begin] textarea").value = "first half, second half"`)
	v.activate("[data-begin] button")
	v.await(`document.querySelector(".redo button")`)
	v.openStalled("")
	v.meddle()
	v.endStall(sendsRest)
	v.awaitText("Edit")
	v.script(halfField + `.focus()`)
	v.keys("Q")
	v.activate(".redo button")
	v.await(`document.querySelector("[data-edited]")`)
	v.awaitText("Qfirst half, second half")
}
