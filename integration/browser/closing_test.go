//go:build browser

package browser

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserClosingAsks: the dialog names what a rule would miss, and includes it. The closed page can be renamed.
func TestBrowserClosingAsks(t *testing.T) {
	t.Parallel()
	team := foundTeam(t)
	n, ann := team.wiki, team.ann
	ann.script(`fetch("/-/files/pay.txt", {method: "PUT", body: "Bob 4000"}).then((r) => window.uploaded = r.ok)`)
	ann.await(`window.uploaded`)
	ann.createPage(n, "Sketch", "Salaries are in [the list](pay.txt).")
	ann.renamePage(n, "Sketch", "Salaries")

	ann.openSharing()
	ann.saveSharing("the user with the login li", "add", "李明", "level", "write", "users", "none")
	ann.awaitText("stay readable for bob, new users: pay.txt")
	ann.inspectShown("closing")
	team.bob.visit(n, "/Salaries", "the list")
	ann.saveSharing("The rule for Salaries is set")
	ann.await(`!document.querySelector("dialog.share .warn")`)

	team.li.renamePage(n, "Salaries", "Pay")
	team.li.visit(n, "/-/files/", "Pay/pay.txt")
	team.bob.visit(n, "/Pay", "There is no page")
	team.bob.visit(n, "/-/recent", "Recent changes")
	team.bob.await(`!/Salaries|Pay/.test(document.body.innerText)`)
}

func (b *browser) renamePage(n *harness.Node, from, to string) {
	b.t.Helper()
	b.visit(n, "/"+from+"?rename", "Title")
	b.submit("the list", "title", to)
}
