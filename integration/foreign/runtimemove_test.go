//go:build foreign

package foreign

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// writer appends numbers by calls of a target with a query, which responds with all that it has.
type writer struct {
	target       string
	acknowledged []string
	failures     []string
	stop         func()
}

func keepWriting(n *harness.Node, target string) *writer {
	ctx, cancel := context.WithCancel(n.T.Context())
	var writing sync.WaitGroup
	w := &writer{target: target, stop: func() { cancel(); writing.Wait() }}
	writing.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			text := fmt.Sprintf("(%d)", i)
			if status, body, err := n.Do("POST", "/-/call/"+target+"?"+text, nil, nil); err == nil && status == 200 {
				w.acknowledged = append(w.acknowledged, text)
			} else {
				w.failures = append(w.failures, fmt.Sprintf("%d %s %v", status, body, err))
			}
			timing.Pause(50 * time.Millisecond)
		}
	})
	n.T.Cleanup(w.stop)
	n.AwaitServed(target, "(1)")
	return w
}

func (w *writer) wantAllAt(n *harness.Node) {
	n.T.Helper()
	w.stop()
	n.AwaitServed(w.target, "(1)")
	_, body, err := n.Do("GET", "/-/call/"+w.target, nil, nil)
	harness.NoError(n.T, err)
	harness.WantText(n.T, string(body), w.acknowledged...)
}

// TestRuntimeVolumeMoves: no call fails, and the service outlives each of its hosts.
func TestRuntimeVolumeMoves(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "process", "process")
	e1, e2 := all[0], all[1]
	source := harness.SourceDir(t, "app.py", notepad)
	harness.WantText(t, e1.MustOperate(runNotepad(source, "--mount", "notes.db", "--env", "A=b", "--prefer", "node=e1")...), "only one copy, on e1")
	e1.WantCall("pad/up/stray?a", 200, "[a]")
	w := keepWriting(e1, "pad/db")
	for _, host := range []string{"e2", "e1", "e2", "e2"} {
		harness.WantText(t, e1.MustOperate("volume", "move", "pad", host), "now has its volume on "+host)
	}
	if w.wantAllAt(e1); len(w.failures) > 0 {
		t.Errorf("calls have failed: %q", w.failures)
	}
	e1.AwaitOutput("a move has left it", "doctor")
	backup, _, _ := e1.BackUp("--volumes")
	e1.AwaitOutput("in a backup of this node", "doctor")

	e1.Kill()
	e2.MustOperate("redeploy", "pad", "--mount", "notes.db", "--mount", "up")
	e2.WantCall("pad/up/stray", 200, "[a]")
	e2.WantCall("pad/env", 200, "A=b")
	w.wantAllAt(e2)

	e2.Kill()
	harness.WantText(t, e1.LoseDisk().MustOperate("restore", backup), "erwik volume rebind pad")
	e1.Start().AwaitReady().AwaitOutput("now has its volume on e1", "volume", "rebind", "pad", "e1")
	w.wantAllAt(e1)
}

// TestRuntimeMoveIsKilled kills either node, at moments all over the length of a move.
//
//suite:long
func TestRuntimeMoveIsKilled(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "process", "process", "js")
	from, to, caller := all[0], all[1], all[2]
	caller.MustOperate(runNotepad(harness.SourceDir(t, "app.py", notepad), "--mount", "data", "--prefer", "node=e2")...)
	harness.NoError(t, os.WriteFile(filepath.Join(to.Dir, "volumes/pad/ballast"), harness.RandomBytes(20<<20), 0o600))
	w := keepWriting(caller, "pad/data/notes")
	begun := time.Now()
	caller.MustOperate("volume", "move", "pad", from.Name)
	length, moments := time.Since(begun), testsize.Pick(t, 3, 6)
	for round := range 2 * moments {
		var moving sync.WaitGroup
		moving.Go(func() {
			out, _ := caller.Operate("volume", "move", "pad", to.Name)
			t.Log(out)
		})
		timing.Pause(length * time.Duration(round/2+1) / time.Duration(moments))
		victim := []*harness.Node{from, to}[round%2]
		victim.Kill()
		moving.Wait()
		victim.Start().AwaitReady()
		harness.AwaitEqual(t, all...)
		caller.AwaitServed("pad/data/notes", "(1)")
		caller.AwaitRunning("pad", 1)
		caller.AwaitOutput("now has its volume on", "volume", "move", "pad", to.Name)
		from, to = to, from
	}
	w.wantAllAt(caller)
}

