//go:build compat

package compat

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// checkFreshData lets a release write data, and opens it. With -update it adds the archive if testdata/stored
// lacks it; existing ones never change.
func checkFreshData(t *testing.T, r release) {
	dir := recordMesh(t, r)
	keepStored(t, dir, r.commit)
	checkStoredMesh(t, dir)
}

// checkReopenedData is checkFreshData for data that a later release has opened meanwhile.
func checkReopenedData(t *testing.T, first release) {
	later := buildRelease(t, secondRelease)
	dir := recordMesh(t, first)
	keepStored(t, dir, first.commit)
	w := storedNetwork(t)
	for _, host := range []string{"e1", "e2"} {
		n := restartAs(storedNode(w, dir, host), later.binary)
		timing.Eventually(t, "the search index", func() error { return n.Get("search?q=heirloom", &struct{}{}) })
		n.Stop()
	}
	keepStored(t, dir, first.commit+"-opened-by-"+later.commit)
	checkStoredMesh(t, dir)
}

func keepStored(t *testing.T, dir, name string) {
	archive := "../testdata/stored/" + name + ".tar.gz"
	if _, err := os.Stat(archive); *update && err != nil {
		tool(t, ".", "tar", "--numeric-owner", "-czf", archive, "-C", dir, ".")
	}
}

// writeNotes writes a file for readNotes.
func writeNotes(t *testing.T, dir, name string, notes any) {
	t.Helper()
	text, err := json.MarshalIndent(notes, "", " ")
	harness.NoError(t, err)
	harness.NoError(t, os.WriteFile(filepath.Join(dir, name), text, 0o644))
}

// recordMesh makes a stored mesh with a release.
func recordMesh(t *testing.T, r release) (dir string) {
	w, dir := storedNetwork(t), t.TempDir()
	e1 := restartAs(storedNode(w, dir, "e1"), r.binary)
	join := func(dir, host string) *harness.Node {
		n := storedNode(w, dir, host)
		n.Binary = r.binary
		n.Start("--join", w.IP("e1")+":8000", "--token", joinToken(e1)).AwaitReady()
		n.MustPut("By-"+host, "heirloom of "+host+"\n")
		harness.AwaitEqual(t, e1, n)
		return n
	}
	e2 := join(dir, "e2")
	for _, gone := range [][2]string{{"e3", "ban"}, {"e4", "forget"}} { // one at a time, so that e1 stays the only voter
		e2.Stop()
		join(t.TempDir(), gone[0]).Stop()
		e1.Command("network", gone[1], gone[0], "--data", e1.Dir)
	}
	names := []string{"Plain", "Team/Grüße", "Old", "Deleted", "Conflict"}
	if r.commit == firstRelease {
		names = append(names, "_Sidebar", "_templates/Daily", "registry/Docker", "register")
	}
	for _, name := range names {
		e1.MustPut(name, "heirloom\n")
	}
	e1.MustPut("Plain", "# Plain\n\nAn heirloom, #tagged, with [[Conflict]] and [[Wanted]].\n")
	e1.MustPut("Windows", "heirloom\r\nsecond line\r\n")
	e1.Command("page", "mv", "Old", "Renamed")
	e1.Command("page", "rm", "Deleted")
	file := bytes.Repeat([]byte("two chunks\n"), 100_000)
	e1.PutFile("Team/large.txt", file)
	harness.AwaitEqual(t, e1, restartAs(e2, r.binary))
	e2.AwaitFile("Team/large.txt", file)
	e2.Stop()
	e1.MustPut("Conflict", "heirloom of Ann\n")
	e1.Stop()
	restartAs(e2, r.binary).MustPut("Conflict", "heirloom of Bob\n")
	harness.AwaitEqual(t, restartAs(e1, r.binary), e2)
	e2.AwaitNodes(2)

	stored := storedMesh{Token: joinToken(e1)}
	var tipErr, contentErr error
	if r.commit != firstRelease {
		harness.AwaitSameMain(t, timing.Patience, nil, e1, e2)
		e2.PushPage("Pushed", "heirloom from git\n")
		e2.MustPut("Last", "heirloom\n")
		harness.AwaitEqual(t, e1, e2)
		harness.AwaitSameMain(t, timing.Patience, map[string]string{"Last": "heirloom\n"}, e1, e2)
		stored.Main, tipErr = e1.Tip()
		e1.Command("service", "register", "echo", "--address", ":9000", "--id", "stored")
		e1.Command("backup", filepath.Join(dir, "e1.backup"), "--data", e1.Dir)
	}
	stored.Content, contentErr = content(e1)
	text, err := json.MarshalIndent(stored, "", " ")
	if err := errors.Join(tipErr, contentErr, err, os.WriteFile(filepath.Join(dir, "stored.json"), text, 0o644)); err != nil {
		t.Fatal(err)
	}
	e1.Stop()
	e2.Stop()
	return dir
}

// addUser adds a user with the node's own binary, and returns a token.
func addUser(n *harness.Node, name, role string) string {
	n.AsOperator("user", "add", name, "--role", role)
	return n.AsOperator("user", "token", name)
}
