package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// putFiles writes files of a synced folder, given by their names and texts.
func putFiles(t *testing.T, dir string, namesAndTexts ...string) {
	t.Helper()
	for i := 0; i < len(namesAndTexts); i += 2 {
		file := filepath.Join(dir, namesAndTexts[i])
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(namesAndTexts[i+1]), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

func renameIn(t *testing.T, dir, from, to string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, to)), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(dir, from), filepath.Join(dir, to)); err != nil {
		t.Fatal(err)
	}
}

func TestOtherCapitalsOfClosedNameAreRefused(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	eve := o.operator.addUser("eve", api.RoleEditor)
	o.hana.create("Open", "text")
	const item = `{"source": "x", "items": [{"path": "hr/Review", "text": "4000"}, {"path": "Fine", "text": "a"}]}`
	o.hana.want(409, "PUT", "pages/hr/Review", `{"text": "4000"}`, `"code":"other_capitals"`, `"to":"HR/Review"`)
	o.hana.want(409, "PUT", "pages/Hr", `{"text": "4000"}`, `"to":"HR"`)
	o.hana.want(409, "POST", "move", `{"from": "Open", "to": "hr/Open", "confirm": true}`, `"to":"HR/Open"`)
	o.hana.want(409, "PUT", "/-/files/hr/pay.txt", "4000", `"to":"HR/pay.txt"`)
	o.hana.want(200, "POST", "import/items", item, `"outcome":"failed"`, "“HR/Review”", `"outcome":"created"`)
	o.operator.want(200, "POST", "import", `{"path": "hr/Review", "text": "4000"}`, `"failed":1`, "“HR/Review”")

	// An outsider cannot tell the other spelling from the closed one.
	closed := eve.want(403, "PUT", "pages/HR/Review", `{"text": "a"}`)
	closed, _, _ = strings.Cut(strings.ReplaceAll(closed, "HR/", "hr/"), "request_id")
	eve.want(403, "PUT", "pages/hr/Review", `{"text": "a"}`, closed)
	eve.want(403, "PUT", "/-/files/hr/pay.txt", "a")
	if told := eve.want(200, "POST", "import/items", item, "may not write"); strings.Contains(told, "HR") {
		t.Errorf("an outsider is told %s, want no closed name", told)
	}
	eve.lacks("/hr/Review?edit", "HR")
	o.root.lacks("pages", "hr/", "Hr")

	o.operator.restrict("hr", "users", "users") // now the spelling is meant
	eve.create("hr/Review", "a")
}

func TestExistingNameInOtherCapitalsGoesOnWorking(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("pay/Old", "a")
	o.hana.create("Pay/Start", "a")
	o.operator.restrict("Pay", "hana", "hana")
	o.hana.overwrite("pay/Old", "b")
	o.hana.want(201, "PUT", "/-/files/pay/Old/picture.png", "a")
	o.hana.want(409, "PUT", "pages/pay/New", `{"text": "a"}`)
	o.hana.want(200, "DELETE", "pages/pay/Old?base=current", "")
	o.hana.want(200, "POST", "restore", `{"path": "pay/Old"}`)
	o.hana.wantSource("pay/Old", "b")
}

func TestSyncedFolderHoldsOtherCapitals(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := newOffice(t, Config{Folders: []string{dir}})
	o.hana.create("Note", "some words\n")
	o.hana.create("Last", "other text\n")
	o.operator.await("doctor", "2 files, equal to the wiki")
	putFiles(t, dir, "hr/Review.md", "4000\n")
	o.operator.await("doctor", "the closed name is “HR/Review”")
	renameIn(t, dir, "Note.md", "hr/Note.md")
	o.operator.await("doctor", "not synced: 2 files")
	if err := os.Remove(filepath.Join(dir, "Last.md")); err != nil {
		t.Fatal(err)
	}
	o.hana.await("pages/Last", `"status":404`) // by now, the page of a vanished file is deleted
	o.hana.wantSource("Note", "some words\n")
	o.root.lacks("pages", "hr/")
	renameIn(t, dir, "hr", "HR")
	o.hana.await("pages/HR/Review", "4000")
	o.hana.await("pages/HR/Note", "some words")
}

func TestSyncedFolderHoldsDuplicatesThatBypassARule(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := newOffice(t, Config{Folders: []string{dir}})
	o.operator.restrict("Pay", "admins", "admins")
	o.operator.restrict("Budget.xlsx", "admins", "admins")
	o.root.enter("Pay", "4000")
	o.root.enter("-/files/Budget.xlsx", "5000")
	o.root.enter("Chapter", "one")
	o.operator.await("doctor", "3 files, equal to the wiki")
	putFiles(t, dir, "Pay 2.md", "4100\n", "Budget copy.xlsx", "5100", "Chapter 2.md", "two\n", "HR 2.md", "beside a closed folder\n")
	o.hana.await("pages/Chapter%202", "two")
	o.hana.await("pages/HR%202", "beside a closed folder")
	o.operator.await("doctor", "a copy of Pay.md, which fewer people may read")
	o.operator.await("doctor", "a copy of Budget.xlsx, which fewer people may read")
	o.root.lacks("pages", "Pay 2")
	o.root.lacks("files", "Budget copy")
}

