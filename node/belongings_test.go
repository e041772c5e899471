package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// share adds somebody in the dialog of a page, and agrees to its question, if it has one.
func (c caller) share(name, changes string) {
	c.t.Helper()
	shown := formIn(c.want(200, "GET", dialogOf(name), ""))
	if w := c.send("POST", dialogOf(name), changes+"&"+shown.Encode()); w.Code != 200 {
		c.agree(name, w.Body.String())
	}
}

// wantRights compares the people who may read and write a page.
func (c caller) wantRights(name, readers, writers string) {
	c.t.Helper()
	got := decoded[api.Rights](c.t, c.want(200, "GET", "access/check?page="+name, ""))
	if fmt.Sprint(got.Readers, got.Writers) != fmt.Sprintf("[%s] [%s]", readers, writers) {
		c.t.Errorf("%s has the readers %v and the writers %v, want [%s] and [%s]", name, got.Readers, got.Writers, readers, writers)
	}
}

func TestSharingAddsToTheRuleAbove(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	for _, name := range []string{"carl", "dora", "emil"} {
		o.operator.addUser(name, api.RoleEditor)
	}
	board := func(readers ...string) {
		o.operator.want(200, "PUT", "access/rules", fmt.Sprintf(`{"folder": "Board", "read": ["%s"], "write": ["users"]}`, strings.Join(readers, `", "`)))
	}
	board("hana", "carl", "emil")
	for _, name := range []string{"Board/Added", "Board/Lowered", "Board/Unchanged"} {
		o.root.create(name, "text")
	}
	o.root.share("Board/Added", "add=dora&level=read")
	o.root.share("Board/Lowered", "level:emil=none&add=dora&level=write")
	o.root.share("Board/Unchanged", "")
	o.root.wantRights("Board/Added", "carl dora emil hana root", "carl emil hana root")
	o.root.want(200, "GET", dialogOf("Board/Added"), "", "follows the rule above it, with the changes made here")
	o.root.want(200, "GET", "access/rules", "", `"adds":["dora"]`)
	o.root.lacks("access/rules", "Unchanged", "concurrently")

	board("hana", "emil", "rita")
	o.root.wantRights("Board/Added", "dora emil hana rita root", "emil hana root")
	o.root.wantRights("Board/Lowered", "dora hana root", "dora hana root")
	o.root.share("Board/Added", "level:dora=none")
	o.root.lacks("access/rules", "Added")

	o.root.create("Private", "text")
	o.root.share("Private", "add=dora&level=write&only=on")
	o.operator.restrict("/", "everyone", "users")
	o.root.wantRights("Private", "dora root", "dora root")
}

func TestContractorKeepsARenamedFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	gus := o.operator.addExternal("gus", api.RoleEditor)
	first := o.hana.create("Clients/Acme/Plan", "one\n\ntwo\n")
	o.root.share("Clients/Acme", "add=gus&level=write")
	gus.comment("Clients/Acme/Plan", "when do we start?", "")

	o.hana.want(201, "POST", "move", `{"from": "Clients/Acme/", "to": "Clients/Birch"}`, `"rules":["Clients/Birch"]`)
	gus.want(307, "GET", "/Clients/Acme/Plan", "", "/Clients/Birch/Plan")
	gus.want(200, "GET", "history/Clients/Birch/Plan", "", first)
	gus.want(200, "GET", "comments/Clients/Birch/Plan", "", "when do we start?")
	gus.want(200, "PUT", "pages/Clients/Acme/Plan", fmt.Sprintf(`{"text": "one\n\nthree\n", "base": [%q]}`, first), `"path":"Clients/Birch/Plan"`)
	gus.want(403, "PUT", "pages/Clients/Acme/New", `{"text": "a"}`)
	o.root.want(200, "GET", "access/rules", "", `"is_vacated":true`)

	o.hana.want(201, "POST", "move", `{"from": "Clients/Birch/", "to": "Clients/Acme"}`)
	gus.overwrite("Clients/Acme/Plan", "four")
	o.hana.want(200, "GET", "/Clients/Birch/Bid?edit", "", "Who can read this page: all users and admins.")
	o.hana.create("Clients/Birch/Bid", "for another client")
	gus.want(404, "GET", "pages/Clients/Birch/Bid", "")
	o.root.lacks("access/rules", "Birch")

	o.root.share("Clients/Acme", "level:gus=none")
	gus.want(403, "GET", "pages/Clients/Acme/Plan?rev="+first, "")
}

func TestRuleOfAnOwnerStaysInTheFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.want(200, "PUT", "access/personal", `{"enabled": true}`)
	o.hana.create("People/hana/Note", "text")
	o.hana.restrict("People/hana/Note", "users", "users")
	o.hana.want(409, "POST", "move", `{"from": "People/hana/Note", "to": "HR/Note"}`, "would lose")
	o.hana.move("People/hana/Note", "HR/Note")
	o.root.wantRights("HR/Note", "hana root", "hana root")
}

func TestMoveNamesOpenSubpages(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Pay", "text")
	o.hana.create("Pay/May", "text")
	o.hana.want(409, "POST", "move", `{"from": "Pay", "to": "HR/Pay"}`, "The pages below it stay behind", "move “Pay/”")
}

func TestWriteProtectionIsNotDroppedUnasked(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.root.create("Account", "text")
	o.root.create("Bank/Cards", "text")
	o.operator.restrict("Account", "users", "admins")
	o.root.want(409, "POST", "move", `{"from": "Account", "to": "Bank"}`, "gives the right to edit to hana")
}

func TestRuleNeedsTheRightCapitals(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Payroll/May", "text")
	o.operator.want(409, "PUT", "access/rules", `{"folder": "payroll", "read": ["hana"], "write": ["hana"]}`, "there is “Payroll”")
	o.root.want(409, "POST", "/-/admin/rules", "folder=payroll&read=hana&write=hana", "there is “Payroll”")
	o.operator.lacks("access/rules", "payroll")
}

func TestDeletedPagesFollowTheirFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	bob := o.operator.addUser("bob", api.RoleEditor)
	o.hana.create("Team/Plan", "text")
	o.hana.create("Board/Old", "another page")
	oldPage, oldFile := o.hana.create("Team/Old", "Ann earns 4000."), o.hana.attach("Team/pay.txt")
	for _, address := range []string{"pages/Team/Old", "pages/Board/Old", "/-/files/Team/pay.txt"} {
		o.hana.want(200, "DELETE", address+"?base=current", "")
	}
	o.root.want(201, "POST", "move", `{"from": "Team/", "to": "Board"}`, `"pages":1,"files":0`)
	for _, feed := range []string{"/-/recent", "/-/recent.atom", "recent"} {
		o.hana.lacks(feed, "still deleted")
	}
	o.operator.restrict("Board", "hana", "hana")

	bob.want(404, "GET", "pages/Team/Old?rev="+oldPage, "")
	bob.want(404, "GET", oldFile, "")
	bob.want(409, "POST", "restore", `{"path": "Team/Old"}`)
	bob.lacks("/-/deleted", "Old")
	for name, text := range map[string]string{"Board/Old": "another page", "Board/Old-2": "Ann earns 4000."} {
		o.hana.want(200, "POST", "restore", fmt.Sprintf(`{"path": %q}`, name))
		o.hana.wantSource(name, text)
	}
	o.hana.want(200, "GET", "history/Board/Old-2", "", oldPage)
	o.hana.restoreFile(200, "Board/pay.txt")
	o.hana.want(200, "GET", "/-/files/Board/pay.txt", "", "content of Team/pay.txt")
}

func TestDeletedPagesGainNoReaders(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("HR/Party/Plan", "text")
	o.hana.create("HR/Party/Costs", "Ann earns 4000.")
	o.hana.want(200, "DELETE", "pages/HR/Party/Costs?base=current", "")
	o.hana.move("HR/Party/", "Party")
	o.rita.lacks("/-/deleted", "Costs")
	o.hana.want(200, "POST", "restore", `{"path": "HR/Party/Costs"}`)
}

