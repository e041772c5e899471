package integration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

// runtimeCache keeps the compiled standard library and modules between nodes, tests and runs.
func runtimeCache(t testing.TB) string {
	dir, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "erwik-tests", "runtime")
}

// hostMesh starts the nodes e1, e2, … with the given drivers.
func hostMesh(t *testing.T, drivers ...string) (all []*node) {
	t.Helper()
	for i, list := range drivers {
		n := newNode(t, fmt.Sprint("e", i+1), "--runtime", list, "--runtime-cache", runtimeCache(t))
		if i > 0 {
			n.args = append(n.args, "--join", all[0].address)
		}
		all = append(all, n.start().awaitReady())
	}
	for _, n := range all {
		n.awaitNodes(len(all))
	}
	return all
}

// operate runs a command with the node's operator key.
func (n *node) operate(args ...string) (string, error) {
	args = slices.Concat([]string{erwik}, args, []string{"--data", n.dir})
	if n.space != "" {
		args = append([]string{"ip", "netns", "exec", n.space}, args...)
	}
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	return string(out), err
}

func (n *node) mustOperate(args ...string) string {
	n.t.Helper()
	out, err := n.operate(args...)
	if err != nil {
		n.t.Fatalf("erwik %v: %v\n%s", args, err, out)
	}
	return out
}

func (n *node) wantRefusal(pattern string, args ...string) {
	n.t.Helper()
	if out, err := n.operate(args...); err == nil || !regexp.MustCompile("(?s)"+pattern).MatchString(out) {
		n.t.Errorf("erwik %v: %v, want a failure with %q:\n%s", args, err, pattern, out)
	}
}

func (n *node) awaitOutput(want string, args ...string) {
	n.t.Helper()
	eventually(n.t, fmt.Sprint(args, " prints ", want), func() error {
		if out, _ := n.operate(args...); !strings.Contains(out, want) {
			return fmt.Errorf("%.2000s", out)
		}
		return nil
	})
}

// checkCall calls SERVICE/PATH. header holds names and values in turn.
func (n *node) checkCall(target string, status int, want string, header ...string) error {
	fields := make(map[string]string)
	for pair := range slices.Chunk(header, 2) {
		fields[pair[0]] = pair[1]
	}
	got, body, err := n.do("GET", "/-/call/"+target, fields, nil)
	if err == nil && (got != status || !contains(body, want)) {
		err = fmt.Errorf("%s through %s: %d %.300q, want %d %q", target, n.name, got, body, status, want)
	}
	return err
}

func (n *node) wantCall(target string, status int, want string, header ...string) {
	n.t.Helper()
	if err := n.checkCall(target, status, want, header...); err != nil {
		n.t.Error(err)
	}
}

func (n *node) awaitServed(target, want string) {
	n.t.Helper()
	eventually(n.t, target, func() error { return n.checkCall(target, 200, want) })
}

// awaitRunning waits until a service has exactly count running instances, none of them on the nodes named.
func (n *node) awaitRunning(service string, count int, without ...string) (running []api.DeployedInstance) {
	n.t.Helper()
	eventually(n.t, fmt.Sprint(count, " instances of ", service), func() error {
		var list api.List[api.Deployment]
		err := n.get("deployments", &list)
		running = nil
		for _, d := range list.Items {
			for _, i := range d.Instances {
				if i.Service == service && i.State == "running" && !slices.Contains(without, i.Node) {
					running = append(running, i)
				}
			}
		}
		if err == nil && len(running) != count {
			err = fmt.Errorf("%+v", list.Items)
		}
		return err
	})
	return running
}

// keepCalling fails the test with the first call that fails before stop.
func (n *node) keepCalling(clients int, target, want string) (stop func()) {
	ctx, cancel := context.WithCancel(n.t.Context())
	var calling sync.WaitGroup
	for range clients {
		calling.Go(func() {
			for ; ctx.Err() == nil; timing.Pause(10 * time.Millisecond) {
				if err := n.checkCall(target, 200, want); err != nil {
					n.t.Error(err)
					return
				}
			}
		})
	}
	n.t.Cleanup(calling.Wait)
	return func() { cancel(); calling.Wait() }
}

