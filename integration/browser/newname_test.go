//go:build browser

package browser

import (
	"strconv"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestBrowserSaysWhoWillReadACopy(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Prices", "A chair costs 40.\n")
	n.MustOperate("access", "set", "Board", "--read", "admins", "--write", "admins")
	b := newBrowser(t)
	b.visit(n, "/Prices?duplicate", "Who will read “Prices (copy)”: everyone.")
	b.enterOn("[data-picker]", "Find a page")
	b.insertText("Board")
	b.awaitText("No page matches.") // the visitor may not write there

	b.visit(n, "/Prices?duplicate&parent=Board", "You cannot use this name.")
	b.enterOn("[data-picker]", "Find a page")
	b.insertText("Shop")
	b.awaitText("New folder")
	b.enterOn("[data-value]", "Who will read “Shop/Prices (copy)”: everyone.")
}

func TestBrowserKeepsTheMoveFormInView(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Prices", "A chair costs 40.\n")
	for i := range 12 {
		n.MustPut("Offer "+strconv.Itoa(i), "See [[Prices]].\n")
	}
	b := newBrowser(t)
	for _, form := range []string{"rename", "move"} {
		b.visit(n, "/Prices?"+form, "The links on these pages change")
		b.await(`document.querySelector("button[value=move]").getBoundingClientRect().bottom < innerHeight`)
	}
	n.Kill()
	b.enterOn("[data-picker]", "Not loaded: no answer from this node")
	b.await(`location.search === "?move"`)
}
