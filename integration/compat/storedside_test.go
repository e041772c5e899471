//go:build network || compat

package compat

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// eighthRelease is 0.8.0, the minimum.
const eighthRelease = "3922c293"

// checkSideFiles opens what a release writes beside databases and backups. recordSideFiles makes the folder:
//
//	stored.json  what e1 served
//	export       its export
//	stick        its delivery for e2
//	e2           a member that has no page yet
//	e1           killed while a session's journal had unsaved text
func checkSideFiles(t *testing.T, release, dir string) {
	t.Run("stick", func(t *testing.T) { checkStoredStick(t, release, dir) })
	t.Run("export", func(t *testing.T) { checkStoredExport(t, dir) })
	t.Run("journal", func(t *testing.T) { checkStoredJournal(t, dir) })
}

func checkStoredStick(t *testing.T, release, dir string) {
	e2 := storedNode(storedNetwork(t), dir, "e2").Start().AwaitReady()
	before, err := content(e2)
	harness.NoError(t, err, harness.Same(len(before.Pages)+len(before.Files), 0))
	if release == eighthRelease {
		e2.AsOperator("carry", filepath.Join(dir, "stick"))
	} else {
		carryFromOutdated(e2, filepath.Join(dir, "stick"), "e1")
	}
	want := readStored(t, dir)
	awaitListed(e2, want.Content)
	wantStored(e2, want)
}

// carryFromOutdated reads a stick, and wants the command to say that nothing goes back to its writer.
func carryFromOutdated(n *harness.Node, stick, writer string) {
	out, err := n.Operate("carry", stick)
	const why = ", because it runs a release before 0.8.0: replace its binary with a current one; its saves are kept"
	harness.NoError(n.T, harness.Holds(out, "nothing for "+writer+why), harness.Same(harness.ExitStatus(err), 1))
}

func checkStoredExport(t *testing.T, dir string) {
	n := storedNode(storedNetwork(t), t.TempDir(), "e3").Start().AwaitReady()
	n.AsOperator("import", filepath.Join(dir, "export"))
	want := readStored(t, dir).Content
	got := awaitListed(n, want)
	for name, page := range want.Pages {
		head := page.History.Items[slices.IndexFunc(page.History.Items, func(r storedRevision) bool { return r.Commit == page.Heads[0] })]
		imported := got.Pages[name].History.Items[0]
		if got.Pages[name].Text != page.Text || imported.Author != head.Author || imported.Time != head.Time {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got.Pages[name], page)
		}
	}
	arranged := features{Options: featureOptions{Order: true}, Chapters: []string{"Start", "Appendix"}}
	timing.Eventually(t, "the order", func() error { return arranged.checkOrder(n) })
}

// awaitListed returns the content of a node once it has the wanted names of pages, and the wanted files.
func awaitListed(n *harness.Node, want storedContent) (got storedContent) {
	timing.Eventually(n.T, "all pages and files", func() (err error) {
		got, err = content(n)
		sameNames := harness.Same(slices.Sorted(maps.Keys(got.Pages)), slices.Sorted(maps.Keys(want.Pages)))
		return errors.Join(err, sameNames, harness.Same(got.Files, want.Files))
	})
	return got
}

func checkStoredJournal(t *testing.T, dir string) {
	e1 := storedNode(storedNetwork(t), dir, "e1").Start().AwaitReady()
	harness.NoError(t, harness.Same(e1.RawText("Minutes"), emptyMinutes))
	e1.Stop() // which saves
	e1.Address = ":8000"
	harness.NoError(t, checkSharedSave(e1.Start().AwaitReady(), "", "Minutes", "Ann", "Bob"))
}
