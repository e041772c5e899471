//go:build foreign

package foreign

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// choosyWorkers share 30 MiB, and accept one host name.
const choosyWorkers = `import http.server, os, time
table = b"x" * (30 << 20)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.headers["Host"] == "shop.example" else 400)
        self.end_headers()
server = http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler)
for worker in range(5):
    if os.fork() == 0: break
time.sleep(1.5) # until its memory was measured
server.serve_forever()
`

func TestRuntimeAcceptsHealthyServers(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	n.MustOperate("run", harness.SourceDir(t, "app.py", choosyWorkers), "--name", "shop", "--driver", "process",
		"--external", "--host", "shop.example", "--check", "/health")
	n.AwaitRunning("shop", 1)
}

func TestRuntimeNamesAFixedPort(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	const program = "import socket, time\ns = socket.create_server(('127.0.0.1', 0))\nprint('has', s.getsockname()[1])\ntime.sleep(600)"
	harness.StartProgram(t, exec.Command(harness.Binary(), "run", harness.SourceDir(t, "app.py", program),
		"--name", "fixed", "--driver", "process", "--data", n.Dir, "--node", "http://"+n.Address))
	timing.Eventually(t, "the port", func() error {
		out, _ := n.Operate("logs", "fixed")
		_, rest, _ := strings.Cut(out, " has ")
		port, _, _ := strings.Cut(rest, "\n")
		return harness.Holds(out, "but listens on port "+port+"\n")
	})
}

func TestRuntimeNamesAnUnreadableSource(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "js", "js")
	ps := func() string { return all[1].Command("ps", "--node", "http://"+all[1].Address) }
	source := harness.SourceDir(t, "index.js", harness.Returning("a"))
	harness.Git(t, source, "init")
	harness.Git(t, source, "add", ".")
	harness.Git(t, source, "commit", "-m", "first")
	all[0].MustOperate("run", "file://"+source, "--name", "shop", "--poll", "200ms")
	harness.NoError(t, os.Rename(source+"/.git", source+"/away"))
	all[1].AwaitFinding("note .* e1 cannot read its git source")
	harness.WantText(t, ps(), "unreadable")
	harness.NoError(t, os.Rename(source+"/away", source+"/.git"))
	timing.Eventually(t, "the next poll", func() error { return harness.Same(harness.LineWith(ps(), "unreadable"), "") })
}

// TestRsyslogRecipe uses the settings in the manual, with other folders.
func TestRsyslogRecipe(t *testing.T) {
	t.Parallel()
	dir, rsyslog := t.TempDir(), installed(t, "rsyslog")
	recipe := regexp.MustCompile("(?s)```rsyslog\n(.*?)```").FindSubmatch(harness.ContentOf(t, "../../docs/services/logs.md"))[1]
	config := harness.PlainFile(t, `global(workDirectory="`+dir+`")`+"\n"+strings.ReplaceAll(string(recipe), "/var/log/erwik", dir))
	modules, _ := filepath.Glob(rsyslog + "/usr/lib/*/rsyslog")

	n := harness.NewNode(t, "host", "--runtime", "js", "--log-services", "--log-format", "json").Start().AwaitReady()
	const forged = `","service":"other"} 你好`
	n.MustOperate("run", harness.SourceDir(t, "index.js", "function handle() { console.log('"+forged+"'); return 'ok' }"), "--name", "shop")
	instance := n.AwaitRunning("shop", 1)[0]
	n.AwaitServed("shop/", "ok")
	timing.Eventually(t, "the node's log", func() error { return harness.Holds(n.Log.String(), "你好") })
	harness.NoError(t, os.WriteFile(dir+"/node.log", []byte(n.Log.String()), 0o600))

	harness.StartProgram(t, exec.Command(rsyslog+"/usr/sbin/rsyslogd", "-n", "-iNONE", "-f", config, "-M", strings.Join(modules, ":")))
	timing.Eventually(t, "the service's file", func() error {
		text, _ := os.ReadFile(dir + "/services/shop.log") // it may not be there yet
		return harness.Holds(string(text), instance.Version+" "+instance.ID+" "+forged+"\n")
	})
}
