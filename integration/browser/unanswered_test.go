//go:build browser

package browser

import (
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// freeze stops the process of a node, whose system still accepts connections.
func freeze(n *harness.Node) (thaw func()) {
	process := n.Cmd.Process
	harness.NoError(n.T, process.Signal(syscall.SIGSTOP))
	thaw = func() { _ = process.Signal(syscall.SIGCONT) } // it may have ended
	n.T.Cleanup(thaw)
	return thaw
}

func wantSummary(n *harness.Node, page, want string) {
	n.T.Helper()
	if history := n.Exchange("", "GET", "/"+page+"?history", ""); !strings.Contains(history, want) {
		n.T.Errorf("the history of %s lacks the summary %q: %s", page, want, history)
	}
}

func (b *browser) typeSummary(words string) {
	b.t.Helper()
	b.script(`document.querySelector("[name=summary]").focus()`)
	b.keys(words)
}

// TestBrowserTypesWhileNodeIsFrozen: the keys that follow Save arrive, during the first try and during a later one. They
// correct the sent words, and the edit of a colleague stays.
func TestBrowserTypesWhileNodeIsFrozen(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Page", "one\n\ntwo\n\nthree\n")
		b.editor(n, "Page")
		n.MustPut("Page", "one\n\ntwo\n\nthree by Bob\n", "current")
		b.write("one", "A paragrph")
		thaw := freeze(n)
		b.script(`const real = AbortSignal.timeout, first = new AbortController();
			window.timeOut = () => first.abort();
			AbortSignal.timeout = () => (AbortSignal.timeout = real, first.signal)`)
		b.click(saveButton)
		b.awaitText("Saving …")
		b.write("paragrph", "paragraph")
		b.script(`timeOut()`)
		b.awaitText("Trying again …")
		b.keys(" of mine")
		b.awaitWritten("A paragraph of mine\n\ntwo\n\nthree\n")
		thaw()
		b.await(pageSaved)
		wantPageText(n, "Page", "A paragraph of mine\n\ntwo\n\nthree by Bob\n")
	})
}

// TestBrowserTypesBeforeRefusal: the editor with which the node refuses a save has the keys that were typed meanwhile.
func TestBrowserTypesBeforeRefusal(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("List", "Milk\n\nBread\n\nEggs\n")
		b.editor(n, "List")
		n.MustPut("List", "Oat milk\n\nBread\n\nEggs\n", "current")
		b.write("Milk", "Soy milk")
		thaw := freeze(n)
		b.click(saveButton)
		b.awaitText("Saving …")
		b.write("Eggs", "Ten eggs")
		thaw()
		b.awaitText("changed the same lines")
		b.awaitWrittenPart("Ten eggs")
	})
}

// TestBrowserClosesTabAfterSave: the page says that the edit waits, and its summary is kept.
func TestBrowserClosesTabAfterSave(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Page", "one\n")
		b.editor(n, "Page")
		b.write("one", "two")
		b.typeSummary("counted on")
		n.Kill()
		b.click(saveButton)
		b.awaitText("Your text is safe in this browser")
		b.do(chromedp.Navigate("about:blank"))
		n.Start().AwaitReady()
		b.visit(n, "/Page", "Your edit of Page waits in this browser")
		b.inspectShown("edit-waits")
		b.click(`.bar a[href*="draft="]`)
		b.awaitWritten("two\n")
		b.awaitEditor()
		b.click(saveButton)
		b.await(pageSaved)
		wantPageText(n, "Page", "two\n")
		wantSummary(n, "Page", "counted on")
		b.await(`(drafts.of().then((all) => { window.left = all.length; }), window.left === 0)`)
	})
}

// TestBrowserSendsArrivedDraftAgain: a draft whose save has arrived brings back nothing that a colleague has corrected.
func TestBrowserSendsArrivedDraftAgain(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Page", "one\n\nend\n")
		var fault atomic.Int32
		proxy := &harness.Node{Address: proxyTo(t, n, &fault)}
		b.editor(proxy, "Page")
		b.write("one", "The price is 10 euros.")
		fault.Store(loseAnswer)
		b.click(saveButton)
		b.awaitText("no answer from this node")
		b.do(chromedp.Navigate("about:blank"))
		fault.Store(passSaves)
		n.AwaitBody("/Page.md", "10 euros")
		n.MustPut("Page", "The price is 12 euros.\n\nend\n", "current")
		b.visit(proxy, "/Page", "Your edit of Page waits in this browser")
		b.click(`.bar a[href*="draft="]`)
		b.awaitWritten("The price is 10 euros.\n\nend\n")
		b.awaitEditor()
		b.write("end", "the end")
		b.click(saveButton)
		b.await(pageSaved)
		wantPageText(n, "Page", "The price is 12 euros.\n\nthe end\n")
	})
}

