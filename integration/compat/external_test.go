//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatExternalUsers: an old node holds the first external user back, and is shut out afterwards.
//
//suite:long
func TestCompatExternalUsers(t *testing.T) {
	t.Parallel()
	withReleases(t, checkExternalUsers, seventhRelease)
}

func checkExternalUsers(t *testing.T, old release) {
	office := harness.NewNode(t, "office")
	office.Binary = old.binary
	office.Start().AwaitReady().MustPut("History", "old\n")
	server := harness.NewNode(t, "server", "--join", office.Address).Start().AwaitReady()
	server.MustOperate("user", "add", "ann", "--role", "editor")
	harness.AwaitEqual(t, office, server)

	const refusal = "have not announced that they confine external users: office"
	server.AwaitOutput(refusal, "user", "invite", "eve", "--role", "editor", "--external", "--yes")
	server.WantOutput(1, refusal, "user", "set", "ann", "--external", "--yes")

	office.Stop()
	office.Binary = ""
	office.Start().AwaitReady()
	server.AwaitOutput("add --yes", "user", "add", "eve", "--role", "editor", "--external")
	server.WantOutput(0, "ends rollbacks", "user", "add", "eve", "--role", "editor", "--external", "--yes")
	office.AwaitOutput("editor,external", "user", "ls")

	late := harness.NewNode(t, "late", "--join", office.Address)
	late.Binary = old.binary
	late.Start().AwaitOutput(`the mesh uses "external-users"`, "doctor")
	wantShutOut(t, old, server, office)
}
