//go:build compat

package compat

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatFreshOfflineSaves(t *testing.T) {
	t.Parallel()
	dir := recordOfflineSaves(t, buildRelease(t, seventhRelease), buildRelease(t, eighthRelease))
	keepStored(t, dir, seventhRelease+"-offline")
	checkOfflineSaves(t, dir)
}

// recordOfflineSaves lets two releases write what checkOfflineSaves opens.
func recordOfflineSaves(t *testing.T, old, newer release) (dir string) {
	w, dir := storedNetwork(t), t.TempDir()
	e1 := restartAs(storedNode(w, dir, "e1"), old.binary)
	e2 := storedNode(w, dir, "e2")
	e2.Binary = old.binary
	joinThrough(w, e1, e2)
	e1.MustPut("Rota", "Monday: Ann\n\nFriday: Bob\n")
	e1.MustPut("Obsolete", "to be deleted\n")
	notes := storedOffline{Colleague: addUser(e1, "ann", "editor")}
	harness.AwaitEqual(t, e1, e2)
	e1.Stop()
	early := filepath.Join(dir, "early")
	harness.NoError(t, os.Mkdir(early, 0o755))
	harness.NoError(t, harness.CopyData(filepath.Join(early, "e1"), e1.Dir))

	e2.Send(notes.Colleague, "PUT", "pages/Rota", `{"text": "Monday: Ann\n\nFriday: Cem\n", "base": ["current"]}`)
	e2.Send(notes.Colleague, "PUT", "pages/Trip", `{"text": "written on the train\n"}`)
	e2.Send(notes.Colleague, "DELETE", "pages/Obsolete?base=current", "")
	e2.Send(notes.Colleague, "POST", "comments/Trip", `{"text": "No signal"}`)
	e2.Send(notes.Colleague, "PUT", "/-/files/ticket.txt", "a ticket")
	stick := filepath.Join(dir, "stick")
	harness.NoError(t, os.Mkdir(stick, 0o755))
	e2.AsOperator("carry", stick, "--all")
	e2.Stop()

	restartAs(e1, newer.binary)
	e1.AsOperator("network", "forget", "e2") // or it would hold the newer feature back
	notes.Contractor = addContractor(e1)
	e1.Send(notes.Colleague, "PUT", "pages/Rota", `{"text": "Monday: Dora\n\nFriday: Bob\n", "base": ["current"]}`)
	e1.Stop()
	writeNotes(t, dir, "offline.json", notes)
	return dir
}
