//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/pquerna/otp/totp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// appCode returns what an authenticator app shows after a while.
func appCode(t testing.TB, secret string, after time.Duration) string {
	code, err := totp.GenerateCode(secret, time.Now().Add(after))
	harness.NoError(t, err)
	return code
}

func (b *browser) logOut(n *harness.Node) {
	b.t.Helper()
	b.visit(n, "/Pay", "Log out")
	b.script(`document.querySelector("nav [data-logout] button").click()`)
	b.awaitText("forgot the password")
}

// typeAfterAPause types into a field a minute later, by the page's clock. The page must report that to the node.
func (b *browser) typeAfterAPause(field, text string) {
	b.t.Helper()
	b.script(`const later = Date.now() + 60000, send = fetch;
		Date.now = () => later;
		window.reports = [];
		window.fetch = async (address, options) => {
			const response = await send(address, options);
			if (options?.headers?.["Erwik-Active"]) reports.push(response.status);
			return response;
		}`)
	b.do(chromedp.Focus(chromedp.CSS(field)), chromedp.KeyEvent(text))
	b.await(`reports.join() === "200"`)
}

func TestBrowserSecondFactor(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "e1", "e2")
	e1, e2 := nodes[0], nodes[1]
	e1.MustPut("Pay", "Salaries\n")
	e1.Administer("user", "add", "ann", "--role", "editor", "--password-file", harness.SecretFile(t, harness.Password))
	e1.Restrict("/", "users", "users")
	e1.RestrictLogins("--second-factor", "all")

	b := newBrowser(t)
	b.visit(e1, "/Pay", "forgot the password")
	b.submit("Set up a second factor for ann", "name", "ann", "password", harness.Password)
	b.await(`document.querySelector(".qr img").naturalWidth > 0`)
	b.inspectShown("enroll")
	b.script(`window.key = document.querySelector("[data-secret]"); key.style.width = "18rem"`) // as on a small phone
	b.await(`key.scrollWidth <= key.clientWidth`)
	secret := b.shownSecret()
	used := appCode(t, secret, 0)
	b.submit("Keep these recovery codes", "code", used)
	b.inspectShown("recovery")
	recovery := strings.Fields(evaluate[string](b, `document.querySelector("[data-recovery]").innerText`))
	b.click("main a.go")
	b.awaitText("Salaries")
	b.logOut(e1)
	harness.AwaitEqual(t, e1, e2)
	e1.Kill()

	b.visit(e2, "/Pay", "forgot the password")
	b.submit("Code from your app", "name", "ann", "password", harness.Password)
	b.submit("has been used", "code", used)
	b.submit("Salaries", "code", appCode(t, secret, 30*time.Second))
	b.visit(e2, "/-/profile/logins", "No response from e1")
	b.awaitText("this browser")
	b.inspectShown("logins")
	b.logOut(e2)
	b.submit("Code from your app", "name", "ann", "password", harness.Password)
	b.submit("Log out", "code", recovery[0])
	b.visit(e2, "/-/profile", "Unused recovery codes: 9")

	e2.Administer("user", "reset-factor", "ann")
	b.visit(e2, "/Pay", "forgot the password")
	b.submit("Set up a second factor for ann", "name", "ann", "password", harness.Password)
}

func TestBrowserSuspension(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Pay", "Salaries\n")
	n.MustPut("Plan", "- [ ] Hire\n")
	n.Administer("user", "add", "ann", "--role", "admin", "--password-file", harness.SecretFile(t, harness.Password))
	n.Administer("user", "add", "bob", "--role", "editor", "--password-file", harness.SecretFile(t, harness.Password))
	n.Administer("user", "invite", "amy", "--role", "reader")
	n.Restrict("/", "users", "users")
	token := n.Administer("user", "token", "bob")
	ann, bob := newBrowser(t), newBrowser(t)
	for name, b := range map[string]*browser{"ann": ann, "bob": bob} {
		b.visit(n, "/Pay", "forgot the password")
		b.submit("Salaries", "name", name, "password", harness.Password)
	}

	bob.visit(n, "/Plan", "Hire")
	bob.await(`document.querySelector("[data-begin]") && document.querySelector("[data-watch] button")`)
	bob.typeAfterAPause("[data-begin] textarea", "Whom?")

	ann.visit(n, "/-/admin/users", "Pending invitations")
	page := evaluate[string](ann, `document.querySelector(".rows li:last-child a").pathname`)
	ann.visit(n, page, "Remove bob")
	ann.click("[value=suspend]")
	ann.awaitText("bob is suspended")
	for control, message := range map[string]string{
		"[data-begin] button": "[data-problem]", "[data-watch] button": "[data-watch]", "[data-tasks] input": "[data-news]",
	} {
		bob.script(fmt.Sprintf(`document.querySelector(%q).click()`, control))
		bob.await(fmt.Sprintf(`document.querySelector(%q).innerText.includes("your login has ended")`, message))
	}
	if text := bob.written(); text != "Whom?" {
		t.Errorf("the comment is %q", text)
	}
	bob.do(chromedp.Focus(chromedp.CSS("[name=q]")), chromedp.KeyEvent("Pay"))
	bob.awaitText("Log in to search")
	bob.visit(n, "/Home", "forgot the password")
	bob.script(`history.go(-2)`)
	bob.await(`location.search === "?next=%2FPay"`)
	bob.awaitText("forgot the password")
	bob.submit("account is suspended", "name", "bob", "password", harness.Password)
	n.AwaitStatus(403, "/Pay", token)

	ann.click("[value=resume]")
	ann.awaitText("bob can log in again")
	bob.submit("Salaries", "password", harness.Password)
	n.AwaitStatus(200, "/Pay", token)
	bob.editor(n, "Pay")
	bob.write("Salaries", "Wages")
	ann.visit(n, page+"/logins", "Logins of bob")
	ann.click("[name=id]")
	ann.submit("No logins")
	bob.script(`const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File(["1"], "sums.txt"));
		document.querySelector("textarea").dispatchEvent(new DragEvent("drop", { dataTransfer }))`)
	bob.awaitText("sums.txt was not uploaded: your login has ended")
	bob.click(saveButton)
	bob.awaitText("Log in, in a new tab")
	if text := bob.written(); text != "Wages\n" {
		t.Errorf("the editor holds %q", text)
	}
	bob.visit(n, "/Pay", "forgot the password")

	ann.visit(n, "/-/admin/users", "Pending invitations")
	ann.click("[name=revoke]")
	ann.awaitText("The link is revoked")
	ann.visit(n, "/-/admin/logins", "A login lasts")
	ann.script(`document.querySelector("[name=lifetime]").add(new Option("a week"))`)
	ann.submit("is no duration", "lifetime", "a week", "domains", "example.org")
	ann.submit("Saved", "lifetime", "168h")
	ann.inspectShown("login-settings")
	if shown := strings.Join(strings.Fields(n.Administer("logins", "show")), " "); !strings.Contains(shown,
		"lifetime: 168h idle timeout: off second factor: optional passwords: yes sign-up domains: example.org") {
		t.Error(shown)
	}
	ann.visit(n, "/-/admin/audit/logins", "bob failed to log in: suspended")
}
