package integration

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
)

// snapshot backs a node up. rewind replaces the node by that backup, and starts it.
func (n *node) snapshot() (rewind func()) {
	n.t.Helper()
	file := filepath.Join(n.t.TempDir(), "backup")
	if out, err := run("backup", file, "--data", n.dir); err != nil {
		n.t.Fatalf("backup: %v: %s", err, out)
	}
	return func() {
		n.stop()
		n.dir += "-restored"
		if out, err := run("restore", file, "--data", n.dir); err != nil {
			n.t.Fatalf("restore: %v: %s", err, out)
		}
		n.start().awaitReady()
	}
}

// TestRestoredFounderIsFound: the backup is older than all joins, and nobody restarts or joins again.
func TestRestoredFounderIsFound(t *testing.T) {
	t.Parallel()
	e1 := newNode(t, "e1").start().awaitReady()
	rewind := e1.snapshot()
	e2 := newNode(t, "e2", "--join", e1.address).start().awaitReady()
	e3 := newNode(t, "e3", "--join", e2.address).start().awaitReady()
	e3.mustPut("Before", "x\n")
	awaitEqual(t, e1, e2, e3)
	awaitMeasured(t, e1, e2, e3)
	rewind()
	e1.mustPut("After", "y\n")
	awaitEqual(t, e1, e2, e3)
	e1.awaitNodes(3)
}

// TestRestoredJoinerIsTold: a backup from before the node's own join has no reason to trust the mesh.
func TestRestoredJoinerIsTold(t *testing.T) {
	t.Parallel()
	e1, e2 := newNode(t, "e1").start().awaitReady(), newNode(t, "e2").start().awaitReady()
	rewind := e2.snapshot()
	e2.stop()
	e2.start("--join", e1.address).awaitReady()
	e1.awaitNodes(2)
	e1.mustPut("Page", "x\n")
	rewind()
	eventually(t, "doctor names the remedy", func() error {
		if out, err := run("doctor", "--data", e2.dir); exitStatus(err) != 1 || !strings.Contains(out, "start this node with its --join") {
			return errors.New(out)
		}
		return nil
	})
	e2.stop()
	e2.start("--join", e1.address).awaitReady()
	awaitEqual(t, e1, e2)
}

// TestMemberJoinsWithoutToken: for a member, --join only says where the mesh is. Here both nodes
// have moved.
func TestMemberJoinsWithoutToken(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2")
	lone := newNode(t, "lone").start().awaitReady()
	for _, n := range append(all, lone) {
		n.stop()
		n.address, n.args, n.env = "", nil, nil
	}
	all[0].start().awaitReady().mustPut("Page", "x\n")
	all[1].start("--join", all[0].address).awaitReady()
	awaitEqual(t, all...)
	out, err := run("serve", "--listen", "127.0.0.1:0", "--data", lone.dir, "--join", all[0].address)
	if exitStatus(err) != 2 || !strings.Contains(out, "needs --token") {
		t.Errorf("a node without a mesh: %v: %s", err, out)
	}
}
