//go:build network

package network

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestRuntimePartition: even with --max 1, each side runs the service until they meet again.
func TestRuntimePartition(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2")
	e1 := w.Node("e1", "--runtime", "js").Start().AwaitReady()
	e2 := w.Node("e2", "--runtime", "js", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e1.AwaitNodes(2)
	e1.MustOperate("run", harness.SourceDir(t, "a.js", harness.Returning("here")), "--name", "one", "--max", "1", "--prefer", "node=e1")
	e2.AwaitRunning("one", 1, "e2")
	w.Cut("e1", "e2")
	e2.AwaitRunning("one", 1, "e1")
	e1.WantCall("one/", 200, "here")
	stop := e2.KeepCalling(1, "one/", "here")
	w.Heal("e1", "e2")
	e2.AwaitRunning("one", 0, "e1")
	stop()
}
