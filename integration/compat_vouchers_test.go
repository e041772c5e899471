//go:build compat

package integration

import (
	"strings"
	"testing"
)

// TestCompatRestoredWiki: the last release has restored a wiki, and its empty node is stuck. Upgrades mend that, and
// rollbacks lose nothing.
func TestCompatRestoredWiki(t *testing.T) {
	t.Parallel()
	old := buildRelease(t, lastRelease)
	runAs := func(n *node, binary string) {
		n.stop()
		n.binary = binary
		n.start().awaitReady()
	}
	lost := newNode(t, "lost")
	lost.binary = old.binary
	lost.start().awaitReady().mustPut("Plan", "before the backup\n")
	backup, _, _ := lost.backUp()
	lost.stop()

	restored := newNode(t, "restored")
	restored.binary = old.binary
	tool(t, ".", old.binary, "restore", backup, "--as-new", "--data", restored.dir)
	restored.start().awaitReady().mustPut("Plan", "after the restore\n", "current")
	stuck := newNode(t, "stuck", "--join", restored.address)
	stuck.binary = old.binary
	stuck.start().awaitReady()

	runAs(restored, "")
	wantText(t, restored.awaitFinding(`ACT +restored history: .*stuck`), "upgrade")
	runAs(stuck, "")
	awaitEqual(t, restored, stuck)
	restored.awaitWell()

	runAs(stuck, old.binary)
	runAs(restored, old.binary)
	stuck.mustPut("Later", "after the rollback\n")
	awaitEqual(t, restored, stuck)
	runAs(restored, "")
	restored.awaitWell()
	restored.stop()
	runAs(stuck, "")
	if text := stuck.rawText("Plan"); !strings.Contains(text, "after the restore") {
		t.Errorf("Plan is %q", text)
	}
}