// movesByFiles runs a test for a clone and for a synced folder. change edits the directory, and waits for the wiki.
func movesByFiles(t *testing.T, test func(t *testing.T, o office, change func(edit func(dir string)))) {
	t.Run("git", func(t *testing.T) {
		t.Parallel()
		o := newOffice(t, Config{})
		work := o.root.clone()
		test(t, o, func(edit func(string)) {
			work.update()
			edit(work.dir)
			if output, isAccepted := work.push(); !isAccepted {
				t.Fatalf("the push is refused: %s", output)
			}
		})
	})
	t.Run("synced folder", func(t *testing.T) {
		t.Parallel()
		dir := t.TempDir()
		o := newOffice(t, Config{Folders: []string{dir}})
		test(t, o, func(edit func(string)) {
			o.root.node.awaitFolder(t)
			edit(dir)
			o.root.node.awaitFolder(t)
		})
	})
}

func TestBelongingsFollowDetectedMoves(t *testing.T) {
	t.Parallel()
	movesByFiles(t, func(t *testing.T, o office, change func(func(string))) {
		gus := o.operator.addExternal("gus", api.RoleEditor)
		slip, scan, unused := o.hana.attach("Team/Pay/slip.txt"), o.hana.attach("img/scan.png"), o.hana.attach("Team/Pay/unused.txt")
		o.hana.attach("img/logo.png")
		o.hana.create("Team/Pay", "[[Team/Pay/slip.txt]] ![[scan.png]] ![[logo.png]]\n")
		o.hana.create("Start", "![[logo.png]]\n")
		o.hana.attach("Offer/roof.png")
		o.hana.create("Offer", "We offer a roof: ![[roof.png]]\n")
		o.root.share("Offer", "add=gus&level=write")
		change(func(dir string) {
			moveIn(t, dir, "Team/Pay.md", "HR/Pay.md")
			moveIn(t, dir, "Offer.md", "Order.md")
		})
		for _, address := range []string{slip, scan, unused} {
			o.rita.want(404, "GET", address, "")
			o.hana.want(200, "GET", address, "")
		}
		o.hana.want(200, "GET", "/HR/Pay", "", "/-/files/HR/Pay/slip.txt", "/-/files/HR/Pay/scan.png", "/-/files/img/logo.png")
		gus.want(200, "GET", "/-/files/Order/roof.png", "")
		o.hana.create("Offer", "for another client")
		gus.want(404, "GET", "pages/Offer", "")
	})
}

func TestDeletedPagesFollowADetectedRename(t *testing.T) {
	t.Parallel()
	movesByFiles(t, func(t *testing.T, o office, change func(func(string))) {
		o.hana.create("Team/Plan", "Our plan.\n")
		old, file := o.hana.create("Team/Old", "Ann earns 4000.\n"), o.hana.attach("Team/pay.txt")
		o.hana.want(200, "DELETE", "pages/Team/Old?base=current", "")
		change(func(dir string) { moveIn(t, dir, "Team", "Board") })
		o.rita.want(307, "GET", "/-/files/Team/pay.txt", "", "/-/files/Board/pay.txt")
		o.operator.restrict("Board", "hana", "hana")
		o.rita.want(404, "GET", "pages/Team/Old?rev="+old, "")
		o.rita.want(404, "GET", file, "")
		o.hana.want(200, "POST", "restore", `{"path": "Board/Old"}`)
	})
}

