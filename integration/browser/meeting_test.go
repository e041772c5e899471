//go:build browser

package browser

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserMeetingInSixClicks: three people at two distant nodes go from no page to typing, and nobody is asked.
func TestBrowserMeetingInSixClicks(t *testing.T) {
	t.Parallel()
	elm, oak := distantNodes(t, 150*time.Millisecond)
	ann, bob, cy := newDefaultBrowser(t), newDefaultBrowser(t), newBrowser(t)
	ann.visit(elm, "/", "New page")
	ann.click("[data-new]")
	ann.awaitEditor()
	ann.await(`document.activeElement.name === "title"`)
	ann.keys("Minutes\rNo news.")
	ann.holdAnswers("/-/new", "/together/sessions")
	ann.click(shareButton)
	ann.typeBeforeAnswer(" Not ")
	ann.typeBeforeAnswer("one ")
	ann.awaitText("You are writing together")
	ann.keys("bit.")
	ann.awaitWritten("No news. Not one bit.\n")
	awaitSession(oak, "Minutes")
	for _, b := range []*browser{bob, cy} {
		b.visit(oak, "/", "Minutes")
		b.click(`a[href="/Minutes"]`)
		b.await(`location.pathname === "/Minutes"`)
		b.click("[data-edit]")
		b.awaitText("You are writing together with")
	}
	all := []*browser{ann, bob, cy}
	for i, b := range all {
		b.awaitEditor()
		b.keys(fmt.Sprint("word", i)) // without a click into the text
	}
	for _, b := range all {
		b.await(`[0, 1, 2].every((i) => document.querySelector("textarea[name=text]").value.includes("word" + i))`)
	}
	bob.click("[data-cancel]")
	bob.await(`!location.search && !document.querySelector("[data-editor]")`)
	bob.awaitText("word1")
}

// holdAnswers holds back the answers to the addresses with some endings, until typeBeforeAnswer.
func (b *browser) holdAnswers(endings ...string) {
	b.t.Helper()
	b.script(fmt.Sprintf(`((pass) => { window.fetch = async (address, options) => {
		const answer = await pass(address, options);
		if (new RegExp(%q).test(address)) await new Promise((release) => { window.releaseAnswer = release; });
		return answer;
	}; })(fetch)`, "("+strings.Join(endings, "|")+")$"))
}

func (b *browser) typeBeforeAnswer(text string) {
	b.t.Helper()
	b.await(`Boolean(window.releaseAnswer)`)
	b.awaitEditor()
	b.keys(text)
	b.script(`releaseAnswer(); delete window.releaseAnswer`)
}

// TestBrowserMeetingOnOneNewPage: whoever finds that their new page has begun joins it, and their draft waits.
func TestBrowserMeetingOnOneNewPage(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	ann, bob := newBrowser(t).editAs("Ann", n.Address), newBrowser(t)
	bob.visit(n, "/-/new", "Write together")
	bob.await(`document.activeElement.name === "title"`)
	bob.keys("Notes\rfrom Bob")
	n.MustPut("Notes", "Agenda\n")

	ann.holdAnswers("/together/sessions")
	ann.click(shareButton)
	ann.typeBeforeAnswer("Our ")
	ann.awaitWritten("Our Agenda\n")
	awaitSession(n, "Notes")
	bob.click(shareButton)
	awaitSameText("Our Agenda\n", ann, bob)
	bob.pressInBar("Add my draft")
	awaitSameText("Our Agenda\nfrom Bob\n", ann, bob)
}

// unreliableProxy returns an address of a node, and a switch that cuts all connections to it.
func unreliableProxy(t *testing.T, n *harness.Node) (address string, setCut func(bool)) {
	var isCut atomic.Bool
	pass := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.Address})
	pass.ErrorLog = log.New(io.Discard, "", 0)
	server := startServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isCut.Load() {
			panic(http.ErrAbortHandler)
		}
		pass.ServeHTTP(w, r)
	}))
	return server.Listener.Addr().String(), func(cut bool) {
		isCut.Store(cut)
		server.CloseClientConnections()
	}
}

// typeOver selects some words, and types others.
func (b *browser) typeOver(words, text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`(%s)(document.querySelector(%q), %q)`, selectInField, b.field(), words))
	b.keys(text)
}

// TestBrowserMeetingKeepsFigures: what was written apart, in a draft, cut off, or in a save, is not merged by characters.
func TestBrowserMeetingKeepsFigures(t *testing.T) {
	t.Parallel()
	const minutes = "The fee is %d euros.\n\nWe meet on May %d in town.\n\nEnd%s\n"
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Notes", fmt.Sprintf(minutes, 40, 12, ""))
	address, setCut := unreliableProxy(t, n)
	ann, bob := newBrowser(t).editAs("Ann", n.Address), newDefaultBrowser(t).editAs("Bob", address)
	bob.typeAfter("End", " of it")
	meet(ann, bob)
	bob.pressInBar("Add my draft")
	awaitSameText(fmt.Sprintf(minutes, 40, 12, " of it"), ann, bob)

	bob.await(fmt.Sprintf(`(%s)(document.querySelector(%q), "12")`, selectInField, bob.field()))
	ann.typeOver("12", "30")
	awaitSameText(fmt.Sprintf(minutes, 40, 30, " of it"), ann, bob)
	bob.keys("12") // his selection has the whole new figure
	awaitSameText(fmt.Sprintf(minutes, 40, 12, " of it"), ann, bob)

	setCut(true)
	for b, day := range map[*browser]string{ann: "13", bob: "14"} {
		b.typeOver("40", "45")
		b.typeOver("12", day)
	}
	ann.chooseInSession("Save")
	ann.awaitText("Saved for everybody")
	setCut(false)
	bob.await(`/Yours.*May 14.*Theirs.*May 13/.test(document.querySelector(".picks")?.textContent)`)
	bob.awaitText("Until then, the others do not see what you type.")
	bob.keys("5") // still in the text
	bob.await(`document.querySelector(".pick mark").textContent === "145" && !document.querySelector(".pick :checked")`)
	bob.do(chromedp.KeyEvent(kb.Backspace))
	bob.await(`document.querySelector(".pick mark").textContent === "14"`)
	bob.click("[data-cancel]")
	bob.awaitText("Choose first what to keep.")
	bob.await(`document.activeElement.matches(".picks")`)
	bob.inspectWithAxe("a clash in a session")
	ann.awaitWritten(fmt.Sprintf(minutes, 45, 13, " of it"))
	bob.click(".pick input")
	bob.click(".picks .btn")
	awaitSameText(fmt.Sprintf(minutes, 45, 14, " of it"), ann, bob)

	n.Send("", "PUT", "pages/Notes", fmt.Sprintf(`{"base": ["current"], "text": %q}`, fmt.Sprintf(minutes, 45, 20, " of it")))
	ann.pressInBar("Compare the versions")
	ann.await(`["May 14", "May 20"].every((day) => document.querySelector(".picks")?.textContent.includes(day))`)
}
