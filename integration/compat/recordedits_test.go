//go:build compat

package compat

import (
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:long
func TestCompatFreshEdits(t *testing.T) {
	t.Parallel()
	dir := recordEdits(t, buildRelease(t, fourthRelease))
	keepStored(t, dir, fourthRelease+"-edits")
	checkEdits(t, dir)
}

// recordEdits lets a release write what checkEdits opens.
func recordEdits(t *testing.T, r release) (dir string) {
	dir = t.TempDir()
	n := restartAs(storedNode(storedNetwork(t), dir, "e1"), r.binary)
	notes := storedEdits{Since: time.Now().Add(-time.Hour).UTC().Format(time.RFC3339)}
	notes.Root = addUser(n, "root", "admin")
	notes.Hana = addUser(n, "hana", "editor")
	notes.Rita = addUser(n, "rita", "editor")
	vandal := addUser(n, "vandal", "editor")
	n.AwaitOperator("access", "set", "HR", "--read", "hana", "--write", "hana", "--yes")

	n.Send(notes.Hana, "PUT", "pages/HR/Layoffs", `{"text": "a plan\n"}`)
	n.Send(notes.Hana, "PUT", "pages/Index", `{"text": "[[HR/Layoffs]]\n"}`)
	n.Send(notes.Hana, "POST", "move", `{"from": "HR/Layoffs", "to": "Plan", "confirm": true}`)
	n.Send(vandal, "POST", "move", `{"from": "Plan", "to": "Junk"}`)
	n.Send(notes.Root, "POST", "undo", fmt.Sprintf(`{"by": "vandal", "since": %q}`, notes.Since))

	var err error
	notes.Shown, err = notes.shownAt(n)
	harness.NoError(t, err)

	// The rule goes for a moment, so that git shows its branch to a visitor.
	n.AsOperator("access", "rm", "HR")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Plan": "a plan\n"}, n)
	notes.Main, err = n.Tip()
	harness.NoError(t, err)
	n.AsOperator("access", "set", "HR", "--read", "hana", "--write", "hana", "--yes")

	notes.Audit, err = notes.auditAt(n)
	harness.NoError(t, err)
	writeNotes(t, dir, "edits.json", notes)
	n.Stop()
	return dir
}
