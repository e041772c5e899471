package integration

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// snapshot backs a node up. rewind replaces the node by that backup, and starts it.
func snapshot(n *harness.Node) (rewind func()) {
	n.T.Helper()
	file := filepath.Join(n.T.TempDir(), "backup")
	if out, err := harness.Run("backup", file, "--data", n.Dir); err != nil {
		n.T.Fatalf("backup: %v: %s", err, out)
	}
	return func() {
		n.Stop()
		n.Dir += "-restored"
		if out, err := harness.Run("restore", file, "--data", n.Dir); err != nil {
			n.T.Fatalf("restore: %v: %s", err, out)
		}
		n.Start().AwaitReady()
	}
}

// TestRestoredFounderIsFound: the backup is older than all joins, and nobody restarts or joins again.
func TestRestoredFounderIsFound(t *testing.T) {
	t.Parallel()
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	rewind := snapshot(e1)
	e2 := harness.NewNode(t, "e2", "--join", e1.Address).Start().AwaitReady()
	e3 := harness.NewNode(t, "e3", "--join", e2.Address).Start().AwaitReady()
	e3.MustPut("Before", "x\n")
	harness.AwaitEqual(t, e1, e2, e3)
	harness.AwaitMeasured(t, e1, e2, e3)
	rewind()
	e1.MustPut("After", "y\n")
	harness.AwaitEqual(t, e1, e2, e3)
	e1.AwaitNodes(3)
}

// TestRestoredJoinerIsTold: a backup from before the node's own join has no reason to trust the mesh.
func TestRestoredJoinerIsTold(t *testing.T) {
	t.Parallel()
	e1, e2 := harness.NewNode(t, "e1").Start().AwaitReady(), harness.NewNode(t, "e2").Start().AwaitReady()
	rewind := snapshot(e2)
	e2.Stop()
	e2.Start("--join", e1.Address).AwaitReady()
	e1.AwaitNodes(2)
	e1.MustPut("Page", "x\n")
	rewind()
	timing.Eventually(t, "doctor names the remedy", func() error {
		if out, err := harness.Run("doctor", "--data", e2.Dir); harness.ExitStatus(err) != 1 || !strings.Contains(out, "start this node with its --join") {
			return errors.New(out)
		}
		return nil
	})
	e2.Stop()
	e2.Start("--join", e1.Address).AwaitReady()
	harness.AwaitEqual(t, e1, e2)
}

// TestMemberJoinsWithoutToken: for a member, --join only says where the mesh is. Here both nodes
// have moved.
func TestMemberJoinsWithoutToken(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	lone := harness.NewNode(t, "lone").Start().AwaitReady()
	for _, n := range append(all, lone) {
		n.Stop()
		n.Address, n.Args, n.Env = "", nil, nil
	}
	all[0].Start().AwaitReady().MustPut("Page", "x\n")
	all[1].Start("--join", all[0].Address).AwaitReady()
	harness.AwaitEqual(t, all...)
	out, err := harness.Run("serve", "--listen", "127.0.0.1:0", "--data", lone.Dir, "--join", all[0].Address)
	if harness.ExitStatus(err) != 2 || !strings.Contains(out, "needs --token") {
		t.Errorf("a node without a mesh: %v: %s", err, out)
	}
}
