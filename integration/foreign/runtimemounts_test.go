//go:build foreign

package foreign

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// notepad has never heard of erwik. /PATH?TEXT appends to a file, by a rename if that is JSON, and /db?TEXT to a
// database; /env shows its variables.
// It logs each request, and does not start without the file that NEEDS names.
const notepad = `
import http.server, os, sqlite3
if "NEEDS" in os.environ: open(os.environ["NEEDS"])
connections = []
def serve(name, text):
    if name in ("", "env"): return " ".join(k + "=" + v for k, v in os.environ.items())
    if name == "db":
        db = sqlite3.connect("notes.db", isolation_level=None); connections.append(db)
        db.executescript("pragma journal_mode=wal; create table if not exists notes(text)")
        db.execute("insert into notes values(?)", (text,))
        return "".join(row[0] for row in db.execute("select text from notes"))
    if text:
        os.makedirs(os.path.dirname(name) or ".", exist_ok=True)
        if name.endswith(".json"):
            with open("new", "w") as file: file.write(serve(name, "") + text)
            os.rename("new", name)
        else:
            with open(name, "a") as file: file.write(text)
    return open(name).read() if os.path.exists(name) else ""
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        name, _, text = self.path[1:].partition("?")
        body = ("[" + serve(name, text) + "]").encode()
        self.send_response(200); self.send_header("Content-Length", str(len(body))); self.end_headers(); self.wfile.write(body)
    do_POST = do_GET
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

func runNotepad(source string, flags ...string) []string {
	return append([]string{"run", source, "--name", "pad", "--driver", "process"}, flags...)
}

// TestRuntimeMounts: doctor's advice keeps what was written before, and then nothing loses it.
func TestRuntimeMounts(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{"without a volume": nil, "outside its volume": {"--volume"}} {
		t.Run(name, func(t *testing.T) {
			all := harness.HostMesh(t, "process", "js")
			n, other := all[0], all[1]
			n.MustOperate(runNotepad(harness.SourceDir(t, "app.py", notepad, "data/notes", "seed,"), flags...)...)
			n.WantCall("pad/data/notes?lost,", 200, "[seed,lost,]")
			harness.AwaitEqual(t, all...)
			other.AwaitRunning("pad", 1)
			harness.WantText(t, other.MustOperate("redeploy", "pad"), "on e1 has written "+name+": data/notes", "--mount data")

			n.AwaitRunning("pad", 1)
			n.WantCall("pad/data/notes?a,", 200, "[seed,a,]")
			n.WantCall("pad/db?row", 200, "[row]")
			if _, _, warnings := n.BackUp(); flags != nil {
				harness.WantText(t, warnings, "stray files")
			}
			_, advice, _ := strings.Cut(n.AwaitFinding(".*"+name+".*data/notes"), "erwik ")
			if out := n.MustOperate(strings.Fields(advice)...); strings.Contains(out, "warning") {
				t.Error(out)
			}
			n.WantCall("pad/data/notes?b,", 200, "[seed,a,b,]")
			n.WantCall("pad/db?2", 200, "[row2]")

			later := harness.SourceDir(t, "app.py", notepad, "data/notes", "another seed", "a/b/c", "new seed")
			n.MustOperate(runNotepad(later, "--mount", "./data/", "--mount", "notes.db", "--mount", "a/b")...)
			n.Kill()
			n.Start().AwaitServed("pad/a/b/c", "[new seed]")
			n.WantCall("pad/db?3", 200, "[row23]")
			backup, _, _ := n.BackUp()
			n.Stop()
			n.LoseDisk().MustOperate("restore", backup)
			n.Start().AwaitServed("pad/data/notes", "[seed,a,b,]")
			n.WantCall("pad/db", 200, "[row23]")
		})
	}
}

func TestRuntimeFileThatIsSavedByRenaming(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	n.MustOperate(runNotepad(harness.SourceDir(t, "app.py", notepad), "--mount", "db.json")...)
	n.WantCall("pad/db.json?1", 200, "[1]")
	if out := n.MustOperate("redeploy", "pad"); strings.Contains(out, "warning") {
		t.Error(out)
	}
	n.WantCall("pad/db.json?2", 200, "[12]")
	n.Kill()
	n.Start().AwaitServed("pad/db.json", "[12]")
	n.WantCall("pad/db.json?3", 200, "[123]")
	backup, _, _ := n.BackUp()
	n.Stop()
	n.LoseDisk().MustOperate("restore", backup)
	n.Start().AwaitServed("pad/db.json", "[123]")
}

// TestRuntimeMountsChange: a mount fails, is rolled back, widened, left out and added again, and loses no file.
func TestRuntimeMountsChange(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	source, volume := harness.SourceDir(t, "app.py", notepad, "var/seed", "seed"), filepath.Join(n.Dir, "volumes/pad")
	n.MustOperate(runNotepad(source)...)
	n.WantCall("pad/var/up/f?1", 200, "[1]")
	n.WantRefusal("returns", runNotepad(withRelease(t, "exit 3"), "--mount", "var/up")...)
	n.AwaitServed("pad/var/up/f", "[1]")

	n.WantCall("pad/var/g?2", 200, "[2]")
	n.MustOperate("redeploy", "pad", "--mount", "var")
	n.MustOperate("rollback", "pad")
	for name, want := range map[string]string{"up/f": "[1]", "g": "[2]", "seed": "[seed]"} {
		n.WantCall("pad/var/"+name, 200, want)
	}

	n.WantRefusal("add --mount var", "redeploy", "pad", "--mount", "")
	n.MustOperate("redeploy", "pad", "--mount", "", "--yes")
	n.WantCall("pad/var/g?other", 200, "[other]")
	n.WantCall("pad/scratch?lost", 200, "[lost]")
	harness.WantText(t, n.MustOperate("redeploy", "pad", "--mount", "var"), "set aside")
	n.WantCall("pad/var/g", 200, "[2]")
	if aside, _ := filepath.Glob(volume + "/.erwik-aside/*/var/g"); len(aside) != 1 {
		t.Errorf("set aside: %q", aside)
	}
	n.AwaitOutput("end with the instance: scratch", "logs", "pad")

	harness.NoError(t, os.RemoveAll(volume+"/var"))
	n.WantRefusal("--mount var: the volume has lost this folder", "redeploy", "pad")
}

func TestRuntimeConventions(t *testing.T) {
	t.Parallel()
	n, repository := harness.HostMesh(t, "process")[0], t.TempDir()
	harness.CommitSource(t, repository, harness.SourceDir(t, "app.py", notepad, "Procfile", "web: python app.py\r\nworker: sleep 9\r\n",
		".gitattributes", "tests export-ignore\n"))
	out := n.MustOperate(runNotepad("file://"+repository, "--volume", "--env", "DB=${DATA_DIR}/a $2b$", "--env", "HOST=mine",
		"--schedule", "0 4 * * 7")...)
	harness.WantText(t, out, `left out: the line "worker: sleep 9"`, "tests export-ignore")
	for _, variable := range []string{"NODE_ENV=production", "HOST=mine", "DB=" + n.Dir + "/volumes/pad/a $2b$"} {
		n.WantCall("pad/env", 200, variable)
	}
	for _, check := range []string{"", "/health"} {
		n.MustOperate("redeploy", "pad", "--check", check, "--schedule", "@every 1s", "--schedule-path", "/ticks?x")
		n.AwaitServed("pad/ticks", "xxxx")
	}
	log := n.MustOperate("logs", "pad")
	if strings.Contains(log, "OPTIONS") || strings.Contains(log, "/health") || !strings.Contains(log, "GET /env") {
		t.Errorf("the log has health checks, or lacks a call:\n%s", log)
	}
}

// TestRuntimeServerThatNeedsRequests: a program that an empty connection ends gets none after its trial.
func TestRuntimeServerThatNeedsRequests(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	n.MustOperate(runNotepad(harness.SourceDir(t, "app.py", `
import os, socket
server, checks = socket.create_server(("127.0.0.1", int(os.environ["PORT"]))), b""
while True:
    with server.accept()[0] as client:
        checks += b"x" * (client.recv(9999).split()[0] == b"OPTIONS")
        client.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + checks)