// sourceDir writes files, given as names and texts in turn, into a new folder.
func sourceDir(t testing.TB, files ...string) string {
	dir := t.TempDir()
	for file := range slices.Chunk(files, 2) {
		if err := os.WriteFile(filepath.Join(dir, file[0]), []byte(file[1]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func returning(text string) string { return fmt.Sprintf("function handle() { return %q }\n", text) }

// commitSource makes the files of a folder the next commit of a bare repository.
func commitSource(t testing.TB, repository, dir string) {
	git(t, repository, "init", "-q", "--bare", "-b", "main")
	git(t, dir, "--git-dir", repository, "--work-tree", ".", "add", "-A")
	git(t, dir, "--git-dir", repository, "--work-tree", ".", "commit", "-qm", "next")
}

// killWithGuests is kill -9, after which all descendants must end.
func (n *node) killWithGuests() {
	n.t.Helper()
	out, err := exec.Command("pgrep", "-d,", "-P", fmt.Sprint(n.cmd.Process.Pid)).Output()
	if err != nil {
		n.t.Fatalf("%s has no guests: %v", n.name, err)
	}
	n.kill()
	eventually(n.t, "the guests die with their node", func() error {
		if left, _ := exec.Command("pgrep", "-a", "-r", "RSD", "-s", strings.TrimSpace(string(out))).Output(); len(left) > 0 {
			return errors.New(string(left))
		}
		return nil
	})
}

// TestRuntimeGo: a Go server from git outlives redeployments, its repository and its author's node.
// It compiles, so it does not run beside the tests that wait.
func TestRuntimeGo(t *testing.T) {
	all := hostMesh(t, "wasm,js", "wasm,js", "wasm,js")
	e1, e3, repository := all[0], all[2], t.TempDir()
	commitSource(t, repository, "../examples")
	deploy := []string{"run", "file://" + repository + "#main:hello-go", "--file", "../examples/hello-go/service.toml", "--prefer", "node=e1"}
	e1.mustOperate(deploy...)
	e3.awaitServed("hello-go/", "Good day from Go")

	e3.mustOperate("run", "../examples/hello-c", "--min", "0")
	e3.awaitServed("hello-go/ask/hello-c", "Hello from C")
	e3.wantCall("hello-c/ask/hello-go", 200, "from Go")
	if _, size, err := e3.do("POST", "/-/call/hello-go/count", nil, bytes.NewReader(make([]byte, 3e6))); string(size) != "3000000\n" {
		t.Errorf("an upload of 3 MB arrived as %q, %v", size, err)
	}

	stop := e3.keepCalling(3, "hello-go/", "from Go")
	for i := range 10 {
		host := []string{"", "0.0.0.0", "localhost", "127.0.0.1", "::"}[i%5]
		e1.mustOperate(append(deploy, "--env", "HOST="+host, "--env", fmt.Sprint("GREETING=Number ", i))...)
		e1.awaitServed("hello-go/", fmt.Sprint("Number ", i))
	}
	if first := e3.awaitRunning("hello-go", 2)[0]; !strings.Contains(first.Reason, "preferred for node=e1") {
		t.Errorf("want an instance on the preferred host: %+v", first)
	}
	os.RemoveAll(repository)
	e1.killWithGuests()
	e3.awaitRunning("hello-go", 2, "e1")
	e3.mustOperate("rollback", "hello-go")
	e3.awaitServed("hello-go/", "Number 8")
	stop()
	e3.awaitOutput(" e2 v10-", "logs", "hello-go")
}

func TestRuntimeScales(t *testing.T) {
	t.Parallel()
	e1 := hostMesh(t, "js,wasm", "js,wasm", "js,wasm")[0]
	slow := "#include <stdio.h>\n#include <unistd.h>\nint main() { usleep(200000); puts(\"\\nrested\"); }"
	e1.mustOperate("run", sourceDir(t, "slow.c", slow), "--name", "slow", "--concurrency", "2", "--cooldown", "2s")
	e1.awaitRunning("slow", 1)
	stop := e1.keepCalling(8, "slow/", "rested")
	e1.awaitRunning("slow", 3)
	stop()
	e1.awaitRunning("slow", 1)

	source := sourceDir(t, "a.js", `function handle(request) { console.log(request.path); return "awake" }`)
	e1.mustOperate("run", source, "--name", "lazy", "--min", "0", "--cooldown", "1s", "--prefer", "node=e2")
	for _, path := range []string{"/first", "/second"} {
		e1.awaitRunning("lazy", 0)
		e1.wantCall("lazy"+path, 200, "awake")
		// The instance may be gone a second later, but its log stays.
		e1.awaitOutput(path, "logs", "lazy")
		if log := e1.mustOperate("logs", "lazy"); !regexp.MustCompile(` e2 v1-\S+ ` + path).MatchString(log) {
			t.Errorf("the preferred host did not serve %s:\n%s", path, log)
		}
	}
	e1.mustOperate("run", source, "--name", "lazy", "--per-node")
	e1.awaitRunning("lazy", 3)
}

// TestRuntimeVersions deploys through a node that hosts nothing.
func TestRuntimeVersions(t *testing.T) {
	t.Parallel()
	all := hostMesh(t, "", "js", "js")
	e1, repository := all[0], t.TempDir()
	commit := func(script string) { commitSource(t, repository, sourceDir(t, "index.js", script)) }
	commit(returning("one"))
	e1.mustOperate("run", "file://"+repository, "--name", "cart", "--poll", "1s", "--stateful", "--min", "2")
	e1.awaitRunning("cart", 2, "e1")
	e1.wantCall("cart/", 200, "one", api.TransactionHeader, "early")
	commit("function handle( {")
	e1.awaitOutput("rejected", "ps")
	e1.awaitOutput("SyntaxError", "logs", "cart")
	e1.wantCall("cart/", 200, "one")
	commit(returning("two"))
	e1.awaitServed("cart/", "two")
	eventually(t, "only the instance with the transaction stays", func() error {
		if out := e1.mustOperate("ps"); strings.Count(out, "v1-") != 1 || !strings.Contains(out, "draining") {
			return errors.New(out)
		}
		return nil
	})
	for _, n := range all {
		n.wantCall("cart/", 200, "one", api.TransactionHeader, "early")
	}
	e1.wantCall("cart/", 200, "two", api.TransactionHeader, "late")

	backup, restored := filepath.Join(t.TempDir(), "backup"), newNode(t, "restored", "--runtime", "js")
	e1.mustOperate("backup", backup)
	for _, n := range all {
		n.kill()
	}
	restored.mustOperate("restore", backup, "--as-new")
	restored.start().awaitServed("cart/", "two")
	restored.mustOperate("rollback", "cart")
	restored.awaitServed("cart/", "one")
	restored.mustOperate("stop", "cart")
	restored.wantCall("cart/", 404, "no service")
}

func TestRuntimePage(t *testing.T) {
	t.Parallel()
	n := hostMesh(t, "js")[0]
	page := func(text string) string {
		return "# Doc\r\n\r\n```sh\r\nls\r\n```\r\n```js\r\n" + returning(text) + "```\r\n"
	}
	n.mustPut("Tools/Echo", page("first"))
	n.mustOperate("run", "wiki:Tools/Echo", "--env", "KEY=hush")
	reviewed := n.mustPut("Tools/Echo", page("reviewed")).Commit
	for path, want := range map[string]string{
		"/-/services": "waits for approval", "/-/services/echo": "the minimum is 1", "/-/api/v1/deployments": "wiki:Tools/Echo",
		"/-/metrics": `erwik_runtime_instances{service="echo"} 1`,
	} {
		if _, body, _ := n.do("GET", path, nil, nil); !contains(body, want) || contains(body, "hush") || contains(body, "trying") {
			t.Errorf("%s: want %q, and neither environment nor log: %s", path, want, body)
		}
	}
	n.mustPut("Tools/Echo", page("slipped in"))
	approve := "/-/services/echo/approve?revision=" + reviewed
	for path, method := range map[string]string{
		approve: "POST", route.V1 + "deployments": "POST", route.V1 + "blobs": "POST", route.V1 + "deployments/echo": "DELETE",
		route.V1 + "deployments/echo/logs": "GET", route.V1 + "deployments/echo/rollback": "POST",
	} {
		if status, _, _ := n.do(method, path, jsonBody, nil); status != 401 && status != 403 {
			t.Errorf("%s %s without a key: %d", method, path, status)
		}
	}
	n.wantCall("echo/", 200, "first")
	key, _ := os.ReadFile(filepath.Join(n.dir, "operator.key"))
	if status, body, _ := n.do("POST", approve, map[string]string{"Authorization": "Bearer " + strings.TrimSpace(string(key))}, nil); status != 200 {
		t.Fatalf("approval: %d %s", status, body)
	}
	n.wantCall("echo/", 200, "reviewed")
	n.wantCall("echo/", 403, "outside", "X-Forwarded-For", "192.0.2.1")

	var round api.Round
	if err := n.get("round/echo", &round); err != nil || len(round.Instances) != 1 {
		t.Fatalf("the registry has %+v, %v", round, err)
	}
	direct := &node{address: round.Instances[0].Address, client: n.client}
	if _, body, err := direct.do("GET", route.V1+"status", nil, nil); string(body) != "reviewed" {
		t.Errorf("the instance's own port gives %q, %v", body, err)
	}
}

// TestRuntimeShutdown: SIGTERM lets a call finish that cannot be repeated.
func TestRuntimeShutdown(t *testing.T) {
	t.Parallel()
	all := hostMesh(t, "", "js")
	called, release := make(chan struct{}), make(chan struct{})
	serveEcho(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hold" {
			close(called)
			<-release
			fmt.Fprint(w, "finished")
		}
	}, all...)
	all[0].mustOperate("run", sourceDir(t, "a.js", `handle = () => call("echo", "/hold")`), "--name", "slow")
	var calling sync.WaitGroup
	defer calling.Wait()
	defer close(release)
	calling.Go(func() {
		if _, body, err := all[0].do("POST", "/-/call/slow/", nil, nil); string(body) != "finished" {
			t.Errorf("got %q, %v", body, err)
		}
	})
	select {
	case <-called:
	case <-time.After(patience):
		t.Fatal("the call has not arrived")
	}
	all[1].cmd.Process.Signal(syscall.SIGTERM)
	all[0].awaitRunning("slow", 0)
}

func TestRuntimeRoles(t *testing.T) {
	t.Parallel()
	n := hostMesh(t, "js")[0]
	n.mustPut("Echo", "```js\n"+returning("hello")+"```\n")
	as := make(map[string]map[string]string)
	for _, role := range []string{"admin", "editor"} {
		n.mustOperate("user", "add", "an-"+role, "--role", role)
		token := regexp.MustCompile(route.TokenPrefix + `\S+`).FindString(n.mustOperate("user", "token", "an-"+role))
		as[role] = map[string]string{"Authorization": "Bearer " + token, "Content-Type": "application/json"}
	}
	for _, c := range []struct {
		role, from, want string
		status           int
	}{{"editor", "wiki:Echo", "admin", 403}, {"admin", "file://" + t.TempDir(), "operator key", 403}, {"admin", "wiki:Echo", `"version"`, 200}} {
		spec := fmt.Sprintf(`{"name": "echo", "from": %q, "env": {"KEY": "hush"}}`, c.from)
		if status, body, _ := n.do("POST", route.V1+"deployments", as[c.role], strings.NewReader(spec)); status != c.status || !contains(body, c.want) {
			t.Errorf("%+v: %d %s", c, status, body)
		}
	}
	for role, header := range as {
		for path, private := range map[string]string{route.V1 + "deployments": "hush", "/-/services/echo": "erwik: trying"} {
			if status, body, _ := n.do("GET", path, header, nil); status != 200 || contains(body, private) != (role == "admin") {
				t.Errorf("%s as %s: %d %s", path, role, status, body)
			}
		}
	}
}
