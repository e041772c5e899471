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

	"github.com/erwik/erwik/storage/datadir"
)

// startFarm returns a farm in the shape of a node, for its commands.
func startFarm(t *testing.T, args ...string) *node {
	f := newNode(t, "farm")
	cmd := exec.Command(erwik, append([]string{"farm", "serve", "--listen", "127.0.0.1:0", "--data", f.dir}, args...)...)
	cmd.Stderr, cmd.SysProcAttr = f.log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		if err := cmd.Wait(); err != nil || t.Failed() {
			t.Errorf("the farm: %v\n%s", err, f.log)
		}
	})
	if _, err := fmt.Fscanf(out, "listening on http://%s", &f.address); err != nil {
		t.Fatal(err)
	}
	return f
}

// addWiki returns a wiki whose requests go through the farm.
func (n *node) addWiki(host string, args ...string) *node {
	n.mustOperate(append([]string{"farm", "add", host}, args...)...)
	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", n.address) }
	return &node{t: n.t, name: host, address: host, dir: filepath.Join(n.dir, "wikis", host, "data"), client: &http.Client{
		Transport:     &http.Transport{DialContext: dial},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

func (n *node) operatorHeader() map[string]string {
	key, err := os.ReadFile(filepath.Join(n.dir, datadir.OperatorKeyName))
	if err != nil {
		n.t.Fatal(err)
	}
	return map[string]string{"Authorization": "Bearer " + strings.TrimSpace(string(key)), "Content-Type": "application/json"}
}

func TestFarmKeepsWikisApart(t *testing.T) {
	t.Parallel()
	f := startFarm(t, "--awake", "1", "--idle", "1s")
	a, b := f.addWiki("a.test"), f.addWiki("b.test", "--quota", "1MiB")
	for _, w := range []*node{b, a} {
		w.mustPut("Mine", "text of "+w.name)
		w.awaitHTTP(200, "ann", "POST", "/-/api/v1/users",
			`{"name": "ann", "role": "reader", "password": "long enough words"}`, w.operatorHeader())
	}
	login, err := a.client.PostForm("http://a.test/-/login/password", url.Values{"name": {"ann"}, "password": {"long enough words"}})
	if err != nil {
		t.Fatal(err)
	}
	login.Body.Close()
	cookie := map[string]string{"Cookie": login.Header.Get("Set-Cookie")}
	a.awaitHTTP(200, "erwik/user/", "GET", "/-/api/v1/identity", "", cookie)
	a.awaitHTTP(403, "farm", "PUT", "/-/api/v1/services/echo/one", `{"address": ":1"}`, a.operatorHeader())
	a.awaitHTTP(403, "farm", "POST", "/-/api/v1/deployments", `{"name": "echo"}`, a.operatorHeader())
	b.awaitHTTP(200, "anonymous", "GET", "/-/api/v1/identity", "", cookie)
	b.awaitHTTP(200, "anonymous", "GET", "/-/api/v1/identity", "", a.operatorHeader())
	forged := map[string]string{"X-Forwarded-Host": "a.test", "X-Forwarded-For": "127.0.0.1", "Connection": "X-Forwarded-For"}
	b.awaitHTTP(200, "text of b.test", "GET", "/Mine.md", "", forged)
	b.awaitHTTP(401, "", "GET", "/-/api/v1/doctor", "", forged)
	b.awaitHTTP(507, "quota", "PUT", "/-/api/v1/pages/Large", `{"text": "`+strings.Repeat("word ", 150_000)+`"}`, b.operatorHeader())
	f.awaitCommand("a.test +stopped.*b.test +stopped", "farm", "ls")

	f.mustOperate("farm", "rm", "a.test")
	a.awaitHTTP(404, "no_wiki", "GET", "/", "", nil)
	f.addWiki("a.test").awaitHTTP(200, "text of a.test", "GET", "/Mine.md", "", nil)
	f.mustOperate("farm", "rm", "a.test", "--purge")
	if _, err := os.Stat(a.dir); err == nil {
		t.Error("the data is still there")
	}
}

func TestFarmJoinsAndCharges(t *testing.T) {
	t.Parallel()
	home := newNode(t, "home").start().awaitReady()
	home.mustOperate("credit", "enable")
	home.mustOperate("user", "invite", "ann", "--role", "reader")
	home.mustOperate("credit", "grant", "ann", "100")
	f := startFarm(t, "--ledger", "http://"+home.address, "--ledger-token-file", filepath.Join(home.dir, datadir.OperatorKeyName),
		"--bill-every", "200ms", "--traffic-price", fmt.Sprint(1<<20))
	paid := f.addWiki("paid.test", "--owner", "ann")
	paid.mustPut("Long", strings.Repeat("word ", 30<<10))
	home.awaitCommand(`ann has -50\n`, "credit", "balance", "ann")
	paid.awaitHTTP(402, "read-only", "DELETE", "/-/api/v1/pages/Missing", "", nil)
	paid.awaitHTTP(200, "word", "GET", "/Long.md", "", nil)
	home.mustOperate("credit", "grant", "ann", "100000")
	paid.awaitHTTP(201, "", "PUT", "/-/api/v1/pages/New", `{"text": "new"}`, paid.operatorHeader())

	home.mustPut("Shared", "from home")
	token := regexp.MustCompile(`erw1\.\S+`).FindString(home.mustOperate("token"))
	joined := f.addWiki("joined.test", "--mesh-listen", "127.0.0.1:0", "--join", home.address, "--token", token)
	home.awaitNodes(2)
	joined.awaitHTTP(200, "from home", "GET", "/Shared.md", "", nil)
	port, _ := os.ReadFile(filepath.Join(joined.dir, "address"))
	joined.address, joined.client = strings.TrimSpace(string(port)), home.client
	joined.awaitHTTP(421, "joined.test", "GET", "/Shared.md", "", nil)
}
