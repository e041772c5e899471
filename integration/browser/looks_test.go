//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserLayout measures what the style sheet must never hide or break.
func TestBrowserLayout(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.PutFile("icon.svg", []byte(`<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"><rect width="5" height="5"/></svg>`))
	n.MustPut("Page", "```bash\n"+strings.Repeat("curl --timeout=120 ", 20)+"\n```\n\n![[icon.svg]]\n\n"+
		"| host | notes |\n|---|---|\n| db-prod-01 | "+strings.Repeat("many words ", 90)+"|\n")
	for i := range 78 {
		n.MustPut(fmt.Sprintf("%c%d", 'A'+i/3, i), "x")
	}
	b := newBrowser(t)
	b.do(prefer("dark"), chromedp.Navigate("http://"+n.Address+"/Page"))
	b.await(`!!document.querySelector(".copy")`)
	for claim, expression := range map[string]string{
		"the copy button is above the code": `document.querySelector(".copy").getBoundingClientRect().bottom <= document.querySelector("pre code").getBoundingClientRect().top`,
		"the language is above the code": `((pre, label = getComputedStyle(pre, "::before")) =>
			parseFloat(label.top) + parseFloat(label.height) <= parseFloat(getComputedStyle(pre).paddingTop))(document.querySelector("pre"))`,
		"a black icon has a light ground": `getComputedStyle(document.querySelector(".text img")).backgroundColor === "rgb(241, 242, 244)"`,
		"a host name stays on one line":   `document.querySelector("td .word").getClientRects().length === 1`,
	} {
		if !evaluate[bool](b, expression) {
			t.Errorf("not true: %s", claim)
		}
	}

	b.sortsAndEnlarges(n)

	b.do(chromedp.Navigate("http://" + n.Address + "/-/pages"))
	b.await(`!!document.querySelector(".abc") || (location.reload(), false)`)
	b.await(`((menu, tree) => menu.scrollHeight <= menu.clientHeight && tree.scrollHeight > tree.clientHeight)(
		document.querySelector(".side-l"), document.querySelector("[data-tree]"))`)
	b.click(`.abc a:nth-child(3)`)
	b.await(`document.querySelector(":target")?.textContent === "C"`)
	b.do(chromedp.KeyEvent("n"))
	b.await(`location.pathname === "/-/new"`)
}

// TestBrowserSortedTable: one person sorts a table, and both change one cell. There is one question, and each row stands once.
func TestBrowserSortedTable(t *testing.T) {
	t.Parallel()
	const head = "| host | port |\n|---|---|\n"
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Hosts", head+"| web | 80 |\n| db | 5432 |\n| app | 9000 |\n")
	b := newBrowser(t)
	b.editor(n, "Hosts")
	n.MustPut("Hosts", head+"| app | 9000 |\n| db | 5432 |\n| web | 81 |\n", "current")
	b.write("80", "443")
	b.click(saveButton)
	b.await(`document.querySelectorAll(".pick").length === 1`)
	b.click(`.pick label:nth-of-type(2) input`)
	b.click(saveButton)
	b.await(pageSaved)
	if got := n.RawText("Hosts"); got != head+"| app | 9000 |\n| db | 5432 |\n| web | 443 |\n" {
		t.Errorf("saved %q", got)
	}
}
