//go:build browser

package browser

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// togetherMesh starts two nodes that have a page, and on which people can write together.
func togetherMesh(t *testing.T, text string) (elm, oak *harness.Node) {
	nodes := harness.Mesh(t, "elm", "oak")
	nodes[0].MustPut("Notes", text)
	harness.AwaitEqual(t, nodes...)
	return nodes[0], nodes[1]
}

// editAs opens the editor of Notes at an address, under a name.
func (b *browser) editAs(name, address string) *browser {
	b.t.Helper()
	b.beforeEachPage(`addEventListener("error", (e) => { sessionStorage.failure = e.message; });
		addEventListener("unhandledrejection", (e) => { sessionStorage.failure = String(e.reason); })`)
	b.do(chromedp.Navigate("http://" + address + "/Notes?edit"))
	b.awaitEditor()
	b.script(fmt.Sprintf(`document.querySelector("[name=author]").value = %q; dispatchEvent(new Event("pageshow"))`, name))
	b.t.Cleanup(func() {
		if failure := evaluate[string](b, `sessionStorage.failure ?? ""`); failure != "" {
			b.t.Errorf("a script of %s has failed: %s", name, failure)
		}
	})
	return b
}

// pressInBar waits for a button above the text, and presses it.
func (b *browser) pressInBar(label string) {
	b.t.Helper()
	button := fmt.Sprintf(`[...document.querySelectorAll(".bar :is(.btn, .link)")].find((b) => b.textContent === %q && b.checkVisibility())`, label)
	b.await(fmt.Sprintf(`((button) => button && (button.focus(), button.click(), true))(%s)`, button))
}

// chooseInSession opens the menu in the bar of a session, and presses one of its entries.
func (b *browser) chooseInSession(label string) {
	b.t.Helper()
	b.click(".company summary")
	b.pressInBar(label)
}

const shareButton = "[data-write-together]"

// awaitSession returns when the editor of a page would join a session.
func awaitSession(n *harness.Node, page string) {
	n.T.Helper()
	timing.Eventually(n.T, "the node knows of the session", func() error {
		return harness.Holds(n.Exchange("", "GET", "/"+page+"?edit", ""), "data-running")
	})
}

// meet has the first browser share its draft, so its node becomes the host. The others have their editors open, and join.
func meet(first *browser, others ...*browser) {
	first.t.Helper()
	first.click(shareButton)
	for _, b := range others {
		b.pressInBar("Join")
	}
	for _, b := range append(others, first) {
		b.awaitText("You are writing together with")
	}
}

// typeAfter puts the cursor behind some words, and types there.
func (b *browser) typeAfter(words, text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`(%s)(document.querySelector(%q), %q)`, selectInField, b.field(), words))
	b.do(chromedp.KeyEvent(kb.ArrowRight))
	b.keys(text)
}

// keys types wherever the focus is.
func (b *browser) keys(text string) {
	b.t.Helper()
	for _, character := range text {
		b.do(keystroke(character))
	}
}

func (b *browser) compose(text string) {
	b.t.Helper()
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		end := int64(len(text))
		_, err := cdp.Call(ctx, target, input.ImeSetComposition, input.ImeSetCompositionParams{Text: text, SelectionStart: end, SelectionEnd: end})
		return err
	}))
}

func (b *browser) insertText(text string) {
	b.t.Helper()
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, input.InsertText, input.InsertTextParams{Text: text})
		return err
	}))
}

func (b *browser) undo() {
	b.t.Helper()
	b.do(chromedp.KeyEvent("z", chromedp.KeyModifiers(kb.ModifierCtrl)))
}

func awaitSameText(want string, all ...*browser) {
	for _, b := range all {
		b.t.Helper()
		b.awaitWritten(want)
	}
}

const troubleBar = `document.querySelector("[data-together-trouble]")`

