//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatAppNeedsAllNodesUpgraded: the minimum release would take an app for a service that is not deployed.
func TestCompatAppNeedsAllNodesUpgraded(t *testing.T) {
	t.Parallel()
	minimum := buildRelease(t, eighthRelease)
	w := harness.NewNetwork(t, "office", "laptop")
	office := restartAs(w.Node("office", "--runtime", "js"), "")
	laptop := restartAs(w.Node("laptop", "--join="+w.IP("office")+":8000"), minimum.binary)
	office.AwaitNodes(2)
	run := []string{"run", harness.SourceDir(t, "hello.js", harness.Returning("Hello")) + "/hello.js", "--host", "hello." + harness.Domain}
	office.WantRefusal("laptop", run...)
	laptop.MustPut("Rota", "Monday: Ann\n")
	harness.AwaitEqual(t, office, laptop)

	restartAs(laptop, "")
	office.AwaitCommand("no node of the mesh can go back.*is ready", run...)
	harness.AwaitEqual(t, office, laptop)
	laptop.WantCall("hello/", 401, "behind the wiki's login")

	laptop.Stop()
	laptop.Binary = minimum.binary
	laptop.Start()
	office.AwaitFinding(`note +joins: .*"laptop": it lacks "mesh-9"`)
}