func TestNewNameTakesNoLinks(t *testing.T) {
	const before = "[[Prices]] [[Prices#Tea|tea]] [all](Prices) ![[Prices]] [[Wanted]] `[[Prices]]`"
	const kept = "[[Shop/Prices|Prices]] [[Shop/Prices#Tea|tea]] [all](../Shop/Prices) ![[Shop/Prices]] [[Wanted]] `[[Prices]]`"
	for way, create := range map[string]func(o office, eve caller, dir string){
		"save": func(_ office, eve caller, _ string) { eve.create("Prices", "new") },
		"rename": func(_ office, eve caller, _ string) {
			eve.create("Draft", "new")
			if told := eve.want(201, "POST", "move", `{"from": "Draft", "to": "Prices", "update_links": true}`); strings.Contains(told, "no longer") {
				eve.t.Errorf("the mover is told %s, want no broken link", told)
			}
		},
		"import": func(_ office, eve caller, _ string) {
			eve.want(200, "POST", "import/items", `{"source": "x", "items": [{"path": "Prices", "text": "new"}]}`)
		},
		"history": func(o office, _ caller, _ string) {
			o.operator.want(200, "POST", "import", `{"path": "Prices", "text": "new"}`)
		},
		"synced folder": func(o office, _ caller, dir string) { putFiles(o.root.t, dir, "Prices.md", "new") },
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			o := newOffice(t, Config{Folders: []string{dir}})
			eve := o.operator.addUser("eve", api.RoleEditor)
			o.operator.restrict("Rules", "users", "admins")
			o.root.enter("Shop/Prices", "## Tea")
			o.root.enter("Rules/Offers", before)
			o.root.enter("HR/Secret", before)
			o.operator.await("doctor", "3 files, equal to the wiki")
			create(o, eve, dir)
			eve.await("/Prices.md", "new")
			o.root.wantSource("Rules/Offers", kept)
			o.root.wantSource("HR/Secret", kept)
			o.root.want(200, "GET", "history/Rules/Offers", "", `"author":"erwik"`)
		})
	}
}

func TestNewNameTakesNoLinksByOtherRoutes(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.enter("Far/Away/Fees", "---\naliases: [Costs, Dues]\n---\n")
	o.hana.enter("-/files/Shop/a.png", "a")
	o.hana.enter("Plan", "a")
	o.hana.enter("Offers", "[[Costs]] [[Dues]] ![[a.png]] [[Plan]]")
	o.hana.want(201, "POST", "move", `{"from": "Plan", "to": "Aims", "update_links": false}`)
	o.hana.enter("Costs", "---\naliases: [Dues]\n---\n")
	o.hana.enter("-/files/a.png", "b")
	o.hana.enter("Plan", "b")
	o.hana.wantSource("Offers", "[[Far/Away/Fees|Costs]] [[Far/Away/Fees|Dues]] ![[Shop/a.png]] [[Aims|Plan]]")
}

func TestRefusedImportChangesNoLink(t *testing.T) {
	o := newRuledOffice(t)
	o.root.enter("Shop/Rules", "a")
	o.root.enter("Start", "[[Rules]]")
	o.hana.send("POST", "import/items", `{"source": "x", "items": [{"path": "Rules", "text": "new"}]}`)
	o.root.want(404, "GET", "pages/Rules", "")
	o.root.wantSource("Start", "[[Rules]]")
}

func TestLinksStayWhereTheNewNameIsMeant(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := newOffice(t, Config{Folders: []string{dir}})

	// A page comes back.
	o.hana.enter("Terms", "a")
	o.hana.enter("Shop/Terms", "b")
	o.hana.enter("Linking", "[[Terms]]")
	o.hana.want(200, "DELETE", "pages/Terms?base=current", "")
	o.hana.want(200, "POST", "restore", `{"path": "Terms"}`)
	o.hana.wantSource("Linking", "[[Terms]]")

	// An import comes in several requests.
	const item = `{"source": "x", "items": [{"path": %q, "text": "[[Prices]]"}]}`
	for _, name := range []string{"Shop/Prices", "Shop/Offers", "Prices"} {
		o.hana.want(200, "POST", "import/items", fmt.Sprintf(item, name))
		o.hana.await("suggest?q="+name, `"`+name+`"`)
	}
	o.hana.wantSource("Shop/Offers", "[[Prices]]")

	// The files of a synced folder are taken in one by one.
	o.operator.await("doctor", "6 files, equal to the wiki")
	vault := t.TempDir()
	for i := range 100 {
		putFiles(t, vault, fmt.Sprintf("A/Note %d.md", i), fmt.Sprint(i, " [[Rates]]"))
	}
	putFiles(t, vault, "0/Deep/Rates.md", "far", "Rates.md", "near")
	if err := os.Rename(vault, filepath.Join(dir, "Vault")); err != nil {
		t.Fatal(err)
	}
	o.operator.await("doctor", "108 files, equal to the wiki")
	o.hana.lacks("recent?limit=500", `"author":"erwik"`)
}
