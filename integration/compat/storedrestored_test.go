//go:build network || compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// checkRestoredWiki opens a wiki that a release without vouchers has restored under a new key. recordRestoredWiki
// makes the folder:
//
//	e1           the restored node, with one later save
//	stored.json  what it served
//	e2           a member that is stuck without pages, since nobody has vouched for the lost node
func checkRestoredWiki(t *testing.T, dir string) {
	w, want := storedNetwork(t), readStored(t, dir)
	e2 := storedNode(w, dir, "e2").Start().AwaitReady()
	before, err := content(e2)
	harness.NoError(t, err, harness.Same(len(before.Pages)+len(before.Files), 0))

	e1 := storedNode(w, dir, "e1").Start().AwaitReady()
	newcomer := joinThrough(w, e2, storedNode(w, t.TempDir(), "e3"))
	harness.AwaitEqual(t, e1, e2, newcomer)
	for _, n := range []*harness.Node{e1, e2, newcomer} {
		awaitListed(n, want.Content)
		wantStored(n, want)
	}

	e2.MustPut("Untouched", "edited at last\n")
	texts := map[string]string{"Plan": "heirloom after the restore\n", "Untouched": "edited at last\n"}
	harness.AwaitSameMain(t, timing.Patience, texts, e1, e2, newcomer)
	e1.AwaitOperator("doctor")
	e2.AwaitOperator("doctor")
}
