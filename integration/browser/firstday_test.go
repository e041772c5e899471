//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// firstTeam is a closed wiki, and the browsers of its people. ann is the admin.
type firstTeam struct {
	wiki         *harness.Node
	ann, bob, li *browser
}

// foundTeam goes from a new wiki through its link to three people.
func foundTeam(t *testing.T) firstTeam {
	team := firstTeam{harness.NewNode(t, "elm", "--open=false").Start().AwaitReady(), newBrowser(t), newBrowser(t), newBrowser(t)}
	n, ann := team.wiki, team.ann
	team.bob.visit(n, "/-/setup", "it admits only its own machine")
	for _, path := range []string{"/-/setup", "/-/login", "/-/admin/users"} {
		team.bob.visit(n, path, "Open it to become the admin")
	}

	link := n.SetupLink()
	ann.do(chromedp.Navigate(link))
	ann.submit("Invite your team", "name", "ann", "display", "Ann Müller", "password", harness.Password, "again", harness.Password)
	team.bob.visit(n, "/", "forgot the password")
	team.bob.visit(n, strings.TrimPrefix(link, "http://"+n.Address), "used up")
	ann.invite(team.bob, "bob", "Bob Ødegård")
	bobsLink := ann.shownSecret()
	ann.invite(team.li, "li", "李明")
	ann.click(fmt.Sprintf(`[data-secret][value=%q] + button`, bobsLink))
	ann.awaitText("Copied")
	return team
}

// invite makes a link on the page that an admin has open, with which a guest then joins.
func (b *browser) invite(guest *browser, login, displayName string) {
	b.t.Helper()
	b.submit("Send this link to "+login, "people", displayName+" ("+login+")")
	guest.do(chromedp.Navigate(b.shownSecret()))
	guest.awaitText("Welcome, " + displayName)
	guest.submit("This is the start page", "password", harness.Password, "again", harness.Password)
}

// createPage writes a new page in the editor.
func (b *browser) createPage(n *harness.Node, page, text string) {
	b.t.Helper()
	b.editor(n, page)
	b.do(chromedp.Focus(chromedp.CSS("textarea")), chromedp.KeyEvent(text))
	b.click(saveButton)
	b.await(pageSaved)
}

// openSharing opens the dialog of the page that is shown, even from a closed menu.
func (b *browser) openSharing() {
	b.t.Helper()
	b.script(`document.querySelector("a[data-share]").click()`)
	b.await(`document.querySelector("dialog.share[open]")`)
}

// saveSharing fills fields of the dialog, given as names and values, saves, and waits for a text.
func (b *browser) saveSharing(text string, fields ...string) {
	b.t.Helper()
	for i := 0; i < len(fields); i += 2 {
		evaluate[string](b, fmt.Sprintf(`document.querySelector("dialog.share [name='%s']").value = %q`, fields[i], fields[i+1]))
	}
	b.click("dialog.share button.go")
	b.awaitText(text)
}

// keepBoardPrivate has ann write Board/Plan, and share that folder with bob alone.
func (team firstTeam) keepBoardPrivate() {
	n, ann := team.wiki, team.ann
	ann.createPage(n, "Board/Plan", "We open a second shop in May.")
	team.li.visit(n, "/Board/Plan", "second shop")
	ann.visit(n, "/Board", "Plan")
	ann.openSharing()
	ann.await(`document.querySelector("dialog.share [name=add]").list.querySelector("[value=li]").label.includes("李明")`)
	ann.click("dialog.share [name=only]")
	ann.saveSharing(`no user "bo"`, "add", "bo")
	ann.saveSharing("The rule for Board is set", "add", "bob", "level", "write")
	ann.click("dialog.share [formmethod=dialog]")
	ann.awaitText("Closed")

	team.li.visit(n, "/Board/Plan", "There is no page")
	team.bob.visit(n, "/Board/Plan", "second shop")
	team.bob.openSharing()
	team.bob.awaitText("ask an admin: Ann Müller (ann)")
	team.bob.await(`!document.querySelector("dialog.share select")`)
	team.bob.script(`fetch("/-/access?page=Board", {method: "POST", body: new URLSearchParams("inherit")}).then((r) => window.refusal = r.status)`)
	team.bob.await(`window.refusal === 403`)
	team.bob.click("dialog.share [formmethod=dialog]")
}

// review has bob comment on the plan, and ann resolve that.
func (team firstTeam) review() {
	n, ann, bob := team.wiki, team.ann, team.bob
	bob.openComments(n, "Board/Plan")
	bob.awaitText("Ann Müller, ")
	bob.selectPassage("in May")
	bob.do(chromedp.KeyEvent("Too early, says @li too."))
	bob.sendForm()
	bob.awaitReport("Ann Müller")
	bob.awaitReport("李明")
	team.li.visit(n, "/-/inbox", "Nothing yet")
	ann.visit(n, "/-/inbox", "Bob Ødegård")
	ann.openComments(n, "Board/Plan")
	ann.resolveThread()
	bob.awaitText("Resolved")
}

// chooseLanguage saves the profile with a language, or "" for that of the browser, and waits for a text.
func (b *browser) chooseLanguage(n *harness.Node, tag, text string) {
	b.t.Helper()
	b.visit(n, "/-/profile", "简体中文")
	b.script(fmt.Sprintf(`document.querySelector("main [name=language]").value = %q; document.querySelector("[value=profile]").click()`, tag))
	b.awaitText(text)
}

// TestBrowserFirstDay goes from an empty data directory to a closed wiki with a private folder and a resolved review.
// It runs only erwik serve.
//
//suite:main-paths
func TestBrowserFirstDay(t *testing.T) {
	t.Parallel()
	team := foundTeam(t)
	team.keepBoardPrivate()
	team.review()
	team.li.chooseLanguage(team.wiki, "zh-Hans", "你的账户")
	team.li.chooseLanguage(team.wiki, "", "Your account")
}
