package integration

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/storage/datadir"
)

// startFarm returns a farm in the shape of a node, for its commands.
func startFarm(t *testing.T, args ...string) *harness.Node {
	f := harness.NewNode(t, "farm")
	cmd := exec.Command(harness.Binary(), append([]string{"farm", "serve", "--listen", "127.0.0.1:0", "--data", f.Dir}, args...)...)
	cmd.Stderr, cmd.SysProcAttr = f.Log, harness.DieWithParent()
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		if err := cmd.Wait(); err != nil || t.Failed() {
			t.Errorf("the farm: %v\n%s", err, f.Log)
		}
	})
	if _, err := fmt.Fscanf(out, "listening on http://%s", &f.Address); err != nil {
		t.Fatal(err)
	}
	return f
}

// addWiki returns a wiki whose requests go through the farm.
func addWiki(n *harness.Node, host string, args ...string) *harness.Node {
	n.MustOperate(append([]string{"farm", "add", host}, args...)...)
	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", n.Address) }
	return &harness.Node{T: n.T, Name: host, Address: host, Dir: filepath.Join(n.Dir, "wikis", host, "data"), Client: &http.Client{
		Transport:     &http.Transport{DialContext: dial},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

const admitEveryone = `{"folder": "/", "read": ["everyone"], "write": ["everyone"]}`

func TestFarmKeepsWikisApart(t *testing.T) {
	t.Parallel()
	f := startFarm(t, "--open", "--awake", "1", "--idle", "1s")
	a, b := addWiki(f, "a.test"), addWiki(f, "b.test", "--quota", "1MiB")
	for _, w := range []*harness.Node{b, a} {
		w.MustPut("Mine", "text of "+w.Name)
		w.AwaitHTTP(200, "everyone", "PUT", "/-/api/v1/access/rules", admitEveryone, w.OperatorHeader())
		w.AwaitHTTP(200, "ann", "POST", "/-/api/v1/users",
			`{"name": "ann", "role": "reader", "password": "long enough words"}`, w.OperatorHeader())
	}
	login, err := a.Client.PostForm("http://a.test/-/login/password", url.Values{"name": {"ann"}, "password": {"long enough words"}})
	if err != nil {
		t.Fatal(err)
	}
	login.Body.Close()
	cookie := map[string]string{"Cookie": login.Header.Get("Set-Cookie")}
	a.AwaitHTTP(200, "erwik/user/", "GET", "/-/api/v1/identity", "", cookie)
	a.AwaitHTTP(403, "farm", "PUT", "/-/api/v1/services/echo/one", `{"address": ":1"}`, a.OperatorHeader())
	a.AwaitHTTP(403, "farm", "POST", "/-/api/v1/deployments", `{"name": "echo"}`, a.OperatorHeader())
	b.AwaitHTTP(200, "anonymous", "GET", "/-/api/v1/identity", "", cookie)
	b.AwaitHTTP(200, "anonymous", "GET", "/-/api/v1/identity", "", a.OperatorHeader())
	forged := map[string]string{"X-Forwarded-Host": "a.test", "X-Forwarded-For": "127.0.0.1", "Connection": "X-Forwarded-For"}
	b.AwaitHTTP(200, "text of b.test", "GET", "/Mine.md", "", forged)
	b.AwaitHTTP(401, "", "GET", "/-/api/v1/doctor", "", forged)
	b.AwaitHTTP(507, "quota", "PUT", "/-/api/v1/pages/Large", `{"text": "`+strings.Repeat("word ", 150_000)+`"}`, b.OperatorHeader())
	f.AwaitCommand("a.test +stopped.*b.test +stopped", "farm", "ls")

	f.MustOperate("farm", "rm", "a.test")
	a.AwaitHTTP(404, "no_wiki", "GET", "/", "", nil)
	addWiki(f, "a.test").AwaitHTTP(200, "text of a.test", "GET", "/Mine.md", "", nil)
	f.MustOperate("farm", "rm", "a.test", "--purge")
	if _, err := os.Stat(a.Dir); err == nil {
		t.Error("the data is still there")
	}
}

func TestFarmJoinsAndCharges(t *testing.T) {
	t.Parallel()
	home := harness.NewNode(t, "home").Start().AwaitReady().AdmitEveryone()
	home.MustOperate("credit", "enable")
	home.MustOperate("user", "invite", "ann", "--role", "reader")
	home.MustOperate("credit", "grant", "ann", "100")
	f := startFarm(t, "--open", "--ledger", "http://"+home.Address, "--ledger-token-file", filepath.Join(home.Dir, datadir.OperatorKeyName),
		"--bill-every", "200ms", "--traffic-price", fmt.Sprint(1<<20))
	paid := addWiki(f, "paid.test", "--owner", "ann")
	paid.AwaitHTTP(200, "everyone", "PUT", "/-/api/v1/access/rules", admitEveryone, paid.OperatorHeader())
	paid.MustPut("Short", "word")
	paid.AwaitHTTP(200, "bob", "POST", "/-/api/v1/users",
		`{"name": "bob", "role": "reader", "password": "long enough words"}`, paid.OperatorHeader())
	paid.MustPut("Long", strings.Repeat("word ", 30<<10))
	home.AwaitCommand(`ann has -50\n`, "credit", "balance", "ann")
	paid.AwaitHTTP(402, "read-only", "DELETE", "/-/api/v1/kv/bucket/missing", "", paid.OperatorHeader())
	paid.AwaitHTTP(402, "read-only", "PUT", "/-/api/v1/pages/New", `{"text": "new"}`, map[string]string{"Erwik-Unpaid": "false", "Content-Type": "application/json"})
	paid.AwaitHTTP(204, "", "DELETE", "/-/api/v1/users/bob", "", paid.OperatorHeader())
	paid.AwaitHTTP(200, "word", "GET", "/Long.md", "", nil)
	home.MustOperate("credit", "grant", "ann", "100000")
	paid.AwaitHTTP(201, "", "PUT", "/-/api/v1/pages/New", `{"text": "new"}`, paid.OperatorHeader())

	home.MustPut("Shared", "from home")
	token := regexp.MustCompile(`erw1\.\S+`).FindString(home.MustOperate("token"))
	joined := addWiki(f, "joined.test", "--mesh-listen", "127.0.0.1:0", "--join", home.Address, "--token", token)
	home.AwaitNodes(2)
	joined.AwaitHTTP(200, "from home", "GET", "/Shared.md", "", nil)
	port, _ := os.ReadFile(filepath.Join(joined.Dir, "address"))
	joined.Address, joined.Client = strings.TrimSpace(string(port)), home.Client
	joined.AwaitHTTP(421, "joined.test", "GET", "/Shared.md", "", nil)
}

func TestFarmAddPrintsTheFirstAdminsLink(t *testing.T) {
	t.Parallel()
	f := startFarm(t)
	link := regexp.MustCompile(`(?m)^http://club.test:8000(/\S+)$`).FindStringSubmatch(f.MustOperate("farm", "add", "club.test"))
	if link == nil {
		t.Fatal("got no link")
	}
	f.MustOperate("farm", "rm", "club.test")
	if again := f.MustOperate("farm", "add", "club.test"); strings.Contains(again, "code=") {
		t.Errorf("a wiki with earlier data: got %s, want no link", again)
	}
	f.MustOperate("farm", "rm", "club.test")
	club := addWiki(f, "club.test")
	club.AwaitHTTP(401, "--open", "GET", "/Home.md", "", nil)
	club.AwaitHTTP(401, "erwik farm serve --open", "GET", "/Home", "", map[string]string{"Accept": "text/html"})
	form := map[string]string{"Content-Type": "application/x-www-form-urlencoded"}
	club.AwaitHTTP(303, "", "POST", link[1], "name=ann&password=gull+tar+rope+oar&again=gull+tar+rope+oar", form)
	club.AwaitHTTP(200, `"role":"admin"`, "GET", "/-/api/v1/users/ann", "", club.OperatorHeader())
}
