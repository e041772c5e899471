//go:build compat

package compat

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatRestoredWiki: 0.4.0 has restored a wiki, and its empty node is stuck. Upgrades mend that, and
// rollbacks lose nothing.
//
//suite:long
func TestCompatRestoredWiki(t *testing.T) {
	t.Parallel()
	old := buildRelease(t, fourthRelease)
	runAs := func(n *harness.Node, binary string) {
		n.Stop()
		n.Binary = binary
		n.Start().AwaitReady()
	}
	lost := harness.NewNode(t, "lost")
	lost.Binary = old.binary
	lost.Start().AwaitReady().MustPut("Plan", "before the backup\n")
	backup, _, _ := lost.BackUp()
	lost.Stop()

	restored := harness.NewNode(t, "restored")
	restored.Binary = old.binary
	tool(t, ".", old.binary, "restore", backup, "--as-new", "--data", restored.Dir)
	restored.Start().AwaitReady().MustPut("Plan", "after the restore\n", "current")
	stuck := harness.NewNode(t, "stuck", "--join", restored.Address)
	stuck.Binary = old.binary
	stuck.Start().AwaitReady()

	runAs(restored, "")
	harness.WantText(t, restored.AwaitFinding(`ACT +restored history: .*stuck`), "upgrade")
	runAs(stuck, "")
	harness.AwaitEqual(t, restored, stuck)
	restored.AwaitWell()

	runAs(stuck, old.binary)
	runAs(restored, old.binary)
	stuck.MustPut("Later", "after the rollback\n")
	harness.AwaitEqual(t, restored, stuck)
	runAs(restored, "")
	restored.AwaitWell()
	restored.Stop()
	runAs(stuck, "")
	if text := stuck.RawText("Plan"); !strings.Contains(text, "after the restore") {
		t.Errorf("Plan is %q", text)
	}
}
