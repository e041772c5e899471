//go:build compat

package compat

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// checkRulesShutOut: an old node holds rules back. Once there are some, the old release can neither join, nor
// open a data directory, nor restore a backup.
func checkRulesShutOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a").Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	a.MustPut("Board/Pay", "salaries")
	harness.AwaitEqual(t, a, b.Start().AwaitReady())
	a.AwaitNodes(2)
	if out, _ := harness.Run("access", "set", "Board", "--read", "users", "--write", "users", "--yes", "--data", a.Dir); !strings.Contains(out, "access rules: b") {
		t.Fatal(out)
	}
	b.Stop()
	b.Binary = ""
	b.Start()
	a.Restrict("Board", "users", "users")
	b.AwaitStatus(404, "/Board/Pay", "")

	late := harness.NewNode(t, "late", "--join", a.Address)
	late.Binary = old.binary
	late.Start()
	timing.Eventually(t, "the old node is refused", func() error {
		if !strings.Contains(late.Log.String(), "does not support; upgrade it") {
			return errors.New(late.Log.String())
		}
		return nil
	})
	backup, restored := filepath.Join(t.TempDir(), "backup"), harness.NewNode(t, "restored")
	a.Administer("backup", backup)
	restored.Administer("restore", backup, "--as-new")
	b.Stop()
	for _, args := range [][]string{
		{"serve", "--listen", "127.0.0.1:0", "--data", b.Dir}, {"serve", "--listen", "127.0.0.1:0", "--data", restored.Dir},
		{"restore", backup, "--data", t.TempDir()},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), timing.Patience)
		if out, _ := exec.CommandContext(ctx, old.binary, args...).CombinedOutput(); !strings.Contains(string(out), "Use a newer erwik") {
			t.Errorf("the old release, %v: %s", args, out)
		}
		cancel()
	}
	restored.Start("--join", a.Address).AwaitReady().AwaitStatus(404, "/Board/Pay", "")
	a.MustPut("Later", "reaches the restored node, whose accounts are the same")
	harness.AwaitEqual(t, a, restored)
}
