package integration

import (
	"bytes"
	"errors"
	"fmt"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
)

const testPassword = "gull tar rope oar"

// administer runs a command with the node's operator key, and returns its standard output.
func (n *node) administer(args ...string) string {
	n.t.Helper()
	cmd, stderr := exec.Command(erwik, append(args, "--data", n.dir)...), &strings.Builder{}
	cmd.Stderr = stderr
	out, err := cmd.Output()
	if err != nil {
		n.t.Fatalf("erwik %v: %v: %s", args, err, stderr)
	}
	return strings.TrimSpace(string(out))
}

// restrict sets a rule, as soon as all nodes have announced that they support rules.
func (n *node) restrict(folder, read, write string) {
	n.t.Helper()
	eventually(n.t, "the rule is set", func() error {
		if out, err := run("access", "set", folder, "--read", read, "--write", write, "--yes", "--data", n.dir); err != nil {
			return errors.New(out)
		}
		return nil
	})
}

func (n *node) awaitStatus(want int, path, token string) {
	n.t.Helper()
	eventually(n.t, fmt.Sprint(n.name, path, " has the status ", want), func() error {
		if status, _, err := n.do("GET", path, map[string]string{"Authorization": "Bearer " + token}, nil); status != want {
			return fmt.Errorf("%d, %v", status, err)
		}
		return nil
	})
}

func secretFile(t testing.TB, text string) string {
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte("\ufeff"+text+"\r\n"), 0o600); err != nil { // as Notepad saves it
		t.Fatal(err)
	}
	return file
}

// visit opens a page, and waits for a text.
func (b *browser) visit(n *node, path, text string) {
	b.t.Helper()
	b.do(chromedp.Navigate("http://" + n.address + path))
	b.awaitText(text)
}

func (b *browser) awaitText(text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`document.readyState === "complete" && document.body.innerText.includes(%q)`, text))
}

// submit fills fields, given as names and values, presses the main button, and waits for a text.
func (b *browser) submit(text string, fields ...string) {
	b.t.Helper()
	for field := range slices.Chunk(fields, 2) {
		evaluate[string](b, fmt.Sprintf(`document.querySelector("main [name=%s]").value = %q`, field[0], field[1]))
	}
	b.script(`document.querySelector("main button.go").click()`) // a banner may move it away from a pointer
	b.awaitText(text)
}

func (b *browser) shownSecret() string {
	return evaluate[string](b, `document.querySelector("[data-secret]").value`)
}

func TestLoginWhileFirstNodeIsDown(t *testing.T) {
	t.Parallel()
	nodes := mesh(t, "e1", "e2", "e3")
	e1, e3 := nodes[0], nodes[2]
	e1.mustPut("Board/Pay", "salaries")
	e1.administer("user", "add", "ann", "--role", "editor", "--password-file", secretFile(t, testPassword+"\n  "))
	e1.restrict("Board", "ann", "ann")
	e1.mustPut("Last", "follows the rule in its log")
	awaitEqual(t, nodes...)
	e1.kill()

	e3.awaitStatus(404, "/Board/Pay", "")
	e3.client.Jar, _ = cookiejar.New(nil)
	form := url.Values{"name": {"ann"}, "password": {testPassword}, "next": {"/Board/Pay"}}.Encode()
	if _, page, err := e3.do("POST", "/-/login/password", nil, strings.NewReader(form)); !bytes.Contains(page, []byte("salaries")) {
		t.Fatalf("%v: %s", err, page)
	}

	e4 := newNode(t, "e4", "--join", nodes[1].address).start()
	for equal := false; !equal; {
		status, _ := e4.status()
		equal = status.Digest == e3.mustStatus().Digest
		if _, page, _ := e4.do("GET", "/Board/Pay", nil, nil); bytes.Contains(page, []byte("salaries")) {
			t.Fatal("a joining node shows the page")
		}
	}
	e4.client.Jar = e3.client.Jar // with the cookie that e3 has signed
	e4.awaitStatus(200, "/Board/Pay", "")
	e3.administer("user", "passwd", "ann", "--password-file", secretFile(t, "four other words here"))
	e4.awaitStatus(404, "/Board/Pay", "")
}

func TestGitObeysRules(t *testing.T) {
	t.Parallel()
	n, dir := newNode(t, "e1").start().awaitReady(), t.TempDir()
	n.mustPut("Board/Pay", "salaries\n")
	n.mustPut("Notes", "one\n")
	remote := func(name string) string {
		n.administer("user", "add", name, "--role", "editor")
		return "http://git:" + n.administer("user", "token", name) + "@" + n.address + "/wiki.git"
	}
	ann, bob := remote("ann"), remote("bob")
	n.restrict("Board", "ann", "admins")
	script := func(want, commands string) {
		t.Helper()
		cmd := exec.Command("sh", "-ec", `git() { command git -c user.name=x -c user.email=x@example.org "$@"; }; `+commands+"; echo accepted")
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Fatalf("%s: want %q:\n%s", commands, want, out)
		}
	}
	script("could not read Username", "git clone http://"+n.address+"/wiki.git .")
	script("right to read every page", "git clone "+bob+" .")
	script("salaries", "git clone "+ann+" .; cat Board/Pay.md")
	const refused, reset = `may not write "Board/Pay"`, "git reset -q --hard origin/main; "
	script(refused, "echo more | tee -a Notes.md Board/Pay.md; git commit -qam both; git push")
	script(refused, reset+"git mv Board/Pay.md Pay.md; git commit -qm move; git push")
	script("accepted", reset+"echo two >Notes.md; git commit -qam notes; git push")
	if text := n.rawText("Notes"); text != "two\n" {
		t.Errorf("the pushed page is %q", text)
	}
}

