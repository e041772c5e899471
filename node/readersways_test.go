package node

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// An edit with keep_both lies beside the rename, as after a partition.
func TestEditIsNotCarriedToWiderReaders(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	closed, open := o.hana.create("HR/Draft", "a\n\nb\n"), o.hana.create("Notes", "a\n\nb\n")
	o.hana.move("HR/Draft", "Published")
	o.hana.move("Notes", "HR/Dismissal")
	edit := `{"text": "a\n\nb Bob leaves\n", "base": [%q], "keep_both": true}`
	o.hana.want(201, "PUT", "pages/HR/Draft", fmt.Sprintf(edit, closed), `"path":"HR/Draft"`, "so the edit stays")
	o.hana.create("Notes", "another page")
	o.hana.want(200, "PUT", "pages/Notes", fmt.Sprintf(edit, open))
	o.hana.await("/HR/Dismissal.md", "Bob leaves")
	o.rita.lacks("/Published.md", "Bob")
	o.rita.lacks("history/Notes", "Dismissal")
	o.hana.want(200, "GET", "/HR/Draft", "", "Bob leaves", "so the edit stays at “HR/Draft”")
}

func TestEditIsCarriedOnlyWhereItsAuthorMayWrite(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	edgar := o.operator.addUser("edgar", api.RoleEditor)
	o.operator.restrict("Rules", "users", "hana")
	const edit = `{"text": "pay is 10\n\nand 99 more\n", "base": [%q], "keep_both": true}`
	closed, locked := o.hana.create("Closed", "pay is 10\n"), o.hana.create("Locked", "pay is 10\n")
	o.hana.move("Closed", "HR/Pay")
	o.hana.move("Locked", "Rules/Pay")
	edgar.want(409, "PUT", "pages/Closed", fmt.Sprintf(edit, closed), "where you cannot read it")
	edgar.want(403, "PUT", "pages/Locked", fmt.Sprintf(edit, locked))

	o.hana.create("Closed", "another page\n") // so that the edit is saved, as in a partition
	edgar.want(200, "PUT", "pages/Closed", fmt.Sprintf(edit, closed))
	o.hana.await("history/Closed", "set apart")
	o.hana.want(200, "GET", "pages/Closed", "", `"conflict":true`)
	o.hana.lacks("/HR/Pay.md", "99")

	// An edit without a login, from the other side of a partition.
	base, err := storage.ParseHash(locked)
	if err != nil {
		t.Fatal(err)
	}
	n := o.hana.node
	d := storage.Draft{
		Kind: storage.KindPage, Path: "Locked.md", Content: []byte("pay is 99\n"), Parents: []storage.Hash{base},
		Author: storage.Ident{Name: "hana"},
	}
	if _, err := n.store.Save(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	if err := n.wiki.Pages.CarryEdits(t.Context(), "Locked", n.store.Node()); err != nil {
		t.Fatal(err)
	}
	o.hana.lacks("/Rules/Pay.md", "99")
	o.hana.want(200, "GET", "/Locked", "", "which the author of this edit may not change")
}

func TestNewPagesInClosedFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Guides/One", "a")
	o.hana.create("HR/Cases", "[[Warning]] [[Guides/Two]] [[2026/Carl]]")
	o.hana.await("/-/wanted", `href="/HR/Warning"`)
	o.hana.want(200, "GET", "/HR/Cases", "", `href="/HR/Warning`, `href="/Guides/Two`, `href="/HR/2026/Carl`, "data-closed")
	o.hana.want(200, "GET", "/-/new?beside=HR/Cases", "", `name="in" value="HR"`)
	o.hana.want(200, "GET", "/HR/Warning?edit", "", "Who can read this page: hana and admins.")
	o.hana.want(200, "GET", "/hr/Review?edit", "", "all users and admins", "the closed name is “HR/Review”", "/HR/Review?edit")
	o.rita.lacks("/hr/Review?edit", "HR")
	o.rita.lacks("/HR/Cases?edit", "hana", "data-closed")
	o.hana.lacks("/Guides/One", "data-closed")

	o.operator.restrict("Templates", "hana", "hana")
	o.hana.create("Templates/Letter", "Dear Bob")
	o.hana.want(200, "GET", "/HR/New?edit&template=Letter", "", "Dear Bob")
	o.hana.lacks("/New?edit&template=Letter", "Dear Bob")
	o.hana.want(200, "GET", "/New?edit&template=Letter", "", "rita and new users would gain")
	o.hana.want(200, "GET", "/New?edit&template=Letter&confirm=New", "", "Dear Bob")

	o.root.want(200, "GET", "/HR/Cases", "", "data-closed")
	o.operator.want(204, "DELETE", "access/rules?folder=HR", "")
	o.root.lacks("/HR/Cases", "data-closed", "/HR/Warning")
}

