//go:build compat

package integration

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// checkRulesShutOut: an old node holds rules back. Once there are some, the old release can neither join, nor
// open a data directory, nor restore a backup.
func checkRulesShutOut(t *testing.T, old release) {
	a := newNode(t, "a").start().awaitReady()
	b := newNode(t, "b", "--join", a.address)
	b.binary = old.binary
	a.mustPut("Board/Pay", "salaries")
	awaitEqual(t, a, b.start().awaitReady())
	a.awaitNodes(2)
	if out, _ := run("access", "set", "Board", "--read", "users", "--write", "users", "--yes", "--data", a.dir); !strings.Contains(out, "access rules: b") {
		t.Fatal(out)
	}
	b.stop()
	b.binary = ""
	b.start()
	a.restrict("Board", "users", "users")
	b.awaitStatus(404, "/Board/Pay", "")

	late := newNode(t, "late", "--join", a.address)
	late.binary = old.binary
	late.start()
	eventually(t, "the old node is refused", func() error {
		if !strings.Contains(late.log.String(), "does not support; upgrade it") {
			return errors.New(late.log.String())
		}
		return nil
	})
	backup, restored := filepath.Join(t.TempDir(), "backup"), newNode(t, "restored")
	a.administer("backup", backup)
	restored.administer("restore", backup, "--as-new")
	b.stop()
	for _, args := range [][]string{
		{"serve", "--listen", "127.0.0.1:0", "--data", b.dir}, {"serve", "--listen", "127.0.0.1:0", "--data", restored.dir},
		{"restore", backup, "--data", t.TempDir()},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		if out, _ := exec.CommandContext(ctx, old.binary, args...).CombinedOutput(); !strings.Contains(string(out), "Use a newer erwik") {
			t.Errorf("the old release, %v: %s", args, out)
		}
		cancel()
	}
	restored.start("--join", a.address).awaitReady().awaitStatus(404, "/Board/Pay", "")
	a.mustPut("Later", "reaches the restored node, whose accounts are the same")
	awaitEqual(t, a, restored)
}
