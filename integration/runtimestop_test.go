package integration

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// streamer serves an endless response, and needs a moment to end.
const streamer = `
import http.server, os, signal, time
def finish(*_): time.sleep(0.2); print("saved", flush=True); os._exit(0)
signal.signal(signal.SIGTERM, finish)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200); self.end_headers()
        while True: self.wfile.write(b"tick\n"); time.sleep(0.1)
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// TestRuntimeStop: ps lists what drains after a stop, and another node can end it.
func TestRuntimeStop(t *testing.T) {
	t.Parallel()
	e1 := hostMesh(t, "", "process")[0]
	source := sourceDir(t, "app.py", streamer)
	out := e1.mustOperate("run", source, "--name", "feed", "--driver", "process", "--command", "python3 app.py", "--grace", "1m")
	noError(t, holds(out, "saved")) // by the trial
	response, err := http.Get("http://" + e1.address + "/-/call/feed/")
	noError(t, err)
	defer response.Body.Close()
	first, err := bufio.NewReader(response.Body).ReadString('\n')
	noError(t, err, holds(first, "tick"))

	e1.mustOperate("stop", "feed")
	e1.awaitOutput("draining", "ps")
	e1.mustOperate("stop", "feed", "--now")
	io.Copy(io.Discard, response.Body)
	e1.awaitOutput("nothing is deployed", "ps")
	if log := e1.mustOperate("logs", "feed"); strings.Count(log, "saved") != 2 {
		t.Errorf("the instance has not handled SIGTERM:\n%s", log)
	}
	e1.wantRefusal("no service", "stop", "feed", "--now")
}

// TestRuntimeScriptFaults: neither another index.js nor a runaway match takes a service down.
func TestRuntimeScriptFaults(t *testing.T) {
	t.Parallel()
	n := hostMesh(t, "js")[0]
	script := func(text string) string { return filepath.Join(sourceDir(t, "index.js", text), "index.js") }
	check := script(`handle = r => String(/^(?!admin)(\w+\s?)*$/.test(r.query.text))`)
	n.mustOperate("run", check)
	n.mustOperate("run", check, "--timeout", "500ms")
	n.wantRefusal("index runs from "+check+".*--name", "run", script(returning("other")))
	n.wantCall("index/?text="+strings.Repeat("a", 50)+"!", 504, "timeout")
	n.awaitOutput("could not be interrupted", "logs", "index")
	n.awaitServed("index/?text=ok", "true")
}

// TestRuntimeCheckouts: a repository and its checkouts are one project, also after a redeployment.
func TestRuntimeCheckouts(t *testing.T) {
	t.Parallel()
	n, repository := hostMesh(t, "js")[0], filepath.Join(t.TempDir(), "shop.git")
	noError(t, os.Mkdir(repository, 0o755))
	checkout := func(repository, response string) string {
		commitSource(t, repository, sourceDir(t, "index.js", returning(response)))
		dir := t.TempDir()
		git(t, dir, "clone", "--depth", "1", "file://"+repository, "shop")
		return filepath.Join(dir, "shop")
	}
	n.mustOperate("run", checkout(repository, "first"))
	n.mustOperate("redeploy", "shop")
	n.mustOperate("run", checkout(repository, "second"))
	n.wantRefusal("shop runs from .*--name", "run", checkout(t.TempDir(), "other"))
	n.awaitServed("shop/", "second")
	noError(t, holds(n.mustOperate("run", "file://"+repository), "shop v4-"))
}

// TestRuntimeRedeploy: settings change one by one, without the source, which is gone.
func TestRuntimeRedeploy(t *testing.T) {
	t.Parallel()
	n, repository := hostMesh(t, "js")[0], t.TempDir()
	commitSource(t, repository, sourceDir(t, "index.js",
		`function handle(r) { console.log("at", r.headers["erwik-scheduled"]); return [env.A, env.B, env.C].join() }`))
	n.mustOperate("run", "file://"+repository, "--name", "app", "--env", "A=1", "--env", "B=2", "--memory", "64MiB", "--bucket", "b")
	noError(t, os.RemoveAll(repository))
	out := n.mustOperate("redeploy", "app", "--env", "C=3", "--unset-env", "B", "--bucket", "", "--schedule", "@every 1s")
	noError(t, holds(out, "env C: added"), holds(out, `buckets: ["b"] → not set`))
	if strings.Contains(out, "memory") {
		t.Errorf("another setting has changed:\n%s", out)
	}
	n.awaitOutput(" at 20", "logs", "app")
	noError(t, holds(n.mustOperate("redeploy", "app"), "app v3-"))
	n.wantCall("app/", 200, "1,,3", api.ScheduleHeader, "forged")
	n.awaitOutput("at undefined", "logs", "app")
	n.wantRefusal("no such variable", "redeploy", "app", "--unset-env", "B")
	n.wantRefusal("no service", "redeploy", "other")
}
