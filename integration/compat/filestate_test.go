//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatFileState: a release that does not say whether it has all files is never taken to have them, and does not
// take a node that fetches for a small one.
//
//suite:long
func TestCompatFileState(t *testing.T) {
	t.Parallel()
	withReleases(t, checkFileState, seventhRelease)
}

func checkFileState(t *testing.T, r release) {
	old := harness.NewNode(t, "old")
	old.Binary = r.binary
	old.Start().AwaitReady()
	current := harness.NewNode(t, "current", "--join", old.Address).Start().AwaitReady()
	scan := harness.RandomBytes(100_000)
	current.PutFile("scan.pdf", scan)
	old.AwaitFile("scan.pdf", scan)
	current.AwaitOutput("same pages; it is not known whether it has all files", "status")
	current.AwaitBody("/-/nodes?part=state", "Pages on 2 nodes, files on at least 1")
	current.WantOutput(1, "no answer from old: .*older than 0.8.0", "network", "safe-to-remove")

	// A file stays missing at current, since its only holder is gone.
	current.Stop()
	old.Stop()
	old.Start("--file-space", "0").AwaitReady()
	laptop := harness.NewNode(t, "laptop", "--join", old.Address).Start().AwaitReady()
	laptop.PutFile("talk.mp4", harness.RandomBytes(100_001))
	harness.AwaitEqual(t, old, laptop)
	laptop.Stop()
	old.AsOperator("network", "forget", "laptop")
	current.Start().AwaitReady()
	current.AwaitOutput(`"fetching": [`+"\n"+`      "current"`, "status", "--json")
	harness.AwaitEqual(t, old, current)
	old.AwaitFinding("ok +files: these nodes report no lack of room: current")
}
