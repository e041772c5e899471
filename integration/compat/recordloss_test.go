//go:build compat

package compat

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatFreshLosses(t *testing.T) {
	t.Parallel()
	dir := recordLosses(t, buildRelease(t, lastRelease))
	keepStored(t, dir, lastRelease+"-losses")
	checkLosses(t, dir)
}

// recordLosses lets a release write what checkLosses opens.
func recordLosses(t *testing.T, r release) (dir string) {
	dir = t.TempDir()
	recordVectors(t, r, dir)
	recordReissued(t, r, dir)
	return dir
}

func recordVectors(t *testing.T, r release, dir string) {
	w, late := storedNetwork(t), filepath.Join(dir, "late")
	e1 := restartAs(storedNode(w, late, "e1"), r.binary)
	e2 := storedNode(w, t.TempDir(), "e2")
	e2.Binary = r.binary
	e2.Start("--join", w.IP("e1")+":8000", "--token", joinToken(e1)).AwaitReady()
	e1.MustPut("HR/Pay", "salaries\n")
	e1.AwaitOperator("access", "set", "Board", "--read", "users", "--write", "users", "--yes")
	e2.Stop()
	e1.Stop()
	harness.NoError(t, harness.CopyData(filepath.Join(dir, "early"), late))

	restartAs(e1, r.binary)
	e1.AsOperator("access", "set", "HR", "--read", "users", "--write", "users", "--yes")
	e1.AsOperator("network", "ban", "e2")
	e1.MustPut("Minutes", "heirloom\n")
	e1.AwaitResponse("/-/api/v1/search?q=heirloom", "Minutes")
	e1.Stop() // first, or the vector could count a record that the node has written by itself after the backup
	e1.AsOperator("backup", filepath.Join(dir, "late.backup"))
}

func recordReissued(t *testing.T, r release, dir string) {
	n := restartAs(storedNode(storedNetwork(t), filepath.Join(dir, "reissued"), "e1"), r.binary)
	n.MustPut("Home", "first\n")
	n.MustPut("Gone", "first\n")
	n.PutPageToLose()
	n.MustPut("Home", "second\n", "current")
	n.MustPut("Draft", "plan\n")
	n.Send("", "POST", "comments/Draft", `{"text": "agreed"}`)
	n.Command("page", "mv", "Draft", "Plan")
	n.MustPut("Draft", "another page\n", "current") // so its name does not lead the comment to its page
	n.Command("page", "rm", "Gone")
	n.PutFile("map.bin", []byte("a map"))
	n.AsOperator("backup", filepath.Join(dir, "whole.backup"))
	n.LosePage()
	harness.WantText(t, n.AsOperator("repair", "--accept-loss"), "saved again")
	n.MustPut("Plan", "better plan\n", "current")
	n.AwaitResponse("/-/api/v1/search?q=better", "Plan")

	stored, err := content(n)
	harness.NoError(t, err)
	text, err := json.MarshalIndent(storedMesh{Content: stored}, "", " ")
	harness.NoError(t, err, os.WriteFile(filepath.Join(dir, "stored.json"), text, 0o644))
	n.AsOperator("backup", filepath.Join(dir, "reissued.backup"))
	n.Stop()
	harness.NoError(t, os.RemoveAll(filepath.Join(n.Dir, "damaged"))) // it is large, and no release reads it
}