func TestPastedPictureIsClosedWithItsNote(t *testing.T) {
	t.Parallel()
	movesByFiles(t, func(t *testing.T, o office, change func(func(string))) {
		o.hana.create("HR/Pay", "The pay of this year.\n")
		o.hana.attach("form.txt")
		o.hana.want(200, "PUT", "/-/files/form.txt?base=current", "the second version")
		change(func(dir string) { writeIn(t, dir, "first.svg", "<svg>Ann earns 4000.</svg>") })
		change(func(dir string) { writeIn(t, dir, "HR/Pay.md", "![[first.svg]] ![[second.svg]] [[form.txt]]\n") })
		change(func(dir string) { writeIn(t, dir, "second.svg", "<svg>Bob earns 3000.</svg>") })
		for _, name := range []string{"first.svg", "second.svg"} {
			o.rita.want(404, "GET", "/-/files/"+name, "")
			o.hana.want(200, "GET", "/-/files/HR/Pay/"+name, "", "earns")
		}
		o.rita.want(200, "GET", "/-/files/form.txt", "") // a link takes no older file from its place
	})
}

func TestPushKeepsNoPageOpenInAClosedFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.root.create("Prices", "Tea costs 3.\n")
	o.operator.restrict("Prices", "everyone", "users")
	work := o.root.clone()
	work.update()
	moveIn(t, work.dir, "Prices.md", "HR/Prices.md")
	output, isAccepted := work.push()
	if want := "erwik page mv Prices/ HR/Prices --yes"; isAccepted || !strings.Contains(output, want) {
		t.Errorf("got %s, want a refusal with %q", output, want)
	}
	o.operator.lacks("access/rules", "HR/Prices")
}

func TestPastedPictureOfASharedNote(t *testing.T) {
	t.Parallel()
	movesByFiles(t, func(t *testing.T, o office, change func(func(string))) {
		eve := o.operator.addExternal("eve", api.RoleEditor)
		o.hana.create("HR/Spec", "Our spec.\n")
		o.root.share("HR/Spec", "add=eve&level=write")
		eve.overwrite("HR/Spec", "Our spec.\n\n![[guessed.svg]]\n")
		const text = "Our spec.\n\n![[guessed.svg]]\n\n![[pasted.svg]]\n"
		change(func(dir string) {
			writeIn(t, dir, "guessed.svg", "<svg>For another note.</svg>")
			writeIn(t, dir, "pasted.svg", "<svg>Our plan.</svg>")
			writeIn(t, dir, "HR/Spec.md", text)
		})
		o.rita.want(404, "GET", "/-/files/pasted.svg", "")
		eve.want(200, "GET", "/HR/Spec", "", `src="/-/files/HR/Spec/pasted.svg"`)
		eve.want(404, "GET", "/-/files/HR/Spec/guessed.svg", "")
		o.hana.wantSource("HR/Spec", text) // an open editor has nothing to undo
		o.operator.want(200, "GET", "doctor", "", "than their page HR/Spec: guessed.svg")
	})
}

func TestRenameOpensNoFileThatAUserHasNamed(t *testing.T) {
	t.Parallel()
	movesByFiles(t, func(t *testing.T, o office, change func(func(string))) {
		eve := o.operator.addExternal("eve", api.RoleEditor)
		o.hana.create("HR/Spec", "Our spec.\n")
		o.root.share("HR/Spec", "add=eve&level=write")
		change(func(dir string) { writeIn(t, dir, "guessed.svg", "<svg>For another note.</svg>") })
		eve.overwrite("HR/Spec", "Our spec.\n\n![[guessed.svg]]\n")
		change(func(dir string) { moveIn(t, dir, "HR/Spec.md", "HR/Brief.md") })
		eve.want(200, "GET", "pages/HR/Brief", "")
		eve.want(404, "GET", "/-/files/HR/Brief/guessed.svg", "")
	})
}

func TestPastedPictureOfAConflict(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := newOffice(t, Config{Folders: []string{dir}})
	o.hana.create("HR/Spec", "Our spec.\n")
	o.root.node.awaitFolder(t)
	o.hana.overwrite("HR/Spec", "Our plan.\n")
	o.root.node.awaitFolder(t)
	writeIn(t, dir, "pasted.svg", "<svg>Our plan.</svg>")
	writeIn(t, dir, "HR/Spec.md", "Our ![[pasted.svg]]\n")
	o.hana.await("pages/HR/Spec", `"conflict":true`)
	o.hana.await("/-/files/HR/Spec/pasted.svg", "Our plan")
	o.rita.want(404, "GET", "/-/files/pasted.svg", "")
}

