//go:build network || compat

package compat

import (
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// checkLosses opens what a release writes about lost saves. recordLosses makes the folder:
//
//	early/e1         a wiki with the open page HR/Pay, and the member e2
//	late/e1          the same after a rule has closed HR, a ban of e2, and one more page
//	late.backup      a backup of that
//	reissued/e1      another wiki, which has lost the page Zulu, and has reissued its later commits
//	reissued.backup  a backup of that
//	stored.json      what it served
//	whole.backup     a backup from before its loss
func checkLosses(t *testing.T, dir string) {
	t.Run("vector", func(t *testing.T) { checkStoredVector(t, dir, "vector", "ACT .*ban") })
	t.Run("trace", func(t *testing.T) { checkStoredVector(t, dir, "search", "ACT +saves") })
	t.Run("reissued", func(t *testing.T) { checkReissued(t, dir, filepath.Join(dir, "reissued")) })
	t.Run("reissued backup", func(t *testing.T) {
		restored := t.TempDir()
		out, err := harness.Run("restore", filepath.Join(dir, "reissued.backup"), "--data", filepath.Join(restored, "e1"))
		if err != nil {
			t.Fatal(err, out)
		}
		checkReissued(t, dir, restored)
	})
}

// checkStoredVector starts the early wiki with one late entry, which alone knows that a rule is lost.
func checkStoredVector(t *testing.T, dir, entry, finding string) {
	n := storedNode(storedNetwork(t), t.TempDir(), "e1")
	harness.NoError(t, harness.MixCopies(n.Dir, filepath.Join(dir, "early", "e1"), filepath.Join(dir, "late", "e1"), entry))
	harness.WantText(t, n.Start().Exchange("", "GET", "/HR/Pay.md", ""), "503 ")
	n.AwaitFinding(finding)
	n.AsOperator("repair", filepath.Join(dir, "late.backup"))
	n.AwaitResponse("/Minutes.md", "heirloom")
	n.AwaitStatus(404, "/HR/Pay.md", "")
}

// checkReissued starts the node e1 in the folder parent. Its reissued commits must keep their comments, reach a new
// member, and merge with their originals when the lost page turns up.
func checkReissued(t *testing.T, dir, parent string) {
	w, want := storedNetwork(t), readStored(t, dir)
	e1 := storedNode(w, parent, "e1").Start().AwaitReady()
	got := awaitListed(e1, want.Content)
	harness.NoError(t, harness.Same(got.Pages, want.Content.Pages), harness.Same(got.Digest, want.Content.Digest))
	e2 := storedNode(w, t.TempDir(), "e2").Start("--join", w.IP("e1")+":8000", "--token", joinToken(e1)).AwaitReady()
	wantSame := func() {
		harness.AwaitEqual(t, e1, e2)
		for _, n := range []*harness.Node{e1, e2} {
			for name, page := range want.Content.Pages {
				n.AwaitResponse("/"+name+".md", page.Text)
			}
			n.AwaitFile("map.bin", []byte("a map"))
			n.AwaitResponse("/-/api/v1/comments/Plan", "agreed")
			n.AwaitResponse("/-/api/v1/conflicts", `"items":[]`)
		}
	}
	wantSame()
	e1.AsOperator("repair", filepath.Join(dir, "whole.backup"))
	e2.AwaitStatus(200, "/Zulu.md", "")
	wantSame()
}