`))...)
	n.AwaitServed("pad/", "xxx")
}

func withRelease(t *testing.T, step string) string {
	return harness.SourceDir(t, "app.py", notepad, "Procfile", "web: python app.py\nrelease: "+step)
}

func TestRuntimeReleaseOnVolume(t *testing.T) {
	t.Parallel()
	n, runs := harness.HostMesh(t, "process")[0], filepath.Join(t.TempDir(), "runs")
	deploy := func(version, then string) []string {
		step := "printf " + version + " | tee -a $RUNS >>data/schema" + then
		return runNotepad(withRelease(t, step), "--mount", "data", "--env", "RUNS="+runs, "--env", "NEEDS=data/schema")
	}
	n.MustOperate(deploy("1", "")...)
	n.WantCall("pad/data/schema", 200, "[1]")
	n.MustOperate(deploy("2", "")...)
	n.MustOperate("rollback", "pad")
	n.WantRefusal("the release step failed.*returns", deploy("3", "; exit 4")...)
	n.AwaitServed("pad/data/schema", "[123]")
	n.Kill()
	n.Start().AwaitServed("pad/data/schema", "[123]")
	harness.NoError(t, harness.Same(string(harness.ContentOf(t, runs)), "123"))
}

func TestRuntimeReleaseForSeveralHosts(t *testing.T) {
	t.Parallel()
	n, runs := harness.HostMesh(t, "process", "process")[0], filepath.Join(t.TempDir(), "runs")
	source := withRelease(t, "printf x >>$RUNS; touch local.db; echo migrated; test -z $FAIL")
	out := n.MustOperate(runNotepad(source, "--min", "2", "--env", "RUNS="+runs)...)
	harness.WantText(t, out, "\nmigrated\n", "its release step writes without a volume", "--mount local.db")
	n.AwaitRunning("pad", 2)
	n.WantRefusal("failed to start", "redeploy", "pad", "--env", "NEEDS=nothing")
	harness.NoError(t, harness.Same(string(harness.ContentOf(t, runs)), "x"))
	n.WantRefusal("the release step failed", "redeploy", "pad", "--env", "FAIL=1")
	n.WantCall("pad/env", 200, "RUNS")
}

// scribe is a server for a container. It appends the path of each GET to two files, and responds with both.
const scribe = `#include <netinet/in.h>
#include <stdio.h>
#include <unistd.h>
int main() {
  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(8080)};
  if (bind(server, (void *)&address, sizeof address) || listen(server, 16)) return 1;
  for (;;) {
    char request[8192] = "", path[100] = "", *names[] = {"data/notes", "/srv/notes"};
    int client = accept(server, 0, 0);
    if (read(client, request, sizeof request - 1) > 0) dprintf(client, "HTTP/1.0 200 OK\r\n\r\n");
    for (int i = 0; i < 2 && sscanf(request, "GET %99s", path) == 1; i++) {
      FILE *file = fopen(names[i], "a+");
      fputs(path, file);
      rewind(file);
      dprintf(client, "[%s]", fgets(path, sizeof path, file));
      fclose(file);
    }
    close(client);
  }
}`

// checkContainerMounts needs a node with a Docker engine.
func checkContainerMounts(t *testing.T, e *engine, n *harness.Node) {
	source := harness.SourceDir(t, "scribe.c", scribe, "seed/notes", "seed", "Dockerfile", `FROM scratch