// TestBrowserCancelsAfterLostAnswer: Cancel does not call an edit discarded that the node may have.
func TestBrowserCancelsAfterLostAnswer(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Page", "one\n")
	var fault atomic.Int32
	b.editor(&harness.Node{Address: proxyTo(t, n, &fault)}, "Page")
	b.write("one", "two")
	fault.Store(loseAnswer)
	b.click(saveButton)
	b.awaitText("no answer from this node")
	b.click("[data-cancel]")
	b.awaitText("the node may have received your save")
}

// TestBrowserLostAnswerOfNewPage: the next try edits the page that the first has made, also after a colleague's edit.
func TestBrowserLostAnswerOfNewPage(t *testing.T) {
	t.Parallel()
	for kind, c := range map[string]struct{ address, title string }{
		"title": {"/-/new", "Trip\r"},
		"name":  {"/Trip?edit", ""},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			inBothEditors(t, func(t *testing.T, b *browser) {
				n := harness.NewNode(t, "elm").Start().AwaitReady()
				var fault atomic.Int32
				b.do(chromedp.Navigate("http://" + proxyTo(t, n, &fault) + c.address))
				b.await(fmt.Sprintf(`document.readyState === "complete" && document.querySelector(%q)`, b.field()))
				if c.title != "" {
					b.script(`document.querySelector("[name=title]").focus()`)
					b.keys(c.title)
				} else {
					b.typeText("")
				}
				b.keys(strings.ReplaceAll("Bring bots|Meet at nine|End", "|", map[string]string{"markdown": "\r\r", "visual": "\r"}[b.choice]))
				fault.Store(loseAnswer)
				b.click(saveButton)
				b.awaitText("no answer from this node")
				n.MustPut("Trip", strings.Replace(n.RawText("Trip"), "End", "End by Bob", 1), "current")
				b.await(fmt.Sprintf(`(%s)(document.querySelector(%q), "bots")`, selectInField, b.field()+":not([name=title])"))
				b.keys("boots")
				fault.Store(passSaves)
				b.await(pageSaved + `?.innerText.includes("Saved")`)
				const want = "Bring boots\n\nMeet at nine\n\nEnd by Bob\n"
				if got := strings.TrimPrefix(n.RawText("Trip"), "# Trip\n\n"); got != want {
					t.Errorf("got %q, want %q", got, want)
				}
			})
		})
	}
}

// TestBrowserPhotoWaitsForTitle: a photo that is pasted first goes below the name that the whole title gives.
func TestBrowserPhotoWaitsForTitle(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		b.visit(n, "/-/new", "New page")
		b.awaitEditor()
		b.press("\r")
		b.pasteScreenshot()
		b.awaitText("once the page has a title of its own")
		b.inspectShown("photo-waits-" + b.choice)
		b.script(`document.querySelector("[name=title]").focus()`)
		b.press("Boat")
		b.awaitText("New page: Boat")
		b.press(" trip")
		b.click(saveButton)
		b.await(pageSaved + ` && document.querySelector(".text img")?.naturalWidth > 0`)
		if got := n.RawText("Boat trip"); !strings.Contains(got, "![[Boat trip/Pasted image ") {
			t.Errorf("got %q, want a picture below Boat trip", got)
		}
	})
}

func TestBrowserPhotoWaitsForNode(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Trip", "one\n")
		b.editor(n, "Trip")
		b.write("one", "Our boat")
		n.Kill()
		b.pasteScreenshot()
		b.awaitText("once the node answers")
		b.click(saveButton)
		n.Start().AwaitReady()
		b.await(pageSaved + ` && document.querySelector(".text img")?.naturalWidth > 0`)
	})
}

// TestBrowserReturnsToNewPageWithoutAnswer: the draft is not warned of the page that it has made, and goes on with a photo.
func TestBrowserReturnsToNewPageWithoutAnswer(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	var fault atomic.Int32
	through := &harness.Node{Address: proxyTo(t, n, &fault)}
	b.visit(through, "/-/new", "New page")
	b.awaitEditor()
	b.press("Trip\rOur boat")
	fault.Store(loseAnswer)
	b.click(saveButton)
	b.awaitText("no answer from this node")
	b.visit(through, "/Trip", "Your edit of Trip waits in this browser")
	b.click(`.bar a[href*="draft="]`)
	b.awaitText("Your unsaved draft")
	b.await(`performance.getEntriesByType("resource").some(({ name }) => name.includes("title=Trip"))`)
	b.click(saveButton)
	b.awaitText("no answer from this node")
	if shown := evaluate[string](b, "document.body.innerText"); strings.Contains(shown, "There is a page") {
		t.Errorf("the editor warns of its own page: %s", shown)
	}
	b.typeAfter("boat", "")
	b.pasteScreenshot()
	b.await(`!document.querySelector("[data-transfer]").hidden`)
	fault.Store(passSaves)
	b.await(pageSaved + ` && document.querySelector(".text img")?.naturalWidth > 0`)
}
