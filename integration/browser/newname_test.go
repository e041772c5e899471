//go:build browser

package browser

import (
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
	for parent, want := range map[string]string{"Board": "You cannot use this name.", "Shop": "Who will read “Shop/Prices (copy)”: everyone."} {
		b.enterOn("[data-picker]", "Find a page")
		b.insertText(parent)
		b.awaitText("New folder")
		b.enterOn("[data-value]", want)
	}
}
