//go:build browser

package browser

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

func (b *browser) shownSecret() string {
	return evaluate[string](b, `document.querySelector("[data-secret]").value`)
}

// TestBrowserAccounts goes from the first admin to the removal of an invited user, and takes pictures as TestScreens does.
func TestBrowserAccounts(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "elm").Start().AwaitReady()
	n.MustPut("Board/Pay", "Salaries\n")
	admin, guest := newBrowser(t), newBrowser(t)
	admin.do(chromedp.Navigate(n.Administer("user", "invite")))
	admin.submit("differ", "name", "ann", "password", harness.Password, "again", "something else")
	admin.click("[name=close]") // the rules below close it
	admin.submit("Administration", "password", harness.Password, "again", harness.Password)
	admin.visit(n, "/-/admin/users", "Invite")
	admin.submit("Send this link to bob", "people", "bob")
	invitation := strings.TrimPrefix(admin.shownSecret(), "http://"+n.Address)
	admin.visit(n, "/-/admin/groups", "No groups yet")
	admin.submit("@board", "group", "board", "add", "bob")
	admin.visit(n, "/-/admin/rules", "everyone")
	admin.submit(`no group "bored"`, "folder", "Board", "read", "@bored", "write", "@board")
	admin.submit("The rule for Board is set", "read", "@board")
	guest.visit(n, "/Board/Pay", "There is no page")
	admin.submit("The rule for / is set", "folder", "/", "read", "users", "write", "users")

	guest.inspect(n, map[string]string{"login": "/Board/Pay", "invitation": invitation})
	guest.visit(n, invitation, "Welcome, bob")
	guest.submit("Board", "password", harness.Password, "again", harness.Password)
	guest.visit(n, invitation, "used up")
	guest.visit(n, "/-/profile", "bob, editor in board")
	guest.script(`document.querySelector("form:has([name=label]) [name=old]").value = "` + harness.Password + `"`)
	guest.submit("Copy the token", "label", "laptop")
	token := guest.shownSecret()
	n.AwaitStatus(200, "/Board/Pay", token)
	guest.click("main [data-logout] button")
	guest.awaitText("forgot the password")
	guest.visit(n, "/Board/Pay", "forgot the password")
	guest.submit("Salaries", "name", "bob", "password", harness.Password)

	guest.editor(n, "Board/Pay") // the login ends during an edit
	guest.write("Salaries", "Wages")
	n.Administer("user", "passwd", "bob", "--password-file", harness.SecretFile(t, harness.Password))
	guest.click(saveButton)
	guest.awaitText("your login has ended")
	guest.visit(n, "/Board/Pay?edit", "forgot the password")
	guest.submit("Your unsaved draft", "name", "bob", "password", harness.Password)
	guest.click(saveButton)
	guest.await(pageSaved + ` && document.querySelector("article").innerText.includes("Wages")`)

	admin.visit(n, "/-/admin/users", "bob")
	bob := evaluate[string](admin, `document.querySelector(".rows li:last-child a").pathname`)
	admin.inspect(n, map[string]string{
		"users": "/-/admin/users", "user": bob, "groups": "/-/admin/groups", "rules": "/-/admin/rules", "audit": "/-/admin/audit",
		"profile": "/-/profile", "rights": "/-/access?page=Board/Pay", "authors": "/Board/Pay?history",
	})
	admin.visit(n, bob, "Remove bob")
	admin.click("[name=sure]")
	admin.click("[value=remove]")
	admin.awaitText("Invite")
	guest.visit(n, "/Board/Pay", "forgot the password")
	n.AwaitStatus(401, "/Board/Pay", token)
	admin.visit(n, "/-/admin/audit", "ann removed the user bob")
}

func TestBrowserOIDC(t *testing.T) {
	t.Parallel()
	port := harness.FreePort(t)
	n := harness.NewNode(t, "e1", "--oidc-issuer", "http://127.0.0.1:"+port, "--oidc-client-id", "wiki", "--oidc-secret-file", harness.SecretFile(t, "client secret"),
		"--oidc-scope", "teams", "--oidc-groups-claim", "teams").Start().AwaitReady()
	n.MustPut("Pay", "Salaries")
	n.Administer("user", "add", "ann", "--role", "admin") // another person than the provider's ann
	n.Administer("group", "add", "board")
	n.Restrict("/", "@board", "@board")
	n.AwaitStatus(502, "/-/login/oidc", "")
	module := harness.Cached(t, "oidc/node_modules/oidc-provider/lib/index.js")
	harness.StartProgram(t, exec.Command("node", "testdata/oidc-provider.mjs", module, port, "http://"+n.Address+"/-/login/oidc/callback"))
	n.AwaitStatus(200, "/-/login/oidc", "")
	n.AwaitStatus(400, "/-/login/oidc/callback?code=a&state=", "")

	b := newBrowser(t)
	b.visit(n, "/Pay", "single sign-on")
	b.click("main a.go")
	b.await(`document.readyState === "complete" && document.querySelector("#login")`)
	b.click("#login")
	b.awaitText("Salaries")
	if users := strings.Join(strings.Fields(n.Administer("user", "ls")), " "); !strings.HasSuffix(users, "ann-2 reader oidc board ann@example.org 4711") {
		t.Error(users)
	}
	n.Administer("user", "rm", "ann-2")
	b.visit(n, "/-/login/oidc", `"4711" was removed`)

	// An invitation readmits the identity, and a logout ends its session at the provider.
	link := regexp.MustCompile(`/-/invitation\S+`).FindString(n.Administer("user", "invite", "amy", "--role", "editor"))
	b.visit(n, link, "Welcome, amy")
	b.click(`main form[action="/-/login/oidc"] button`)
	b.await(`document.readyState === "complete" && location.pathname === "/"`)
	b.visit(n, "/-/profile", "amy, editor in board")
	b.click("main [data-logout] button")
	b.await(`document.readyState === "complete" && document.querySelector("#out")`)
	b.click("#out")
	b.await(`document.querySelector("#gone")`)
	b.visit(n, "/Pay", "single sign-on")
	b.click("main a.go")
	b.await(`document.querySelector("#login")`)
}
