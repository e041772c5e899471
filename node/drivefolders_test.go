package node

import (
	"errors"
	"fmt"
	"html"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/wiki/folder"
)

// awaitDirectory waits until a synced folder has just these paths beside its marker. Those of directories end with a slash.
func awaitDirectory(t *testing.T, dir string, want ...string) {
	t.Helper()
	timing.Eventually(t, "the synced folder", func() error {
		var got []string
		err := fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				path += "/"
			}
			if path != "./" && path != folder.MarkerName {
				got = append(got, path)
			}
			return err
		})
		if slices.Sort(got); err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("got %q, want %q", got, want)
		}
		return err
	})
}

func TestEmptyFoldersAreEverywhere(t *testing.T) {
	t.Parallel()
	secret, dir := cluster.NewSecret(), t.TempDir()
	north := newDriveTeam(t, Config{Name: "north", Secret: secret})
	south := north.at(start(t, Config{Name: "south", Secret: secret, Join: []string{north.ann.node.Addr().String()}, Folders: []string{dir}}))
	awaitAll := func(want ...string) {
		t.Helper()
		north.bob.awaitTree(want...)
		south.bob.awaitTree(want...)
		awaitDirectory(t, dir, want...)
	}
	north.bob.put("Acme/Offer.odt", "first")
	north.bob.must(201, "MKCOL", "Acme/Invoices", "")
	awaitAll("Acme/", "Acme/Invoices/", "Acme/Offer.odt")

	north.bobsToken.move("Acme/", "Clients/Acme")
	awaitAll("Clients/", "Clients/Acme/", "Clients/Acme/Invoices/", "Clients/Acme/Offer.odt")

	renameIn(t, dir, "Clients/Acme", "Clients/Apex")
	awaitAll("Clients/", "Clients/Apex/", "Clients/Apex/Invoices/", "Clients/Apex/Offer.odt")

	if err := errors.Join(os.Mkdir(filepath.Join(dir, "Scans"), 0o777), os.Remove(filepath.Join(dir, "Clients/Apex/Invoices"))); err != nil {
		t.Fatal(err)
	}
	awaitAll("Clients/", "Clients/Apex/", "Clients/Apex/Offer.odt", "Scans/")

	north.bob.transfer(201, "MOVE", "Clients/Apex/Offer.odt", "Offer.odt")
	north.bob.must(204, "DELETE", "Scans", "")
	awaitAll("Clients/", "Clients/Apex/", "Offer.odt")

	north.bob.must(204, "DELETE", "Clients", "")
	awaitAll("Offer.odt")
}

func TestEmptyFoldersObeyRules(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.ann.must(201, "MKCOL", "HR", "")
	d.ann.must(201, "MKCOL", "HR/Layoffs", "")
	d.bob.wantTree()
	d.annsToken.want(200, "GET", "/HR", "", "Layoffs")
	d.annsToken.want(200, "GET", "/HR/Layoffs?move", "")
	d.bobsToken.lacks("/-/pages", "HR")
	d.bobsToken.want(404, "GET", "/HR/Layoffs", "")
	for _, path := range []string{"HR/Layoffs", "HR/Missing", "HR", "hr"} {
		d.bob.must(403, "MKCOL", path, "")
		d.bob.must(404, "PROPFIND", path, "", "Depth", "0")
	}
	d.ann.transfer(201, "MOVE", "HR", "People")
	d.bob.wantTree()

	d.annsToken.want(303, "POST", "/People/Layoffs", "action=move&to=People/Plans")
	d.annsToken.want(200, "POST", "move", `{"from": "People/Plans/", "to": "People/Old"}`)
	d.ann.wantTree("People/", "People/Old/")

	eve := d.operator.addExternal("eve", api.RoleEditor).mount()
	d.operator.restrict("Partners/Eve", "eve", "eve")
	eve.wantTree("Partners/", "Partners/Eve/")
	eve.must(201, "PUT", "Partners/Eve/Offer.odt", "first")
}