// TestBrowserAccounts goes from the first admin to the removal of an invited user, and takes pictures as TestScreens does.
func TestBrowserAccounts(t *testing.T) {
	n := newNode(t, "elm").start().awaitReady()
	n.mustPut("Board/Pay", "Salaries\n")
	admin, guest := newBrowser(t), newBrowser(t)
	admin.do(chromedp.Navigate(n.administer("user", "invite")))
	admin.submit("differ", "name", "ann", "password", testPassword, "again", "something else")
	admin.click("[name=close]") // the rules below close it
	admin.submit("Administration", "password", testPassword, "again", testPassword)
	admin.visit(n, "/-/admin/users", "Invite")
	admin.submit("Send this link to bob", "name", "bob")
	invitation := strings.TrimPrefix(admin.shownSecret(), "http://"+n.address)
	admin.visit(n, "/-/admin/groups", "No groups yet")
	admin.submit("@board", "group", "board", "add", "bob")
	admin.visit(n, "/-/admin/rules", "no rule for /")
	admin.submit(`no group "bored"`, "folder", "Board", "read", "@bored", "write", "@board")
	admin.submit("The rule for Board is set", "read", "@board")
	guest.visit(n, "/Board/Pay", "There is no page")
	admin.submit("The rule for / is set", "folder", "/", "read", "users", "write", "users")

	guest.inspect(n, map[string]string{"login": "/Board/Pay", "invitation": invitation})
	guest.visit(n, invitation, "Welcome, bob")
	guest.submit("Board", "password", testPassword, "again", testPassword)
	guest.visit(n, invitation, "used up")
	guest.visit(n, "/-/profile", "bob, editor in board")
	guest.script(`document.querySelector("form:has([name=label]) [name=old]").value = "` + testPassword + `"`)
	guest.submit("Copy the token", "label", "laptop")
	token := guest.shownSecret()
	n.awaitStatus(200, "/Board/Pay", token)
	guest.click("main [data-logout] button")
	guest.awaitText("forgot the password")
	guest.visit(n, "/Board/Pay", "forgot the password")
	guest.submit("Salaries", "name", "bob", "password", testPassword)

	guest.editor(n, "Board/Pay") // the login ends during an edit
	guest.write("Salaries", "Wages")
	n.administer("user", "passwd", "bob", "--password-file", secretFile(t, testPassword))
	guest.click(saveButton)
	guest.awaitText("your login has ended")
	guest.visit(n, "/Board/Pay?edit", "forgot the password")
	guest.submit("Your unsaved draft", "name", "bob", "password", testPassword)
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
	n.awaitStatus(401, "/Board/Pay", token)
	admin.visit(n, "/-/admin/audit", "ann removed the user bob")
}

func TestBrowserOIDC(t *testing.T) {
	port := freePort(t)
	n := newNode(t, "e1", "--oidc-issuer", "http://127.0.0.1:"+port, "--oidc-client-id", "wiki", "--oidc-secret-file", secretFile(t, "client secret"),
		"--oidc-scope", "teams", "--oidc-groups-claim", "teams").start().awaitReady()
	n.mustPut("Pay", "Salaries")
	n.administer("user", "add", "ann", "--role", "admin") // another person than the provider's ann
	n.administer("group", "add", "board")
	n.restrict("/", "@board", "@board")
	n.awaitStatus(502, "/-/login/oidc", "")
	module := filepath.Join(wikiPackage(t), "../../../oidc/node_modules/oidc-provider/lib/index.js")
	startProgram(t, exec.Command("node", "testdata/oidc-provider.mjs", module, port, "http://"+n.address+"/-/login/oidc/callback"))
	n.awaitStatus(200, "/-/login/oidc", "")
	n.awaitStatus(400, "/-/login/oidc/callback?code=a&state=", "")

	b := newBrowser(t)
	b.visit(n, "/Pay", "single sign-on")
	b.click("main a.go")
	b.await(`document.readyState === "complete" && document.querySelector("#login")`)
	b.click("#login")
	b.awaitText("Salaries")
	if users := strings.Join(strings.Fields(n.administer("user", "ls")), " "); !strings.HasSuffix(users, "ann-2 reader oidc board ann@example.org 4711") {
		t.Error(users)
	}
	n.administer("user", "rm", "ann-2")
	b.visit(n, "/-/login/oidc", `"4711" was removed`)

	// An invitation readmits the identity, and a logout ends its session at the provider.
	link := regexp.MustCompile(`/-/invitation\S+`).FindString(n.administer("user", "invite", "amy", "--role", "editor"))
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
