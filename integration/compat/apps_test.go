//go:build compat

package compat

import (
	"context"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:long
func TestCompatApps(t *testing.T) {
	t.Parallel()
	withReleases(t, checkAppsShutOut, thirdRelease)
}

// checkAppsShutOut: both releases deploy for each other, and an old node holds the newer settings back. Their first
// use asks, and then the old release opens neither a data directory nor a backup.
func checkAppsShutOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a", "--runtime", "js,process")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--runtime", "js", "--join", a.Address).Start().AwaitReady()
	a.AwaitNodes(2)
	b.AwaitNodes(2)
	script := filepath.Join(harness.SourceDir(t, "hello.js", harness.Returning("hello")), "hello.js")
	a.MustOperate("run", script, "--min", "2")
	b.AwaitRunning("hello", 2)
	b.MustOperate("run", script, "--min", "2")
	a.AwaitServed("hello/", "hello")
	b.WantRefusal("still draining: a: this release does not know", "stop", "hello", "--now")
	deploy := harness.RunDiarist(t, "--env", "V=1")
	b.WantRefusal("--volume: these nodes have not announced .*: a", append(deploy, "--yes")...)

	a.Stop()
	a.Binary = ""
	a.Start().AwaitReady()
	b.AwaitOutput("add --yes", deploy...)
	b.MustOperate(append(deploy, "--yes")...)
	b.WantCall("diarist/diary", 200, "start1")
	wantShutOut(t, old, a, b)
}

// wantShutOut stops two nodes, and demands that a release opens neither their data directories nor a backup.
func wantShutOut(t *testing.T, old release, a, b *harness.Node) {
	backup := filepath.Join(t.TempDir(), "backup")
	b.MustOperate("backup", backup)
	a.Stop()
	b.Stop()
	for _, args := range [][]string{
		{"serve", "--listen", "127.0.0.1:0", "--data", a.Dir}, {"serve", "--listen", "127.0.0.1:0", "--data", b.Dir},
		{"restore", backup, "--data", t.TempDir()},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), timing.Patience)
		out, _ := exec.CommandContext(ctx, old.binary, args...).CombinedOutput()
		cancel()
		harness.NoError(t, harness.Holds(string(out), "Use a newer erwik"))
	}
}

//suite:long
func TestCompatMounts(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMountsShutOut, fourthRelease)
}

// checkMountsShutOut: what the old release has deployed runs as before, and is never refused. The first mount asks, and
// then shuts that release out.
func checkMountsShutOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a", "--runtime", "process")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address).Start().AwaitReady()
	a.AwaitNodes(2)
	b.AwaitNodes(2)
	source := harness.SourceDir(t, "Procfile", `release: echo released >$DATA_DIR/step
web: echo "[$NODE_ENV|$AT|$(cat $DATA_DIR/step)]" >index.html; exec python3 -m http.server -b 127.0.0.1 $PORT`)
	deploy := []string{"run", source, "--name", "app", "--driver", "process", "--volume", "--env", "AT=$DATA_DIR"}
	const asBefore = "[|$DATA_DIR|]"
	a.MustOperate(deploy...)
	b.AwaitServed("app/", asBefore)
	harness.WantText(t, b.MustOperate("redeploy", "app", "--yes", "--schedule", "0 4 * * 7"), "runs without the expansion")
	b.WantRefusal("--mount.*: these nodes have not announced .*: a", append(deploy, "--mount", "data", "--yes")...)

	a.Stop()
	a.Binary = ""
	a.Start().AwaitServed("app/", asBefore)
	b.AwaitOutput("add --yes", append(deploy, "--mount", "data")...)
	harness.WantText(t, b.MustOperate(append(deploy, "--mount", "data", "--yes")...), "ends rollbacks")
	b.WantCall("app/", 200, "[|"+a.Dir+"/volumes/app|released]")
	wantShutOut(t, old, a, b)
}

//suite:long
func TestCompatVolumes(t *testing.T) {
	t.Parallel()
	withReleases(t, checkVolumeLayout, fifthRelease)
}

// checkVolumeLayout: mounts stay links, which the old release can go back to, until somebody confirms the change.
func checkVolumeLayout(t *testing.T, old release) {
	a := harness.NewNode(t, "a", "--runtime", "process")
	a.Binary = old.binary
	a.Start().AwaitReady()
	b := harness.NewNode(t, "b", "--runtime", "process", "--join", a.Address).Start().AwaitReady()
	a.AwaitNodes(2)
	b.AwaitNodes(2)
	source := harness.SourceDir(t, "Procfile", `web: stat --printf '%F,' data >>data/starts; exec python3 -m http.server -b 127.0.0.1 $PORT`)
	a.AwaitOutput("is ready", "run", source, "--name", "app", "--driver", "process", "--mount", "data", "--prefer", "node=a")
	b.AwaitServed("app/data/starts", "link,")
	b.WantRefusal("nothing has moved: a", "volume", "move", "app", "b")
	harness.WantText(t, b.MustOperate("redeploy", "app", "--yes"), "runs without real folders")

	a.Stop()
	a.Binary = ""
	a.Start().AwaitServed("app/data/starts", "link,")
	b.AwaitOutput("deploy with --yes", "redeploy", "app")
	b.MustOperate("volume", "move", "app", "b")
	b.Stop()
	b.Binary = old.binary
	b.Start().AwaitServed("app/data/starts", "link,symbolic link,")
	b.Stop()
	b.Binary = ""
	b.Start().AwaitOutput("ends rollbacks", "redeploy", "app", "--yes")
	b.WantCall("app/data/starts", 200, "link,symbolic link,directory,")
	wantShutOut(t, old, a, b)
}
