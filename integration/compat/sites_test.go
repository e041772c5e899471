//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatStatedSites: the last release passes statements on, votes beside nodes that make them, and opens a data
// directory that has stored some.
//
//suite:long
func TestCompatStatedSites(t *testing.T) {
	t.Parallel()
	withReleases(t, checkStatedSites, supportedReleases...)
}

func checkStatedSites(t *testing.T, old release) {
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	join := "--join=" + w.IP("e1") + ":8000"
	w.Cut("e2", "e3")
	e1 := restartAs(w.Node("e1"), old.binary)
	e1.MustPut("Home", "Welcome.\n")
	e2 := restartAs(w.Node("e2", join, "--mesh-site=town"), "")
	e3 := restartAs(w.Node("e3", join, "--mesh-site=town"), "")
	e3.AwaitCommand(`e1, e2, e3 +stated as "town", inferred for e1\n`, "network", "sites")
	w.Heal("e2", "e3")
	harness.AwaitVoters(t, e1, 3)

	e3.Args = []string{join}
	restartAs(e3, old.binary)
	e3.PushPage("Pushed", "After the rollback.\n")
	harness.AwaitEqual(t, e1, e2, e3)
	wantNoAlarms(t, e1, e2, e3)
}