func TestRuleFollowsARewrittenDirectory(t *testing.T) {
	t.Parallel()
	movesByFiles(t, func(t *testing.T, o office, change func(func(string))) {
		o.hana.create("HR/Case", "Carl is ill.\n")
		change(func(dir string) {
			elsewhere := t.TempDir() // so that the node never sees the old text under the new name
			writeIn(t, elsewhere, "Case.md", "Nothing of the earlier words remains here.\n")
			writeIn(t, elsewhere, "Added.md", "Bob leaves.\n")
			if err := errors.Join(os.RemoveAll(filepath.Join(dir, "HR")), os.Rename(elsewhere, filepath.Join(dir, "People"))); err != nil {
				t.Fatal(err)
			}
		})
		for _, name := range []string{"People/Case", "People/Added"} {
			o.hana.want(200, "GET", "pages/"+name, "")
			o.rita.want(404, "GET", "pages/"+name, "")
		}
	})
}

func TestEditorSavesAfterAMove(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := newOffice(t, Config{Folders: []string{dir}})
	const text = "We meet on Monday.\n\nWe talk about pay.\n"
	for _, name := range []string{"Added", "Changed", "Other"} {
		o.hana.create(name, text)
	}
	o.root.node.awaitFolder(t)
	for _, name := range []string{"Added", "Changed", "Other"} {
		o.hana.move(name, "HR/"+name)
	}
	o.root.node.awaitFolder(t)
	writeIn(t, dir, "Added.md", text+"\nBob leaves.\n")
	writeIn(t, dir, "Changed.md", strings.Replace(text, "Monday", "Friday", 1))
	writeIn(t, dir, "Other.md", "A new note.\n")
	o.hana.await("/HR/Added.md", "Bob leaves")
	o.hana.await("pages/HR/Changed", `"conflict":true`)
	o.rita.await("/Other.md", "A new note")
	o.rita.want(404, "GET", "pages/Added", "")
	o.rita.want(404, "GET", "pages/Changed", "")
}

func TestEmbedOfAClosedPageOutlastsARename(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	bob := o.operator.addUser("bob", api.RoleEditor)
	bob.attach("Dir/chart.png")
	o.hana.create("HR/Org", "![[Dir/chart.png]]")
	bob.move("Dir/", "Charts")
	o.hana.want(200, "GET", "/HR/Org", "", `<img src="/-/files/Dir/chart.png"`)
}

func TestSharingPromisesNoHiddenComments(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("HR/Draft", "text")
	o.hana.comment("HR/Draft", "before the rename", "")
	o.hana.move("HR/Draft", "HR/Spec")
	o.hana.comment("HR/Spec", "after it", "")
	o.root.agree("HR/Spec", o.root.sendDialog(409, "HR/Spec", "add=rita", "comments (1)"))
	o.rita.lacks("comments/HR/Spec", "before the rename")
}

func TestFilesFollowIntoAVacatedFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	eve := o.operator.addExternal("eve", api.RoleEditor)
	o.hana.attach("HR/Old/chart.png")
	o.hana.create("HR/Old/Plan", "![[chart.png]]")
	o.root.share("HR/Old", "add=eve&level=read")
	o.root.move("HR/Old/", "HR/New")
	eve.want(200, "GET", "/-/files/HR/New/chart.png", "")
	o.root.want(201, "POST", "move", `{"from": "HR/New/Plan", "to": "HR/Old/Later", "confirm": true}`)
	eve.want(404, "GET", "pages/HR/Old/Later", "")
	eve.want(404, "GET", "/-/files/HR/New/chart.png", "")
}
