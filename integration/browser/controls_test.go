//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserTextStaysOnEdit: the first paragraph is where the reader saw it, also below the names of folders.
func TestBrowserTextStaysOnEdit(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	b.do(chromedp.EmulateViewport(1280, 720))
	for _, name := range []string{"Notes", "Team/Notes"} {
		n.MustPut(name, "alpha\n")
		b.visit(n, "/"+name, "alpha")
		read := evaluate[string](b, `JSON.stringify(document.querySelector(".text p").getBoundingClientRect())`)
		b.editor(n, name)
		b.await(fmt.Sprintf(`["left", "top", "width"].every((side) =>
			Math.abs(document.querySelector(".cm-line").getBoundingClientRect()[side] - %s[side]) < 4)`, read))
	}
}

// TestBrowserPagesAfterAt: "@" offers pages, but Enter takes one only after it was chosen.
func TestBrowserPagesAfterAt(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Zoo", "animals\n")
		n.MustPut("Notes", "alpha\n")
		n.AwaitBody("/-/api/v1/suggest?q=z", "Zoo")
		const offered = `[...document.querySelectorAll("[role=option]")].some((o) => o.checkVisibility() && o.textContent === "Zoo")`
		b.editAs("Ann", n.Address).typeAfter("alpha", " @z")
		b.await(offered)
		b.keys("\r@z")
		b.await(offered)
		b.do(chromedp.KeyEvent(kb.ArrowDown))
		b.keys("\r")
		b.awaitWrittenPart("\n[[Zoo]]")
		b.awaitWrittenPart("alpha @z\n")
	})
}

// TestBrowserFamiliarKeys has what people know from other editors: /h1, a login with an "@", and Ctrl+Enter.
func TestBrowserFamiliarKeys(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Notes", "@dan.lee@example.org and eve@example.org agree\n")
	b.editAs("Ann", n.Address).typeAfter("agree", "\r/h1\rNext")
	b.awaitWrittenPart("\n## Next")
	b.await(`[...document.querySelectorAll(".cm-line a")].map((a) => a.textContent).join() === "eve@example.org"`)

	b.openComments(n, "Notes")
	b.click("[data-begin] textarea")
	b.keys("So do I")
	b.do(chromedp.KeyEvent(kb.Enter, chromedp.KeyModifiers(kb.ModifierCtrl)))
	b.await(`document.querySelector(".thread")?.textContent.includes("So do I")`)
}

// TestBrowserSessionHasOneBar also has a fence that is still being typed, and the way to a private draft.
func TestBrowserSessionHasOneBar(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Notes", "Run\n\n- [ ] one\n")
	ann := newBrowser(t).editAs("Ann", n.Address)
	ann.click(shareButton)
	awaitSession(n, "Notes")
	bob := newDefaultBrowser(t).editAs("Bob", n.Address)
	bob.awaitText("You are writing together with")
	const shown = `[...document.querySelectorAll(%q)].filter((part) => part.checkVisibility()).length === 1`
	bob.await(fmt.Sprintf(shown, ".bar"))
	bob.await(fmt.Sprintf(shown, ".top .btn"))

	ann.typeAfter("Run", "\r```\rls")
	bob.awaitWrittenPart("ls")
	bob.typeAfter("one", "\rtwo")
	ann.keys("\r```\rok")
	awaitSameText("Run\n```\nls\n```\nok\n\n- [ ] one\n- [ ] two\n", ann, bob)
	ann.keys("\r```a``` b\rmake")
	ann.typeAfter("` b", "\r```")
	ann.typeAfter("make", "\r```\rend")
	awaitSameText("Run\n```\nls\n```\nok\n```a``` b\n```\nmake\n```\nend\n\n- [ ] one\n- [ ] two\n", ann, bob)
	bob.chooseInSession("Edit alone")
	bob.await(`location.search === "?edit&alone"`)
}
