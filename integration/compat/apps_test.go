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
	b.WantRefusal("these nodes would ignore --volume: a", append(deploy, "--yes")...)

	a.Stop()
	a.Binary = ""
	a.Start().AwaitReady()
	b.AwaitOutput("add --yes", deploy...)
	b.MustOperate(append(deploy, "--yes")...)
	b.WantCall("diarist/diary", 200, "start1")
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
