//go:build compat

package compat

import (
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatFreshRestoredWiki(t *testing.T) {
	t.Parallel()
	dir := recordRestoredWiki(t, buildRelease(t, fourthRelease))
	keepStored(t, dir, fourthRelease+"-restored")
	checkRestoredWiki(t, dir)
}

// recordRestoredWiki lets a release write what checkRestoredWiki opens.
func recordRestoredWiki(t *testing.T, r release) (dir string) {
	w, dir := storedNetwork(t), t.TempDir()
	backup := filepath.Join(t.TempDir(), "backup")
	lost := restartAs(storedNode(w, t.TempDir(), "e4"), r.binary)
	lost.MustPut("Plan", "heirloom before the backup\n")
	lost.MustPut("Untouched", "heirloom\n")
	lost.PutFile("map.bin", []byte("a map"))
	lost.AsOperator("backup", backup)
	lost.Stop()

	e1 := storedNode(w, dir, "e1")
	e1.Binary = r.binary
	e1.AsOperator("restore", backup, "--as-new")
	e1.Start().AwaitReady()
	e1.MustPut("Plan", "heirloom after the restore\n", "current")
	stored, err := content(e1)
	harness.NoError(t, err)
	writeNotes(t, dir, "stored.json", storedMesh{Content: stored})

	e2 := storedNode(w, dir, "e2")
	e2.Binary = r.binary
	joinThrough(w, e1, e2)
	e1.AwaitNodes(2)
	e2.AwaitBody("status", `"staged":2,`) // it has asked for the history, and cannot accept it
	e2.AwaitBody("status", `"pages":0,`)
	e2.Stop()
	e1.Stop()
	return dir
}
