//go:build compat

package integration

import (
	"context"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestCompatApps(t *testing.T) { withReleases(t, checkAppsShutOut, thirdRelease) }

// checkAppsShutOut: both releases deploy for each other, and an old node holds the newer settings back. Their first
// use asks, and then the old release opens neither a data directory nor a backup.
func checkAppsShutOut(t *testing.T, old release) {
	a := newNode(t, "a", "--runtime", "js,process")
	a.binary = old.binary
	a.start().awaitReady()
	b := newNode(t, "b", "--runtime", "js", "--join", a.address).start().awaitReady()
	a.awaitNodes(2)
	b.awaitNodes(2)
	script := filepath.Join(sourceDir(t, "hello.js", returning("hello")), "hello.js")
	a.mustOperate("run", script, "--min", "2")
	b.awaitRunning("hello", 2)
	b.mustOperate("run", script, "--min", "2")
	a.awaitServed("hello/", "hello")
	b.wantRefusal("still draining: a: this release does not know", "stop", "hello", "--now")
	deploy := runDiarist(t, "--env", "V=1")
	b.wantRefusal("these nodes would ignore --volume: a", append(deploy, "--yes")...)

	a.stop()
	a.binary = ""
	a.start().awaitReady()
	b.awaitOutput("add --yes", deploy...)
	b.mustOperate(append(deploy, "--yes")...)
	b.wantCall("diarist/diary", 200, "start1")
	backup := filepath.Join(t.TempDir(), "backup")
	b.mustOperate("backup", backup)
	a.stop()
	b.stop()
	for _, args := range [][]string{
		{"serve", "--listen", "127.0.0.1:0", "--data", a.dir}, {"serve", "--listen", "127.0.0.1:0", "--data", b.dir},
		{"restore", backup, "--data", t.TempDir()},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		out, _ := exec.CommandContext(ctx, old.binary, args...).CombinedOutput()
		cancel()
		noError(t, holds(string(out), "Use a newer erwik"))
	}
}