//suite:long
func TestRuntimeVolumeMovesBackIfItDoesNotStart(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process", "process")[0]
	command := fmt.Sprintf("case $DATA_DIR in %s/*|*/data) exec python3 app.py; esac; echo ruined >data/notes", n.Dir) // here, or on trial
	n.MustOperate(runNotepad(harness.SourceDir(t, "app.py", notepad), "--mount", "data", "--prefer", "node=e1", "--command", command)...)
	n.WantCall("pad/data/notes?a", 200, "[a]")
	n.WantRefusal("the volume is back on e1", "volume", "move", "pad", "e2")
	n.WantCall("pad/data/notes", 200, "[a]")
}

// shell runs the query of a call as a command, or gives it to the command in $EACH.
const shell = `
import http.server, os, subprocess, urllib.parse
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        text = urllib.parse.unquote_plus(self.path.partition("?")[2])
        done = subprocess.run(["sh", "-ec", os.environ.get("EACH", text), "sh", text], stdout=subprocess.PIPE)
        self.send_response(500 if done.returncode else 200); self.end_headers(); self.wfile.write(b"[" + done.stdout + b"]")
    do_POST = do_GET
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// TestRuntimeDatabaseAsSidecar follows the recipes of the manual.
//
//suite:long
func TestRuntimeDatabaseAsSidecar(t *testing.T) {
	t.Parallel()
	for name, each := range map[string]string{
		"redis":    `redis-cli -e -s $REDIS_SOCKET append notes "$1"; redis-cli -e -s $REDIS_SOCKET get notes`,
		"postgres": `psql -Atq -c "create table if not exists notes(t text); insert into notes values('$1'); select t from notes"`,
	} {
		t.Run(name, func(t *testing.T) {
			_, recipe, _ := strings.Cut(string(harness.ContentOf(t, "../../docs/services/volumes.md")), "# "+name+".toml")
			recipe, _, _ = strings.Cut(recipe, "```")
			// PostgreSQL refuses root, and the path of a test is too long for a socket.
			recipe = strings.Replace(recipe, `["sh", `, `["unshare", "--map-user=nobody", "sh", `, 1)
			sockets, err := os.MkdirTemp("", "")
			harness.NoError(t, err)
			defer os.RemoveAll(sockets)
			source := harness.SourceDir(t, "app.py", shell, "service.toml", recipe)
			all := harness.HostMesh(t, "process", "process")
			e1, e2 := all[0], all[1]
			e2.MustOperate(runNotepad(source, "--file", source+"/service.toml", "--prefer", "node=e1", "--env", "EACH="+each,
				"--env", "PGHOST="+sockets, "--env", "REDIS_SOCKET="+sockets+"/redis",
				"--env", "PATH="+harness.Cached(t, "redis")+"/usr/bin:"+harness.Cached(t, "postgres")+"/bin:/usr/bin:/bin")...)
			w := keepWriting(e2, "pad/")
			e2.MustOperate("redeploy", "pad", "--env", "V=2")
			e2.BackUp("--volumes")
			e2.MustOperate("volume", "move", "pad", "e2")
			e1.Kill()
			if w.stop(); len(w.failures) > 0 {
				t.Errorf("calls have failed: %q", w.failures)
			}
			e2.Kill()
			w.wantAllAt(e2.Start())
			e2.Stop() // after a kill, the database would still write while its folder is removed
		})
	}
}

// TestVolumeKeepsANode: a move frees the old host, though it leaves a spare there.
func TestVolumeKeepsANode(t *testing.T) {
	t.Parallel()
	all := harness.HostMesh(t, "process", "process")
	e1, e2 := all[0], all[1]
	e1.MustOperate(runNotepad(harness.SourceDir(t, "app.py", notepad), "--mount", "notes.db", "--prefer", "node=e1")...)
	e1.WantCall("pad/db?a", 200, "[a]")
	e1.WantOutput(1, "volume: pad has its only current copy here\n +do: .*erwik volume move pad HOST", "network", "safe-to-remove")
	e1.MustOperate("volume", "move", "pad", "e2")
	e1.WantOutput(0, "This relies on e2", "network", "safe-to-remove", "--wait", "2m")
	e2.Stop()
	e1.WantOutput(1, "e2 has not confirmed that it has the volume", "network", "safe-to-remove")
}
