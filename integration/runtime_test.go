package integration

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

// TestRuntimeVersions deploys through a node that hosts nothing.
func TestRuntimeVersions(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "", "js", "js")
	e1, repository := all[0], t.TempDir()
	commit := func(script string) { harness.CommitSource(t, repository, harness.SourceDir(t, "index.js", script)) }
	commit(harness.Returning("one"))
	e1.MustOperate("run", "file://"+repository, "--name", "cart", "--poll", "1s", "--stateful", "--min", "2")
	e1.AwaitRunning("cart", 2, "e1")
	e1.WantCall("cart/", 200, "one", api.TransactionHeader, "early")
	commit("function handle( {")
	e1.AwaitOutput("rejected", "ps")
	e1.AwaitOutput("SyntaxError", "logs", "cart")
	e1.WantCall("cart/", 200, "one")
	commit(harness.Returning("two"))
	e1.AwaitServed("cart/", "two")
	timing.Eventually(t, "only the instance with the transaction stays", func() error {
		if out := e1.MustOperate("ps"); strings.Count(out, "v1-") != 1 || !strings.Contains(out, "draining") {
			return errors.New(out)
		}
		return nil
	})
	for _, n := range all {
		n.WantCall("cart/", 200, "one", api.TransactionHeader, "early")
	}
	e1.WantCall("cart/", 200, "two", api.TransactionHeader, "late")

	backup, restored := filepath.Join(t.TempDir(), "backup"), harness.NewNode(t, "restored", "--runtime", "js")
	e1.MustOperate("backup", backup)
	for _, n := range all {
		n.Kill()
	}
	restored.MustOperate("restore", backup, "--as-new")
	restored.Start().AwaitServed("cart/", "two")
	restored.MustOperate("rollback", "cart")
	restored.AwaitServed("cart/", "one")
	restored.MustOperate("stop", "cart")
	restored.WantCall("cart/", 404, "no service")
}

func TestRuntimePage(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "js")[0]
	page := func(text string) string {
		return "# Doc\r\n\r\n```sh\r\nls\r\n```\r\n```js\r\n" + harness.Returning(text) + "```\r\n"
	}
	n.MustPut("Tools/Echo", page("first"))
	n.MustOperate("run", "wiki:Tools/Echo", "--env", "KEY=hush")
	reviewed := n.MustPut("Tools/Echo", page("reviewed")).Commit
	for path, want := range map[string]string{
		"/-/services": "waits for approval", "/-/services/echo": "the minimum is 1", "/-/api/v1/deployments": "wiki:Tools/Echo",
		"/-/metrics": `erwik_runtime_instances{service="echo"} 1`,
	} {
		if _, body, _ := n.Do("GET", path, nil, nil); !harness.Contains(body, want) || harness.Contains(body, "hush") || harness.Contains(body, "trying") {
			t.Errorf("%s: want %q, and neither environment nor log: %s", path, want, body)
		}
	}
	n.MustPut("Tools/Echo", page("slipped in"))
	approve := "/-/services/echo/approve?revision=" + reviewed
	for path, method := range map[string]string{
		approve: "POST", route.V1 + "deployments": "POST", route.V1 + "blobs": "POST", route.V1 + "deployments/echo": "DELETE",
		route.V1 + "deployments/echo/logs": "GET", route.V1 + "deployments/echo/rollback": "POST",
	} {
		if status, _, _ := n.Do(method, path, harness.JSONBody, nil); status != 401 && status != 403 {
			t.Errorf("%s %s without a key: %d", method, path, status)
		}
	}
	n.WantCall("echo/", 200, "first")
	key, _ := os.ReadFile(filepath.Join(n.Dir, "operator.key"))
	if status, body, _ := n.Do("POST", approve, map[string]string{"Authorization": "Bearer " + strings.TrimSpace(string(key))}, nil); status != 200 {
		t.Fatalf("approval: %d %s", status, body)
	}
	n.WantCall("echo/", 200, "reviewed")
	n.WantCall("echo/", 403, "outside", "X-Forwarded-For", "192.0.2.1")

	var round api.Round
	if err := n.Get("round/echo", &round); err != nil || len(round.Instances) != 1 {
		t.Fatalf("the registry has %+v, %v", round, err)
	}
	direct := &harness.Node{Address: round.Instances[0].Address, Client: n.Client}
	if _, body, err := direct.Do("GET", route.V1+"status", nil, nil); string(body) != "reviewed" {
		t.Errorf("the instance's own port gives %q, %v", body, err)
	}
}

