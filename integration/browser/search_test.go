//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserHitOpensAtItsPassage: the word is far down, in a folded callout, and also in the name of a page in the menu.
func TestBrowserHitOpensAtItsPassage(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Phishing", "See elsewhere.\n")
	n.MustPut("Policy", strings.Repeat("Be careful with devices.\n\n", 80)+"> [!note]- Mail\n> Report *phishing* quickly.\n")
	n.AwaitResponse("/-/api/v1/search?q=quickly", "Policy")
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/"))
	b.find("phishing quickly")
	b.await(`document.querySelector(".found a")?.textContent.includes("Policy") && document.querySelector(".found").textContent.includes("phishing quickly”")`)
	b.do(chromedp.KeyEvent("\r"))
	b.await(`(() => {
		const box = document.querySelector(".text details[open] em")?.getBoundingClientRect();
		return scrollY > 0 && box?.top > 0 && box.bottom < innerHeight;
	})()`)
}

// TestBrowserHitOnTheOpenPageLeadsToItsPassage also types in the middle of the page, which must stay where it is.
func TestBrowserHitOnTheOpenPageLeadsToItsPassage(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	filler := strings.Repeat("Be careful with devices.\n\n", 80)
	n.MustPut("Policy", filler+"Report *phishing* quickly.\n\n"+filler+"Lock **cabinets** daily.\n\n"+filler)
	n.AwaitResponse("/-/api/v1/search?q=quickly", "Policy")
	b := newBrowser(t)
	b.visit(n, "/Policy", "Be careful")
	for _, hit := range []struct{ word, element string }{{"phishing", "em"}, {"cabinets", "strong"}, {"phishing", "em"}} {
		b.script(`scrollTo(0, 600)`)
		b.await(`scrollY === 600`)
		b.find(hit.word)
		b.await(`!!document.querySelector('.found:not([hidden]) a[href^="/-/search"][href$="` + hit.word + `"]')`) // not the list for the first letters
		b.await(`document.querySelector(".found:not([hidden]) a")?.textContent.includes("` + hit.word + `") && scrollY === 600`)
		b.do(chromedp.KeyEvent("\r"))
		b.await(`(() => {
			const box = document.querySelector(".text ` + hit.element + `")?.getBoundingClientRect();
			const isListOpen = document.querySelector(".found:not([hidden])");
			return document.readyState === "complete" && box?.top > 0 && box.bottom < innerHeight && !isListOpen;
		})()`)
	}
}

func TestBrowserQuickSearchPutsDocumentsAboveGuesses(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Desk", "Report each incident.\n")
	n.PutFile("plan.txt", []byte("The incident commander leads."))
	n.AwaitResponse("/-/api/v1/search?q=commander", "plan.txt")
	n.AwaitResponse("/-/api/v1/search?q=report", "Desk")
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/"))
	b.find("incident commander")
	b.await(`(([first, second]) => first?.pathname === "/-/files/plan.txt" && second.textContent.startsWith("DeskA guess, without “commander”"))(
		document.querySelectorAll(".found a"))`)
}

func TestBrowserQuickSearchListsArchivedPagesLast(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Regatta", "---\narchived: true\n---\nIn 2001.\n")
	n.MustPut("Club", "We hold a regatta.\n")
	n.AwaitResponse("/-/api/v1/search?q=regatta", "Club")
	n.AwaitResponse("/-/api/v1/search?q=regatta&archived=last", `"archived"`)
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/"))
	b.find("regatta")
	b.await(`(([first, second]) => first?.pathname === "/Club" && second.textContent.startsWith("RegattaArchived"))(
		document.querySelectorAll(".found a"))`)
}
