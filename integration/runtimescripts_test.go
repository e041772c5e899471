package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
)

// TestRuntimeScripts checks what a function may reach, and that what it lacks fails its trial.
func TestRuntimeScripts(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "js")[0]
	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "from outside") }))
	defer outside.Close()
	proxy := harness.SourceDir(t, "package.json", "{}", "index.js", `export default async function () {
		return fetch(env.TO).then((response) => response.text(), (error) => error.message)
	}`)
	host := strings.TrimPrefix(outside.URL, "http://")
	n.MustOperate("run", proxy, "--name", "proxy", "--env", "TO="+outside.URL)
	n.AwaitServed("proxy/", "--allow-host "+host)
	n.WantRefusal("without a scheme", "run", proxy, "--name", "proxy", "--allow-host", outside.URL)
	n.MustOperate("run", proxy, "--name", "proxy", "--env", "TO="+outside.URL, "--allow-host", host)
	n.AwaitServed("proxy/", "from outside")
	n.WantRefusal("lacks Buffer", "run", harness.SourceDir(t, "index.js", `const a = Buffer.from("a"); handle = () => a`), "--name", "proxy")
	n.WantCall("proxy/", 200, "from outside")
	rare := harness.SourceDir(t, "index.js", `handle = r => r.query.rare ? Buffer.from("a") : "fine"`)
	harness.NoError(t, harness.Holds(n.MustOperate("run", rare, "--name", "proxy"), "calls may fail: the js driver lacks Buffer"))
	n.AwaitServed("proxy/", "fine")
}

// TestRuntimeScriptFaults: neither another index.js nor a runaway match takes a service down.
func TestRuntimeScriptFaults(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "js")[0]
	script := func(text string) string { return filepath.Join(harness.SourceDir(t, "index.js", text), "index.js") }
	check := script(`handle = r => String(/^(?!admin)(\w+\s?)*$/.test(r.query.text))`)
	n.MustOperate("run", check)
	n.MustOperate("run", check, "--timeout", "500ms")
	n.WantRefusal("index runs from "+check+".*--name", "run", script(harness.Returning("other")))
	n.WantCall("index/?text="+strings.Repeat("a", 50)+"!", 504, "timeout")
	n.AwaitOutput("could not be interrupted", "logs", "index")
	n.AwaitServed("index/?text=ok", "true")
}

// TestRuntimeCheckouts: a repository and its checkouts are one project, also after a redeployment.
func TestRuntimeCheckouts(t *testing.T) {
	t.Parallel()
	n, repository := harness.HostMesh(t, "js")[0], filepath.Join(t.TempDir(), "shop.git")
	harness.NoError(t, os.Mkdir(repository, 0o755))
	checkout := func(repository, response string) string {
		harness.CommitSource(t, repository, harness.SourceDir(t, "index.js", harness.Returning(response)))
		dir := t.TempDir()
		harness.Git(t, dir, "clone", "--depth", "1", "file://"+repository, "shop")
		return filepath.Join(dir, "shop")
	}
	n.MustOperate("run", checkout(repository, "first"))
	n.MustOperate("redeploy", "shop")
	n.MustOperate("run", checkout(repository, "second"))
	n.WantRefusal("shop runs from .*--name", "run", checkout(t.TempDir(), "other"))
	n.AwaitServed("shop/", "second")
	harness.NoError(t, harness.Holds(n.MustOperate("run", "file://"+repository), "shop v4-"))
}

// TestRuntimeRedeploy: settings change one by one, without the source, which is gone.
func TestRuntimeRedeploy(t *testing.T) {
	t.Parallel()
	n, repository := harness.HostMesh(t, "js")[0], t.TempDir()
	harness.CommitSource(t, repository, harness.SourceDir(t, "index.js",
		`function handle(r) { console.log("at", r.headers["erwik-scheduled"]); return [env.A, env.B, env.C].join() }`))
	n.MustOperate("run", "file://"+repository, "--name", "app", "--env", "A=1", "--env", "B=2", "--memory", "64MiB", "--bucket", "b")
	harness.NoError(t, os.RemoveAll(repository))
	out := n.MustOperate("redeploy", "app", "--env", "C=3", "--unset-env", "B", "--bucket", "", "--schedule", "@every 1s")
	harness.NoError(t, harness.Holds(out, "env C: added"), harness.Holds(out, `buckets: ["b"] → not set`))
	if strings.Contains(out, "memory") {
		t.Errorf("another setting has changed:\n%s", out)
	}
	n.AwaitOutput(" at 20", "logs", "app")
	harness.NoError(t, harness.Holds(n.MustOperate("redeploy", "app"), "app v3-"))
	n.WantCall("app/", 200, "1,,3", api.ScheduleHeader, "forged")
	n.AwaitOutput("at undefined", "logs", "app")
	n.WantRefusal("no such variable", "redeploy", "app", "--unset-env", "B")
	n.WantRefusal("no service", "redeploy", "other")
}
