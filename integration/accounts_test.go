package integration

import (
	"bytes"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestLoginWhileFirstNodeIsDown(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "e1", "e2", "e3")
	e1, e3 := nodes[0], nodes[2]
	e1.MustPut("Board/Pay", "salaries")
	e1.AdmitEveryone().Administer("user", "add", "ann", "--role", "editor", "--password-file", harness.SecretFile(t, harness.Password+"\n  "))
	e1.Restrict("Board", "ann", "ann")
	e1.MustPut("Last", "follows the rule in its log")
	harness.AwaitEqual(t, nodes...)
	e1.Kill()

	e3.AwaitStatus(404, "/Board/Pay", "")
	e3.Client.Jar, _ = cookiejar.New(nil)
	form := url.Values{"name": {"ann"}, "password": {harness.Password}, "next": {"/Board/Pay"}}.Encode()
	if _, page, err := e3.Do("POST", "/-/login/password", nil, strings.NewReader(form)); !bytes.Contains(page, []byte("salaries")) {
		t.Fatalf("%v: %s", err, page)
	}

	e4 := harness.NewNode(t, "e4", "--join", nodes[1].Address).Start()
	for equal := false; !equal; {
		status, _ := e4.Status()
		equal = status.Digest == e3.MustStatus().Digest
		if _, page, _ := e4.Do("GET", "/Board/Pay", nil, nil); bytes.Contains(page, []byte("salaries")) {
			t.Fatal("a joining node shows the page")
		}
	}
	e4.Client.Jar = e3.Client.Jar // with the cookie that e3 has signed
	e4.AwaitStatus(200, "/Board/Pay", "")
	e3.Administer("user", "passwd", "ann", "--password-file", harness.SecretFile(t, "four other words here"))
	e4.AwaitStatus(404, "/Board/Pay", "")
}

func TestGitObeysRules(t *testing.T) {
	t.Parallel()
	n, dir := harness.NewNode(t, "e1").Start().AwaitReady().AdmitEveryone(), t.TempDir()
	n.MustPut("Board/Pay", "salaries\n")
	n.MustPut("Notes", "one\n")
	remote := func(name string) string {
		n.Administer("user", "add", name, "--role", "editor")
		return "http://git:" + n.Administer("user", "token", name) + "@" + n.Address + "/wiki.git"
	}
	ann, bob := remote("ann"), remote("bob")
	n.Restrict("Board", "ann", "admins")
	script := func(want, commands string) {
		t.Helper()
		cmd := exec.Command("sh", "-ec", `git() { command git -c user.name=x -c user.email=x@example.org "$@"; }; `+commands+"; echo accepted")
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Fatalf("%s: want %q:\n%s", commands, want, out)
		}
	}
	script("could not read Username", "git clone http://"+n.Address+"/wiki.git .")
	script("right to read every page", "git clone "+bob+" .")
	script("salaries", "git clone "+ann+" .; cat Board/Pay.md")
	const refused, reset = `may not write "Board/Pay"`, "git reset -q --hard origin/main; "
	script(refused, "echo more | tee -a Notes.md Board/Pay.md; git commit -qam both; git push")
	script(refused, reset+"git mv Board/Pay.md Pay.md; git commit -qm move; git push")
	script("accepted", reset+"echo two >Notes.md; git commit -qam notes; git push")
	if text := n.RawText("Notes"); text != "two\n" {
		t.Errorf("the pushed page is %q", text)
	}
}

// TestSetupLinkStaysWithItsProcess: a restart ends the link, and a node that joins prints none.
func TestSetupLinkStaysWithItsProcess(t *testing.T) {
	t.Parallel()
	first := harness.NewNode(t, "e1").Start().AwaitReady()
	pathOf := func(link string) string { return strings.TrimPrefix(link, "http://"+first.Address) }
	before := pathOf(first.SetupLink())
	first.AwaitStatus(200, before, "")
	first.Stop()
	first.Log = &harness.Tail{}
	after := pathOf(first.Start().AwaitReady().SetupLink())
	first.AwaitStatus(410, before, "")
	first.AwaitStatus(200, after, "")

	second := harness.NewNode(t, "e2", "--join", first.Address).Start().AwaitReady()
	second.AwaitStatus(410, after, "")
	second.Stop()
	if harness.SetupLinkInLog.MatchString(second.Log.String()) {
		t.Error("a node that has joined offers a link")
	}
}

// TestIdleLoginEnds: the requests that an open tab sends by itself do not keep a login alive.
func TestIdleLoginEnds(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady().AdmitEveryone()
	n.MustPut("Board/Pay", "salaries")
	n.Administer("user", "add", "ann", "--role", "editor", "--password-file", harness.SecretFile(t, harness.Password))
	n.Restrict("Board", "ann", "ann")
	n.RestrictLogins("--idle-timeout", "1m")

	jar, err := cookiejar.New(nil)
	harness.NoError(t, err)
	n.Client.Jar = jar
	form := url.Values{"name": {"ann"}, "password": {harness.Password}, "next": {"/Board/Pay"}}
	_, page, err := n.Do("POST", "/-/login/password", nil, strings.NewReader(form.Encode()))
	harness.NoError(t, err)
	harness.NoError(t, harness.Holds(string(page), "salaries"))

	n.AwaitStatus(404, "/-/api/v1/pages/Board/Pay", "")
}
