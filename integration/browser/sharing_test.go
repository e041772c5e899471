//go:build browser

package browser

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// TestBrowserSharing goes from the admin's switch through a private page to a colleague and a guest.
func TestBrowserSharing(t *testing.T) {
	t.Parallel()
	team, guest := foundTeam(t), newBrowser(t)
	n, ann, bob := team.wiki, team.ann, team.bob
	ann.visit(n, "/-/admin/sharing", "only admins can clone")
	ann.click("[name=enabled]")
	ann.click("[name=outside]")
	ann.click("[value=personal]")
	ann.awaitText("Saved.")

	bob.do(chromedp.EmulateViewport(1280, 900))
	bob.visit(n, "/", "Your folder")
	bob.click(`a[href="/-/personal"]`)
	bob.await(`location.pathname === "/People/bob"`)
	bob.createPage(n, "People/bob/Offer", "The area is $r^2$ at most.\n\n"+pieChart)
	bob.awaitDiagrams(1)
	team.li.visit(n, "/People/bob/Offer", "There is no page")
	bob.openSharing()
	bob.do(chromedp.EmulateViewport(1280, 720))
	bob.await(`((body) => body.scrollHeight <= body.clientHeight)(document.querySelector("dialog.share .body"))`)
	bob.script(`addEventListener("copy", ({target}) => { window.copied = target.value; })`)
	bob.click("dialog.share header button")
	bob.await(`window.copied === location.origin + "/People/bob/Offer"`)
	bob.click("[name=guest_link]")
	bob.awaitText("Copy the link now")
	link := bob.shownSecret()
	bob.click("[data-secret] + button")
	bob.await(`window.copied.includes("/-/guest?key=")`)
	bob.do(chromedp.Focus(chromedp.CSS("dialog.share [name=add]")), chromedp.KeyEvent("li\r")) // it must save, not revoke
	bob.awaitText("The rule for People/bob/Offer is set")
	team.li.visit(n, "/People/bob/Offer", "The area")

	guest.do(chromedp.Navigate(link))
	guest.await(`document.querySelector("article math") && !document.querySelector("nav, a")`)
	guest.awaitDiagrams(1)
	guest.inspectShown("guest")
	ann.inspect(n, map[string]string{"sharing": "/-/admin/sharing"})
	bob.script(`document.querySelector("[data-guests]").scrollIntoView()`)
	bob.inspectShown("guest-links")

	bob.click("dialog.share [name=revoke]")
	bob.awaitText("The link is revoked")
	guest.do(chromedp.Navigate(link))
	guest.awaitText("works no longer")
}