// TestRuntimeShutdown: SIGTERM lets a call finish that cannot be repeated.
func TestRuntimeShutdown(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "", "js")
	called, release := make(chan struct{}), make(chan struct{})
	serveEcho(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hold" {
			close(called)
			<-release
			fmt.Fprint(w, "finished")
		}
	}, all...)
	all[0].MustOperate("run", harness.SourceDir(t, "a.js", `handle = () => call("echo", "/hold")`), "--name", "slow")
	var calling sync.WaitGroup
	defer calling.Wait()
	defer close(release)
	calling.Go(func() {
		if _, body, err := all[0].Do("POST", "/-/call/slow/", nil, nil); string(body) != "finished" {
			t.Errorf("got %q, %v", body, err)
		}
	})
	select {
	case <-called:
	case <-time.After(timing.Patience):
		t.Fatal("the call has not arrived")
	}
	all[1].Cmd.Process.Signal(syscall.SIGTERM)
	all[0].AwaitRunning("slow", 0)
}

func TestRuntimeRoles(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "js")[0]
	n.MustPut("Echo", "```js\n"+harness.Returning("hello")+"```\n")
	as := make(map[string]map[string]string)
	for _, role := range []string{"admin", "editor"} {
		n.MustOperate("user", "add", "an-"+role, "--role", role)
		token := regexp.MustCompile(authz.TokenPrefix + `\S+`).FindString(n.MustOperate("user", "token", "an-"+role))
		as[role] = map[string]string{"Authorization": "Bearer " + token, "Content-Type": "application/json"}
	}
	for _, c := range []struct {
		role, from, want string
		status           int
	}{{"editor", "wiki:Echo", "admin", 403}, {"admin", "file://" + t.TempDir(), "operator key", 403}, {"admin", "wiki:Echo", `"version"`, 200}} {
		spec := fmt.Sprintf(`{"name": "echo", "from": %q, "env": {"KEY": "hush"}}`, c.from)
		if status, body, _ := n.Do("POST", route.V1+"deployments", as[c.role], strings.NewReader(spec)); status != c.status || !harness.Contains(body, c.want) {
			t.Errorf("%+v: %d %s", c, status, body)
		}
	}
	for role, header := range as {
		for path, private := range map[string]string{route.V1 + "deployments": "hush", "/-/services/echo": "erwik: trying"} {
			if status, body, _ := n.Do("GET", path, header, nil); status != 200 || harness.Contains(body, private) != (role == "admin") {
				t.Errorf("%s as %s: %d %s", path, role, status, body)
			}
		}
	}
}

// TestStalledUploadEnds: a client that falls silent gets the timeout, and gives the only slot back.
func TestStalledUploadEnds(t *testing.T) {
	t.Parallel()
	host := harness.NewNode(t, "host", "--runtime", "js").Start().AwaitReady()
	other := harness.NewNode(t, "other", "--join", host.Address).Start().AwaitReady()
	host.AwaitOperator("run", harness.SourceDir(t, "a.js", harness.Returning("here")), "--name", "one", "--timeout", "2s", "--concurrency", "1")
	for _, n := range []*harness.Node{host, other} {
		n.AwaitServed("one/", "here")
		conn, err := net.Dial("tcp", n.Address)
		harness.NoError(t, err)
		defer conn.Close()
		harness.NoError(t, conn.SetDeadline(time.Now().Add(timing.Patience)))
		fmt.Fprintf(conn, "POST /-/call/one/ HTTP/1.1\r\nHost: %s\r\nContent-Length: 1000000\r\n\r\nbegun", n.Address)
		if line, err := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(line, " 504 ") {
			t.Errorf("at %s: got %q, %v; want status 504", n.Name, line, err)
		}
		n.AwaitServed("one/", "here")
	}
}