COPY server /
COPY --chown=1000 seed /app/data
COPY --chown=1000 seed /srv
WORKDIR /app
VOLUME /srv
USER 1000
STOPSIGNAL KILL
CMD ["/server"]`)
	e.must("gcc", "-static", "-o", source+"/server", source+"/scribe.c")
	harness.WantText(t, n.MustOperate("run", source, "--name", "scribe", "--driver", "container", "--mount", "data"), "--mount data --mount /srv")
	n.WantCall("scribe/a", 200, "[seed/a][seed/a]")
	_, advice, _ := strings.Cut(n.AwaitFinding(".*scribe.*outside its volume.*: /srv/"), "erwik ")
	n.MustOperate(strings.Fields(advice)...)
	n.WantCall("scribe/b", 200, "[seed/a/b][seed/a/b]")
	text, err := os.ReadFile(filepath.Join(n.Dir, "volumes/scribe/srv/notes"))
	harness.NoError(t, err, harness.Same(string(text), "seed/a/b"))

	late := []string{"run", source, "--name", "late", "--driver", "container", "--mount", "data"}
	n.MustOperate(late...)
	n.WantCall("late/a", 200, "[seed/a][seed/a]")
	n.MustOperate("stop", "late")
	n.MustOperate(append(late, "--mount", "/srv")...)
	n.WantCall("late/b", 200, "[seed/a/b][seed/a/b]")
}