// restoreFolder presses the buttons that the address of a deleted folder offers.
func (c caller) restoreFolder(name string) {
	c.t.Helper()
	offer := html.UnescapeString(found(c.t, `href="([^"]*deleted-folder[^"]*)"`, c.send("GET", "/"+name, "").Body.String()))
	first := found(c.t, `name="rev" value="(\w+)"`, c.want(200, "GET", offer, ""))
	c.want(303, "POST", "/"+name, "action=restore-folder&rev="+first)
}

func TestDeletedFolderComesBackInOneStep(t *testing.T) {
	t.Parallel()
	for how, deleted := range map[string][]string{
		"at once":      {"Team"},
		"file by file": {"Team/Empty", "Team/Logo.png", "Team/Plan.md", "Team/Sub/Deep.txt", "Team/Sub", "Team"},
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			d := newDriveTeam(t, Config{})
			d.operator.restrict("Team/Closed", "ann", "ann")
			for _, path := range []string{"Team/Plan.md", "Team/Logo.png", "Team/Sub/Deep.txt", "Team/Closed/Pay.md"} {
				d.ann.put(path, "content")
			}
			d.ann.put("Other.md", "![[Team/Logo.png]]")
			d.ann.must(201, "MKCOL", "Team/Empty", "")
			d.ann.must(201, "MKCOL", "Team/Closed/Empty", "")
			d.ann.lock("Team/Closed/Pay.md")
			whole := d.bob.tree("")
			for _, path := range deleted {
				d.bob.must(204, "DELETE", path, "")
			}
			d.bob.wantTree("Other.md")
			d.ann.wantTree("Other.md", "Team/", "Team/Closed/", "Team/Closed/Empty/", "Team/Closed/Pay.md")
			d.bobsToken.restoreFolder("Team")
			d.bob.wantTree(whole...)
		})
	}
}

func TestFolderAndThePageOfItsNameAreApart(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.operator.restrict("Team/Closed", "ann", "ann")
	d.operator.restrict("Fixed/Rules", "users", "admins")
	d.operator.create("Fixed/Rules", "text")
	for _, path := range []string{"Team.md", "Team/Logo.png", "Team/Closed/Pay.md", "Fixed/Free.txt"} {
		d.ann.put(path, "content")
	}
	d.bob.must(403, "DELETE", "Fixed", "")
	d.bob.transfer(201, "MOVE", "Team", "Crew")
	d.bob.wantTree("Crew/", "Crew/Logo.png", "Fixed/", "Fixed/Free.txt", "Fixed/Rules.md", "Team.md")
	d.ann.wantFile("Team/Closed/Pay.md", "content")
	d.bob.transfer(201, "MOVE", "Team.md", "Crew.md")
	d.bob.transfer(201, "MOVE", "Crew.md", "Staff.md")
	d.bob.transfer(201, "COPY", "Crew", "Staff")
	d.bob.must(204, "DELETE", "Staff", "")
	d.bob.wantTree("Crew/", "Crew/Logo.png", "Fixed/", "Fixed/Free.txt", "Fixed/Rules.md", "Staff.md")
}

func TestLostDirectoryKeepsItsEmptyFolders(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	d := newDriveTeam(t, Config{Folders: []string{dir}})
	d.bob.put("Acme/Offer.odt", "first")
	d.bob.put("Acme/Order.odt", "second")
	d.bob.must(201, "MKCOL", "Acme/Invoices", "")
	whole := []string{"Acme/", "Acme/Invoices/", "Acme/Offer.odt", "Acme/Order.odt"}
	awaitDirectory(t, dir, whole...)
	d.operator.await("doctor", "2 files, equal to the wiki")
	if err := os.RemoveAll(filepath.Join(dir, "Acme")); err != nil {
		t.Fatal(err)
	}
	synced := d.bob.node.folders[0]
	timing.Until(t, "the node asks about both files", func() bool { return synced.Status().Gone == 2 })
	synced.Restore()
	awaitDirectory(t, dir, whole...)
	d.bob.wantTree(whole...)
}