// TestBrowserTogether has a writer in each editor, one of them behind a reverse proxy.
//
//suite:main-paths
func TestBrowserTogether(t *testing.T) {
	t.Parallel()
	const table = "\n| Who | Task |\n|---|---|\n| one | two |\n"
	elm, oak := togetherMesh(t, "alpha\n\nbeta\n"+table)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: oak.Address})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	ann := newDefaultBrowser(t).editAs("Ann", elm.Address)
	ann.typeAfter("alpha", " draft")
	bob := newBrowser(t).editAs("Bob", startServer(t, proxy).Listener.Addr().String())
	bob.typeAfter("beta", " private")
	meet(ann, bob)
	awaitSameText("alpha draft\n\nbeta\n"+table, ann, bob)
	bob.awaitText("What you wrote alone stays a separate draft")

	// Each undoes only their own words.
	bob.typeAfter("beta", " 😀")
	ann.awaitWritten("alpha draft\n\nbeta 😀\n" + table)
	ann.await(`document.querySelector(".v-cursor")?.textContent === "Bob"`)
	ann.inspectWithAxe("writing together")
	ann.typeAfter("beta", "x")
	bob.awaitWritten("alpha draft\n\nbetax 😀\n" + table)
	for strings.Contains(bob.written(), "betax ") {
		bob.undo()
	}
	ann.awaitWritten("alpha draft\n\nbetax\n" + table)
	ann.undo()
	awaitSameText("alpha draft\n\nbeta\n"+table, ann, bob)

	// A key of the other does not end a word of an input method, and their Save does not take its spelling.
	for i, pair := range [][2]*browser{{ann, bob}, {bob, ann}} {
		composer, other := pair[0], pair[1]
		composer.typeAfter("alpha", "")
		composer.compose("ni")
		other.typeAfter("beta", "!")
		other.chooseInSession("Save")
		elm.AwaitBody("/Notes.md", "alpha"+strings.Repeat("你好", i)+" draft\n\nbeta"+strings.Repeat("!", i+1))
		other.awaitText("Saved for everybody")
		composer.compose("nihao")
		composer.insertText("你好")
		awaitSameText("alpha"+strings.Repeat("你好", i+1)+" draft\n\nbeta"+strings.Repeat("!", i+1)+"\n"+table, ann, bob)
	}

	// Both write in one cell.
	const before = "alpha你好你好 draft\n\nbeta!!\n\n| Who | Task |\n|---|---|\n"
	ann.click(".v-grid td:last-child")
	ann.do(chromedp.KeyEvent(kb.End))
	ann.keys("A")
	bob.awaitWritten(before + "| one | twoA |\n")
	bob.typeAfter("tw", "B")
	ann.awaitWritten(before + "| one | twBoA |\n")
	ann.await(`((a, b) => a.left >= b.left && a.left <= b.right && a.top >= b.top && a.top <= b.bottom)(
		document.querySelector(".v-cursor").getBoundingClientRect(), document.querySelector(".v-grid td:last-child").getBoundingClientRect())`)
	ann.keys("C")
	const want = before + "| one | twBoAC |\n"
	awaitSameText(want, ann, bob)

	bob.chooseInSession("Save")
	bob.awaitText("Saved for everybody")
	oak.AwaitBody("/Notes.md", want)
	for _, b := range []*browser{bob, ann} {
		b.click("[data-cancel]")
		b.await(`!location.search && !document.querySelector("[data-editor]")`)
	}
	ann.visit(elm, "/Notes?history", "Ann and Bob")
	bob.script(`location.search = "?edit"`)
	bob.awaitWritten("alpha\n\nbeta private\n" + table)
}

