//go:build compat

package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/coedit/coedittest"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestCompatFreshSideFiles(t *testing.T) {
	t.Parallel()
	dir := recordSideFiles(t, buildRelease(t, lastRelease))
	keepStored(t, dir, lastRelease+"-side")
	checkSideFiles(t, lastRelease, dir)
}

// recordSideFiles lets a release write what checkSideFiles opens.
func recordSideFiles(t *testing.T, r release) (dir string) {
	w, dir := storedNetwork(t), t.TempDir()
	e1 := restartAs(storedNode(w, dir, "e1"), r.binary)
	e2 := storedNode(w, dir, "e2")
	e2.Binary = r.binary
	e2.Start("--join", w.IP("e1")+":8000", "--token", joinToken(e1)).AwaitReady()
	e1.AwaitOperator("together", "enable")
	harness.AwaitEqual(t, e1, e2)
	e2.Stop()

	fillForSideFiles(e1)
	stored, err := content(e1)
	harness.NoError(t, err)
	text, err := json.MarshalIndent(storedMesh{Content: stored}, "", " ")
	harness.NoError(t, err)
	harness.NoError(t, os.WriteFile(filepath.Join(dir, "stored.json"), text, 0o644))
	e1.Command("export", filepath.Join(dir, "export"))
	stick := filepath.Join(dir, "stick")
	harness.NoError(t, os.Mkdir(stick, 0o755))
	e1.AsOperator("carry", stick, "--all")

	e1.AsOperator("network", "forget", "e2") // or e1 would wait for news of a takeover at its next start
	head := e1.MustPut("Minutes", emptyMinutes).Commit
	kill := func(context.Context, *coedittest.Tab) { e1.Kill() }
	typeTogether(e1, "Minutes", head, browserAt(e1, "", "Ann"), browserAt(e1, "", "Bob"), kill)
	return dir
}

// fillForSideFiles saves a history, and names, files and an order that an import gets right only by the manifest.
func fillForSideFiles(n *harness.Node) {
	for _, name := range []string{"Plain", "Team/Grüße", "Con", "a:b", "_Sidebar", "Old", "Deleted", "Handbook/Appendix", "Handbook/Start"} {
		n.MustPut(name, "heirloom in "+name+"\n")
	}
	n.MustPut("Plain", "heirloom\r\nsecond line\r\n")
	n.Command("page", "mv", "Old", "Renamed")
	n.Command("page", "rm", "Deleted")
	n.PutFile("Team/long.txt", bytes.Repeat([]byte("more than one block of the encryption\n"), 2000))
	n.PutFile("page.html", []byte("<h1>stays a file</h1>"))
	timing.Eventually(n.T, "the pages are arranged", func() error {
		return harness.Same(n.Exchange("", "POST", "order", `{"path": "Handbook/Start", "before": "Handbook/Appendix"}`), "204 ")
	})
}
