//go:build compat

package integration

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"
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
		n := w.storedNode(dir, host).restartAs(later.binary)
		eventually(t, "the search index", func() error { return n.get("search?q=heirloom", &struct{}{}) })
		n.stop()
	}
	keepStored(t, dir, first.commit+"-opened-by-"+later.commit)
	checkStoredMesh(t, dir)
}

func keepStored(t *testing.T, dir, name string) {
	archive := "testdata/stored/" + name + ".tar.gz"
	if _, err := os.Stat(archive); *update && err != nil {
		tool(t, ".", "tar", "--numeric-owner", "-czf", archive, "-C", dir, ".")
	}
}

// joinToken returns a token that stays valid in stored data.
func (n *node) joinToken() string {
	var issued struct{ Token string }
	noError(n.t, json.Unmarshal([]byte(n.asOperator("token", "--ttl", "876000h", "--json")), &issued))
	return issued.Token
}

// recordMesh makes a stored mesh with a release.
func recordMesh(t *testing.T, r release) (dir string) {
	w, dir := storedNetwork(t), t.TempDir()
	e1 := w.storedNode(dir, "e1").restartAs(r.binary)
	join := func(dir, host string) *node {
		n := w.storedNode(dir, host)
		n.binary = r.binary
		n.start("--join", w.ip("e1")+":8000", "--token", e1.joinToken()).awaitReady()
		n.mustPut("By-"+host, "heirloom of "+host+"\n")
		awaitEqual(t, e1, n)
		return n
	}
	e2 := join(dir, "e2")
	for _, gone := range [][2]string{{"e3", "ban"}, {"e4", "forget"}} { // one at a time, so that e1 stays the only voter
		e2.stop()
		join(t.TempDir(), gone[0]).stop()
		e1.command("network", gone[1], gone[0], "--data", e1.dir)
	}
	names := []string{"Plain", "Team/Grüße", "Old", "Deleted", "Conflict"}
	if r.commit == firstRelease {
		names = append(names, "_Sidebar", "_templates/Daily", "registry/Docker", "register")
	}
	for _, name := range names {
		e1.mustPut(name, "heirloom\n")
	}
	e1.mustPut("Plain", "# Plain\n\nAn heirloom, #tagged, with [[Conflict]] and [[Wanted]].\n")
	e1.mustPut("Windows", "heirloom\r\nsecond line\r\n")
	e1.command("page", "mv", "Old", "Renamed")
	e1.command("page", "rm", "Deleted")
	file := bytes.Repeat([]byte("two chunks\n"), 100_000)
	e1.putFile("Team/large.txt", file)
	awaitEqual(t, e1, e2.restartAs(r.binary))
	e2.awaitFile("Team/large.txt", file)
	e2.stop()
	e1.mustPut("Conflict", "heirloom of Ann\n")
	e1.stop()
	e2.restartAs(r.binary).mustPut("Conflict", "heirloom of Bob\n")
	awaitEqual(t, e1.restartAs(r.binary), e2)
	e2.awaitNodes(2)

	stored := storedMesh{Token: e1.joinToken()}
	var tipErr, contentErr error
	if r.commit != firstRelease {
		sameMain(t, patience, nil, e1, e2)
		e2.pushPage("Pushed", "heirloom from git\n")
		e2.mustPut("Last", "heirloom\n")
		awaitEqual(t, e1, e2)
		sameMain(t, patience, map[string]string{"Last": "heirloom\n"}, e1, e2)
		stored.Main, tipErr = e1.tip()
		e1.command("service", "register", "echo", "--address", ":9000", "--id", "stored")
		e1.command("backup", filepath.Join(dir, "e1.backup"), "--data", e1.dir)
	}
	stored.Content, contentErr = e1.content()
	text, err := json.MarshalIndent(stored, "", " ")
	if err := errors.Join(tipErr, contentErr, err, os.WriteFile(filepath.Join(dir, "stored.json"), text, 0o644)); err != nil {
		t.Fatal(err)
	}
	e1.stop()
	e2.stop()
	return dir
}