// TestBrowserTogetherAtOnePlace: in the title and at the end of a line, each writer's words stay whole.
func TestBrowserTogetherAtOnePlace(t *testing.T) {
	t.Parallel()
	elm, oak := togetherMesh(t, "# Meeting\n\nMiddle.\n\n- item\n\nEnd.\n")
	ann, bob := newDefaultBrowser(t).editAs("Ann", elm.Address), newDefaultBrowser(t).editAs("Bob", oak.Address)
	meet(ann, bob)
	const title = `document.querySelector(".page-title")`
	ann.script(title + `.focus(); ` + title + `.setSelectionRange(0, 0)`)
	bob.script(title + `.focus(); ` + title + `.setSelectionRange(7, 7)`)
	for i := range len("Our team ") {
		ann.keys("Our team "[i : i+1])
		bob.await(fmt.Sprintf(`%s.value.startsWith(%q)`, title, "Our team "[:i+1]))
		bob.keys(" on a day"[i : i+1])
		ann.await(fmt.Sprintf(`%s.value.endsWith(%q)`, title, strings.TrimSpace("Meeting"+" on a day"[:i+1])))
	}
	for _, b := range []*browser{ann, bob} {
		b.await(title + `.value === "Our team Meeting on a day"`)
	}

	const holds = `document.querySelector("textarea[name=text]").value.includes(%q)`
	for _, c := range []struct{ line, afterFirst, afterBoth, want string }{
		{"Middle.", "Middle.\n\n\n\n-", "Middle.\n\n\n\n\n\n-", "Middle.\n\nbob\n\nann\n\n-"},
		{"item", "- item\n- \n", "- item\n- \n- \n", "- item\n- bob\n- ann\n"},
	} {
		ann.typeAfter(c.line, "")
		bob.typeAfter(c.line, "")
		ann.keys("\r")
		bob.await(fmt.Sprintf(holds, c.afterFirst))
		bob.keys("\r")
		ann.await(fmt.Sprintf(holds, c.afterBoth))
		ann.keys("ann")
		bob.keys("bob")
		ann.await(fmt.Sprintf(holds, c.want))
	}
}

// TestBrowserTogetherThenAlone: whoever cannot go on in a session can take the text out of it.
func TestBrowserTogetherThenAlone(t *testing.T) {
	t.Parallel()
	elm, oak := togetherMesh(t, "alpha\n")
	ann, bob := newBrowser(t).editAs("Ann", elm.Address), newBrowser(t).editAs("Bob", oak.Address)
	meet(ann, bob)
	bob.typeAfter("alpha", " beta")
	ann.awaitWritten("alpha beta\n")
	elm.Send("", "DELETE", "pages/Notes?base=current", "")
	bob.awaitText("This page was deleted or moved")
	bob.pressInBar("Edit alone")
	bob.awaitText("Your text is an ordinary draft now")
	bob.click(saveButton)
	bob.awaitText("Not saved yet")
	bob.awaitWritten("alpha beta\n")
	bob.click(saveButton)
	bob.await(pageSaved)
	ann.await(`!` + troubleBar + `.innerText.includes("deleted")`)
	ann.awaitWritten("alpha beta\n")
}

// TestBrowserTogetherReloadsWhileCutOff: the keys that the host has not got come back, and reach it once.
func TestBrowserTogetherReloadsWhileCutOff(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, bob *browser) {
		elm, oak := togetherMesh(t, "alpha\n\nbeta\n")
		ann := newBrowser(t).editAs("Ann", elm.Address)
		meet(ann, bob.editAs("Bob", oak.Address))
		bob.typeAfter("beta", " one")
		ann.awaitWritten("alpha\n\nbeta one\n")
		elm.Kill()
		bob.keys(" two")
		bob.awaitText("The connection to the others is lost")
		bob.await(troubleBar + `.querySelector("a")?.hash === "#when-a-node-or-a-line-fails"`)
		bob.await(`!dispatchEvent(new Event("beforeunload", {cancelable: true}))`)
		bob.script(`Event.prototype.preventDefault = () => {}; window.old = true; setTimeout(() => location.reload())`) // without the question
		bob.await(`!window.old`)
		bob.awaitWritten("alpha\n\nbeta one two\n")
		bob.awaitEditor()
		bob.typeAfter("two", " three")
		ann.typeAfter("alpha", " four")
		elm.Start().AwaitReady()
		awaitSameText("alpha four\n\nbeta one two three\n", ann, bob)
		bob.await(troubleBar + `.hidden`)
	})
}