func TestDoctorListsUnusedRules(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.restrict("hr", "hana", "hana")
	o.hana.create("HR/Case", "a")
	o.hana.move("HR/", "People")
	o.operator.want(200, "GET", "doctor", "", `no page has ever stood under the rule for hr"`)
	o.operator.lacks("doctor", "concurrently")
}

func TestImportNamesItsSender(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.root.create("Bonus", "Old\n")
	item := `{"source": "x", "overwrite": true, "items": [{"path": %q, "text": %q, "author": "root"}]}`
	o.hana.want(200, "POST", "import/items", fmt.Sprintf(item, "Bonus", "Approved\n"))
	o.root.want(200, "GET", "history/Bonus", "", `"author":"root","sender":"hana"`)
	for _, path := range []string{"/Bonus?history", "/-/recent?author=hana", "/Bonus?blame"} {
		o.root.want(200, "GET", path, "", "root (sent by hana)")
	}
	o.root.want(200, "GET", "access/audit", "", `"actor":"hana"`, "imported pages")
	o.root.want(200, "GET", "blame/Bonus", "", `"sender":"hana"`)
	o.root.want(200, "POST", "undo", `{"by": "hana", "since": "2001-01-01T00:00:00Z"}`, "reverted")
	o.root.want(200, "GET", "/Bonus.md", "", "Old")

	o.hana.want(200, "POST", "import/items", fmt.Sprintf(item, "HR/Plan", "a\n"))
	o.hana.move("HR/Plan", "Plan")
	o.hana.want(200, "POST", "import/items", fmt.Sprintf(item, "HR/Plan", "Bob leaves\n"), "failed", "rita")
	o.rita.lacks("/Plan.md", "Bob")
}

func TestSyncedFolderKeepsReaders(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := newOffice(t, Config{Folders: []string{dir}})
	rename := func(from, to string) {
		t.Helper()
		if err := os.Rename(filepath.Join(dir, from), filepath.Join(dir, to)); err != nil {
			t.Fatal(err)
		}
	}
	o.hana.create("HR/Plan", "Bob leaves\n")
	o.hana.create("HR/Case", "Carl is ill\n")
	o.hana.create("Last", "other words\n")
	o.operator.await("doctor", "3 files, equal to the wiki")

	rename("HR/Plan.md", "Plan.md")
	o.operator.await("doctor", "erwik page mv HR/Plan Plan --yes")
	o.operator.await("doctor", "not synced: 1 file")
	o.operator.lacks("doctor", "equal to the wiki", "rename or change it")
	if err := os.Remove(filepath.Join(dir, "Last.md")); err != nil {
		t.Fatal(err)
	}
	o.hana.await("pages/Last", `"status":404`) // by now, the page of a vanished file is deleted
	o.hana.want(200, "GET", "pages/HR/Plan", "", "Bob leaves")
	o.rita.want(404, "GET", "pages/Plan", "")
	o.hana.move("HR/Plan", "Plan")
	o.operator.await("doctor", "2 files, equal to the wiki")

	o.hana.create("HR/计划", "公司计划在明年九月关闭武汉办事处。\n")
	o.operator.await("doctor", "3 files, equal to the wiki")
	if err := os.Remove(filepath.Join(dir, "HR/计划.md")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "Aims.md"), []byte("公司计划在明年十月关闭武汉办事处。\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	o.operator.await("doctor", "Aims --yes")
	o.rita.want(404, "GET", "pages/Aims", "")
	o.hana.move("HR/计划", "Aims")

	rename("HR", "People")
	o.hana.await("pages/People/Case", "Carl is ill")
	o.rita.want(404, "GET", "pages/People/Case", "")
}
