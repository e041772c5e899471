//go:build browser

package browser

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// foundProject returns a closed wiki with the folder Projects/Apollo, and the browser of its admin ann, who has written
// none of its pages.
func foundProject(t *testing.T) (n *harness.Node, ann *browser) {
	n, ann = harness.NewNode(t, "elm", "--open=false").Start().AwaitReady(), newBrowser(t)
	for _, name := range []string{"Handbook", "Projects/Apollo", "Projects/Apollo/Plan", "Projects/Apollo/Notes", "Projects/Zeus"} {
		n.MustPut(name, "The text of "+name+".\n")
	}
	ann.do(chromedp.EmulateViewport(1280, 900), chromedp.Navigate(n.SetupLink()))
	ann.submit("Invite your team", "name", "ann", "password", harness.Password, "again", harness.Password)
	return n, ann
}

// awaitNone waits until the page is loaded, and has no element of some kinds.
func (b *browser) awaitNone(selectors ...string) {
	b.t.Helper()
	for _, selector := range selectors {
		b.await(fmt.Sprintf(`document.readyState === "complete" && !document.querySelector(%q)`, selector))
	}
}

// TestBrowserContractor: who may write in one folder is offered only what works there.
func TestBrowserContractor(t *testing.T) {
	t.Parallel()
	n, ann := foundProject(t)
	ann.visit(n, "/-/access?page=Projects/Apollo", "Invite somebody from outside")
	ann.submit("Nothing is changed yet", "external", "Eve Lee <eve@example.org>")
	ann.submit("Send this link to eve.lee")
	eve := newBrowser(t)
	eve.do(chromedp.EmulateViewport(1280, 900), chromedp.Navigate(ann.shownSecret()))
	eve.awaitText("You log in with this name, or with your e-mail address.")
	eve.inspectShown("invitation-by-address")
	eve.submit("The text of Projects/Apollo.", "password", harness.Password, "again", harness.Password)

	eve.awaitNone(`a[href="/-/nodes"]`, `[name=down]`, `a[href*="parent=Templates"]`, `a[href$="?rename"]`, `a[href$="?move"]`)
	eve.click("[data-more] summary")
	eve.inspectShown("contractor-menu")
	eve.do(chromedp.Focus(chromedp.CSS(branch("Projects/Apollo"))), chromedp.KeyEvent(kb.ArrowLeft, chromedp.KeyModifiers(kb.ModifierAlt, kb.ModifierShift)))
	eve.click(`a[href$="?duplicate"]`) // so the keys have not led to a move
	eve.awaitText("The copy gets the text")
	eve.click("[value=duplicate]")
	eve.await(`decodeURI(location.pathname) === "/Projects/Apollo/Apollo (copy)"`)

	for _, path := range []string{"/Projects", "/-/pages"} {
		eve.visit(n, path, "pages")
		eve.awaitNone("[data-share]")
	}
	eve.click("[data-new]")
	eve.await(`document.querySelector("[data-editor] [name=in]")?.value === "Projects/Apollo"`)
	eve.visit(n, "/-/files/", "Upload a file")
	eve.await(`document.querySelector("[name=path]").value === "Projects/Apollo/"`)

	eve.visit(n, "/Projects/Apollo/Plan?move", "Parent")
	eve.click("[data-picker]")
	eve.await(`document.querySelector("dialog.picker")?.textContent.includes("Top level")`)
	eve.awaitNone("dialog.picker [data-value]")
	eve.click("dialog.picker a.btn")
	eve.await(`[...document.querySelectorAll("dialog.picker [data-value]")].map((a) => a.dataset.value).join() === "Projects/Apollo"`)
	eve.inspectShown("contractor-picker")

	eve.visit(n, "/Projects/Apollo/Plan", "The text of")
	eve.await(`document.querySelector("[name=down]") && document.querySelector("[data-begin] textarea")`)
	eve.do(chromedp.Focus(chromedp.CSS("[data-begin] textarea")), chromedp.KeyEvent("Ready, @an"))
	eve.await(`document.querySelector(".complete:not([hidden])")?.textContent.includes("ann")`)
	eve.do(chromedp.KeyEvent("\r"))
	eve.click("[data-begin] button")
	eve.awaitText("Notified")
	ann.visit(n, "/-/inbox", "Ready, @ann")
}