// TestBrowserTogetherOutlivesItsHost has three people write for a minute, also while the host is dead.
func TestBrowserTogetherOutlivesItsHost(t *testing.T) {
	t.Parallel()
	elm, oak := togetherMesh(t, "first\n\nsecond\n\nthird\n")
	ann := newDefaultBrowser(t).editAs("Ann", elm.Address)
	bob := newBrowser(t).editAs("Bob", oak.Address)
	meet(ann, bob)
	cy := newDefaultBrowser(t).editAs("Cy", oak.Address)
	cy.awaitText("You are writing together with")
	all, words := []*browser{ann, bob, cy}, []string{"first", "second", "third"}
	for i, b := range all {
		b.typeAfter(words[i], "")
	}
	// writeUntil has all type their words at once, key by key. between follows each round of keys.
	writeUntil := func(isOver func() bool, between func()) {
		for !isOver() {
			next := []string{fmt.Sprintf(" a%03dz", len(words)), fmt.Sprintf(" b%03dz", len(words)), fmt.Sprintf(" c%03dz", len(words))}
			for key := range len(next[0]) {
				for i, b := range all {
					b.keys(next[i][key : key+1])
				}
				between()
				timing.Pause(150 * time.Millisecond)
			}
			words = append(words, strings.Fields(strings.Join(next, ""))...)
		}
	}
	after := func(wait time.Duration) func() bool {
		end := time.Now().Add(wait)
		return func() bool { return time.Now().After(end) }
	}
	began, rounds := time.Now(), 0
	writeUntil(after(15*time.Second), func() {})
	writeUntil(func() bool { return rounds > 3 }, func() {
		if rounds++; rounds == 3 { // in the middle of the words
			elm.Kill()
		}
	})
	tooLate := after(timing.Patience)
	writeUntil(func() bool {
		return tooLate() || evaluate[bool](bob, `Boolean(`+troubleBar+`.querySelector("button"))`)
	}, func() {})
	bob.pressInBar("Reconnect")
	if !evaluate[bool](bob, `document.activeElement.name === "text"`) {
		t.Error("keys are dropped until the takeover is over")
	}
	bob.awaitText("The session goes on")
	writeUntil(after(5*time.Second), func() {})
	elm.Start().AwaitReady()
	writeUntil(after(max(5*time.Second, time.Minute-time.Since(began))), func() {})

	ann.awaitText("You are writing together with")
	ann.await(`!` + troubleBar + `.innerText.includes("gone on") && document.querySelector("textarea").value.includes("` + words[len(words)-1] + `")`)
	harness.AwaitEqual(t, elm, oak)
	hasAll := fmt.Sprintf(`document.querySelector("textarea").value.includes(%q)`, words[len(words)-3])
	cy.await(hasAll + ` || ` + troubleBar + `.querySelector("button")`)
	if !evaluate[bool](cy, hasAll) {
		t.Log("it takes the click")
		cy.pressInBar("Keep what both added")
		cy.await(hasAll)
	}
	cy.chooseInSession("Save")
	cy.awaitText("Saved for everybody")
	harness.AwaitEqual(t, elm, oak)
	slices.Sort(words)
	for _, n := range []*harness.Node{elm, oak} {
		p, err := n.Page("Notes")
		harness.NoError(t, err)
		if got := slices.Sorted(strings.FieldsSeq(p.Text)); p.Conflict || !slices.Equal(got, words) {
			t.Fatalf("%s has %q, in conflict: %v; want the words %s", n.Name, p.Text, p.Conflict, words)
		}
		awaitSameText(p.Text, all...)
	}
}

// TestBrowserAloneStaysAlone: editing alone loads and asks nothing for writing together.
func TestBrowserAloneStaysAlone(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, ann *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Notes", "alpha\n")
		ann.editAs("Ann", n.Address).typeAfter("alpha", " beta")
		ann.awaitText("Draft kept")
		const asked = `performance.getEntriesByType("resource").some((r) => r.name.includes("together"))`
		if evaluate[bool](ann, asked) {
			t.Error("editing alone makes a request for writing together")
		}
		bob := newBrowser(t).editAs("Bob", n.Address)
		bob.click(shareButton)
		ann.await(asked)
		ann.pressInBar("Edit alone")
		ann.awaitWritten("alpha beta\n")
		bob.awaitText("Nobody else is here now")
		bob.awaitWritten("alpha\n")
	})
}
