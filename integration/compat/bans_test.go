//go:build compat

package compat

import (
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatMarkedBans: an old node holds the ban of a sponsor back, unless it is banned by the same command.
//
//suite:long
func TestCompatMarkedBans(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMarkedBans, seventhRelease)
}

func checkMarkedBans(t *testing.T, old release) {
	laptop := harness.NewNode(t, "laptop")
	laptop.Binary = old.binary
	laptop.Start().AwaitReady().MustPut("History", "old\n")
	server := harness.NewNode(t, "server", "--join", laptop.Address).Start().AwaitReady()
	office := harness.NewNode(t, "office", "--join", laptop.Address)
	office.Binary = old.binary
	office.Start().AwaitReady()
	pi := harness.NewNode(t, "pi", "--join", laptop.Address).Start().AwaitReady()
	harness.AwaitEqual(t, laptop, server, office, pi)
	server.AwaitNodes(4)

	server.AwaitOutput("have not announced that they support this: office", "network", "ban", "laptop", "--yes")
	if out := server.MustOperate("network", "ban", "pi"); strings.Contains(out, "rollbacks") {
		t.Errorf("an ordinary ban says: %s", out)
	}
	laptop.MustPut("Later", "still a member\n")
	harness.AwaitEqual(t, laptop, server, office)
	office.AwaitNodes(3)

	office.Stop()
	office.Binary = ""
	office.Start().AwaitReady()
	server.AwaitOutput("add --yes", "network", "ban", "laptop")
	server.WantOutput(0, "ends rollbacks", "network", "ban", "laptop", "--yes")
	office.AwaitNodes(2)
	laptop.MustPut("Loot", "by the thief\n")
	server.MustPut("Plans", "new\n")
	harness.AwaitEqual(t, server, office)
	office.AwaitStatus(http.StatusNotFound, "/Loot.md", "")
	laptop.AwaitStatus(http.StatusNotFound, "/Plans.md", "")

	// The office has only met the ban, and enforces the capability too.
	late := harness.NewNode(t, "late", "--join", office.Address)
	late.Binary = old.binary
	late.Start().AwaitOutput(`the mesh uses "marked-bans"`, "doctor")
	wantShutOut(t, old, server, office)
}
