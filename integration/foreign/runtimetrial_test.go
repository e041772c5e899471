//go:build foreign

package foreign

import (
	"net/url"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func inShell(command string) string { return "pad/?" + url.QueryEscape(command) }

// TestRuntimeTrialTouchesNothing: a version uses buckets and messages at its start, and then fails.
func TestRuntimeTrialTouchesNothing(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	n.Expect("PUT", "kv/notes/key", "real", "200")
	n.Expect("PUT", "retention/jobs", "{}", "200")
	start := `api=$ERWIK_NODE/-/api/v1
curl -s $api/kv/notes/key; curl -sf -X PUT -d own $api/kv/notes/key >/dev/null; curl -s $api/kv/notes/key; echo
curl -sf -d job $api/topics/jobs
curl -sN "$api/topics/other?queue=workers" >others &
until grep -q live others; do sleep 0.01; done
curl -s -d job http://` + n.Address + `/-/api/v1/requests/other
exit 1`
	run := runNotepad(harness.SourceDir(t, "app.py", shell), "--bucket", "notes", "--subject", "jobs", "--subject", "other", "--command")
	n.WantRefusal("realown.*no_responders.*failed to start", append(run, start)...)
	n.Expect("GET", "kv/notes/key", "", "real")
	n.Expect("GET", "topics", "", `"messages":0`)

	needsACall := `curl -s -d x $ERWIK_NODE/-/call/nobody/ | grep trial || exec python3 app.py`
	harness.WantText(t, n.MustOperate(append(run, needsACall)...), "a trial gets no call that may change the service nobody")
}

// TestRuntimeSidecarWithAFixedPort: without a volume, too, no version meets the sidecar of another.
//
//suite:long
func TestRuntimeSidecarWithAFixedPort(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2")
	e1 := w.Node("e1", "--runtime", "process").Start().AwaitReady()
	source := harness.SourceDir(t, "app.py", shell, "service.toml", `
command = 'until curl -s "127.0.0.1:6379/?printenv+V" >met; do sleep 0.05; done; test $V != broken && exec python3 app.py'
sidecars = [{command = "PORT=6379 exec python3 app.py"}]`)
	e1.MustOperate(runNotepad(source, "--file", source+"/service.toml", "--env", "V=1", "--prefer", "node=e1")...)
	stop := e1.KeepCalling(1, inShell("grep $V met"), "[")
	harness.WantText(t, e1.MustOperate("redeploy", "pad", "--env", "V=2"), "the old version stops first")
	e1.MustOperate("rollback", "pad")
	stop()
	e1.WantRefusal("returns", "redeploy", "pad", "--env", "V=broken")
	e1.AwaitServed(inShell("cat met"), "[1")

	w.Node("e2", "--runtime", "process", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e1.AwaitOutput("e2", "policy", "explain", "pad")
	defer e1.KeepCalling(1, inShell("grep $V met"), "[")()
	e1.WantRefusal("failed to start", "redeploy", "pad", "--env", "V=broken")
	harness.WantText(t, e1.MustOperate("redeploy", "pad", "--env", "V=3"), "healthy on e2")
}

// TestRuntimeMountIsAFolder: advice that comes with a loss can be followed, and then a deletion lasts.
func TestRuntimeMountIsAFolder(t *testing.T) {
	t.Parallel()
	n := harness.HostMesh(t, "process")[0]
	source := harness.SourceDir(t, "app.py", shell, "data/seed", "seed", "seed.json", "seed")
	n.MustOperate(runNotepad(source, "--command", "test -e book.db || printf schema >book.db; exec python3 app.py")...)
	n.WantCall(inShell("printf ,row >>book.db"), 200, "")
	harness.WantText(t, n.MustOperate("redeploy", "pad"), "keeps them for a day", "--mount book.db")
	n.MustOperate("redeploy", "pad", "--mount", "book.db", "--mount", "data", "--mount", "seed.json")
	n.WantCall(inShell("cat book.db; rm seed.json data/seed; rmdir data; mkdir data; printf new >data/new"), 200, "[schema,row]")
	n.WantCall(inShell("cd $DATA_DIR; printf renamed, >next; mv next book.db"), 200, "")
	check := inShell("test ! -e seed.json; cat book.db data/*")
	n.WantCall(check, 200, "[renamed,new]")
	n.WantCall(inShell("printf late >late.txt"), 200, "")
	n.Kill()
	n.Start().AwaitServed(check, "[renamed,new]")
	n.MustOperate("redeploy", "pad", "--mount", "book.db", "--mount", "data", "--mount", "seed.json", "--mount", "late.txt")
	n.WantCall(inShell("cat late.txt"), 200, "[late]")
	n.MustOperate("rollback", "pad")
	n.WantCall(check, 200, "[renamed,new]")
}