// TestBrowserNothingShared: an external user's first screen explains itself, and lets her log out on a phone.
func TestBrowserNothingShared(t *testing.T) {
	t.Parallel()
	n, ann := foundProject(t)
	ann.click("[name=external]")
	ann.submit("Send this link to eve.lee", "people", "Eve Lee <eve@example.org>")
	link := ann.shownSecret()
	ann.do(chromedp.Reload())
	ann.await(fmt.Sprintf(`document.querySelector("[data-secret]")?.value === %q && !document.querySelector("[role=alert]")`, link))

	eve := newPhone(t, 390)
	eve.do(chromedp.Navigate(link))
	eve.submit("Nothing is shared with you yet", "password", harness.Password, "again", harness.Password)
	eve.tap("[data-logout] button")
	eve.awaitText("forgot the password")
	eve.submit("Nothing is shared with you yet", "name", "eve@example.org", "password", harness.Password)
	eve.inspectShown("nothing-shared")
	eve.visit(n, "/Handbook", "Not allowed")
	eve.inspectShown("not-allowed")
}

// TestBrowserShareTellsTheTruth: the dialog promises a reader no writing, and has the times of the admin's zone.
func TestBrowserShareTellsTheTruth(t *testing.T) {
	t.Parallel()
	n, ann := foundProject(t)
	n.Administer("user", "add", "rita", "--role", "reader")
	n.Restrict("Handbook", "rita", "rita")
	ann.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Kolkata"})
		return err
	}))
	ann.visit(n, "/Handbook", "The text of")
	ann.openSharing()
	ann.await(`[...document.querySelector("[name='level:rita']").options].map((o) => o.text).join() === "no access,can read,reads only, by role"`)
	ann.click("[name=guest_link]")
	ann.awaitText("Copy the link now")
	const time = `document.querySelector("dialog.share time[data-moment]")`
	want := evaluate[string](ann, `new Date(`+time+`.dateTime).toLocaleString(localeOfPage(), {dateStyle: "medium", timeStyle: "short"})`)
	if got := evaluate[string](ann, time+".textContent"); got != want {
		t.Errorf("the link works until %q, want %q", got, want)
	}
	ann.inspectShown("share-with-reader")
}

// TestBrowserRefusedForms: a refusal stands above the form with all its choices, and a reload makes no second token.
func TestBrowserRefusedForms(t *testing.T) {
	t.Parallel()
	n, ann := foundProject(t)
	const form, create = `document.querySelector("[value=token]").form`, "[value=token]"
	ann.visit(n, "/-/profile", "Create token")
	ann.script(`const {label, scope, ttl, old} = ` + form + `; label.value = "backup"; scope.value = "write"; ttl.value = "8760h"; old.value = "mistyped"`)
	ann.click(create)
	ann.awaitText("password is missing or wrong")
	ann.await(`[...new FormData(` + form + `).values()].join() === "backup,write,8760h,"`)
	ann.script(fmt.Sprintf(form+`.old.value = %q`, harness.Password))
	ann.click(create)
	ann.awaitText("Copy the token now")
	ann.do(chromedp.Reload())
	ann.awaitNone("[data-secret]")
	ann.await(`document.querySelectorAll("[value=revoke]").length === 1`)

	ann.visit(n, "/Handbook?review", "still true")
	ann.submit("has no date of review", "next", "2099-01-02")
	ann.await(`document.querySelector("[name=next]").value === "2099-01-02"`)
	ann.inspectShown("refused-form")
}
