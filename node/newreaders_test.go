package node

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// sendAsShown sends the form ?move or ?duplicate with a new name, and returns the response.
func (c caller) sendAsShown(status int, action, from, to string, texts ...string) string {
	c.t.Helper()
	form := formIn(c.want(200, "GET", "/"+from+"?"+action, "", "Who will read"))
	form.Set("action", action)
	form.Set("to", to)
	return c.want(status, "POST", "/"+from, form.Encode(), texts...)
}

func TestCopyGetsTheReadersOfItsPlace(t *testing.T) {
	t.Parallel()
	operator, ann, bob := withPersonalFolders(t)
	admin := operator.addUser("root", api.RoleAdmin)
	operator.restrict("Board", "ann", "ann")
	for name, readers := range map[string]string{"Prices": "everyone", "Review": "ann"} {
		operator.create(name, "text")
		operator.restrict(name, readers, "admins")
	}
	admin.want(200, "GET", "/Prices?duplicate&readers&rule&to=Board/", "", "“Board/Prices”: ann and admins.")
	bob.wantWithout("/Prices?duplicate&readers&to=Board/", "ann ")
	admin.sendAsShown(303, "duplicate", "Prices", "Board/Prices")
	ann.sendAsShown(303, "duplicate", "Prices", "People/ann/Prices")
	ann.sendAsShown(303, "duplicate", "Review", "Next")
	for _, name := range []string{"Board/Prices", "People/ann/Prices", "Next"} {
		ann.overwrite(name, "filled in")
		bob.want(404, "GET", "pages/"+name, "")
	}
	operator.restrict("Board/Old", "everyone", "admins")
	admin.sendAsShown(409, "duplicate", "Prices", "Board/Old", "than its folder")
	ann.attach("Board/Prices/costs.csv")
	ann.sendAsShown(409, "duplicate", "Board/Prices", "Public", "also get Board/Prices/costs.csv")
}

func TestRenameAsksBeforeItKeepsAWiderRule(t *testing.T) {
	t.Parallel()
	operator, _, bob := annAndBob(t)
	admin := operator.addUser("root", api.RoleAdmin)
	operator.restrict("/", "users", "users")
	operator.restrict("Board", "ann", "ann")
	for _, name := range []string{"Prices", "Terms"} {
		operator.create(name, "text")
		operator.restrict(name, "everyone", "users")
	}
	admin.sendAsShown(303, "move", "Prices", "List")
	form := formIn(admin.sendAsShown(409, "move", "List", "Board/List", "open to visitors, bob", "Keep it open to them"))
	form.Set("action", "move")
	form.Set("to", "Board/List")
	form.Set("confirm", "Board/List")
	form.Del("rule")
	admin.want(409, "POST", "/List", form.Encode(), "would lose the right") // the answer was to another question
	form.Set("rule", "on")
	admin.want(303, "POST", "/List", form.Encode())
	admin.want(409, "POST", "move", `{"from": "Terms", "to": "Board/Terms"}`, "cannot read its new folder")
	admin.want(201, "POST", "move", `{"from": "Terms", "to": "Board/Terms", "confirm": true}`, "cannot read its new folder")
	bob.wantSource("Board/List", "text")
	bob.wantSource("Board/Terms", "text")
}

func TestSharingSaysWhatElseOpens(t *testing.T) {
	t.Parallel()
	_, ann, bob := withPersonalFolders(t)
	const notes = "People/ann/Notes"
	for _, name := range []string{notes, notes + "/Diary", notes + "/Old", notes + "/Private", "People/ann/Plain"} {
		ann.create(name, "first")
	}
	ann.overwrite(notes, "second")
	ann.comment(notes, "a remark", "")
	ann.attach(notes + "/pay.csv")
	ann.want(200, "DELETE", "pages/"+notes+"/Old?base=current", "")
	ann.restrict(notes+"/Private", "ann", "ann")
	const all = "bob can also read: subpages (1: People/ann/Notes/Diary), files (1: People/ann/Notes/pay.csv), " +
		"what was deleted or renamed (1: People/ann/Notes/Old), earlier revisions (2), comments (1)"
	question := ann.sendDialog(409, notes, "add=bob", all)
	bob.want(404, "GET", "pages/"+notes, "")
	ann.agree(notes, question)
	bob.wantSource(notes, "second")
	bob.want(403, "PUT", "pages/"+notes, `{"text": "changed", "base": ["current"]}`)
	ann.restrict(notes, "ann", "ann")
	ann.restrict(notes, "bob", "ann", all)
	ann.sendDialog(200, "People/ann/Plain", "add=bob", "is set")
}

func TestGainsThatLieElsewhere(t *testing.T) {
	t.Parallel()
	operator, ann, _ := annAndBob(t)
	operator.want(204, "PATCH", "groups/hr", `{"add": ["ann"]}`)
	operator.restrict("HR", "@hr", "@hr")
	ann.create("HR/Pay", "text")
	ann.comment("HR/Pay", "a remark", "")
	ann.want(201, "POST", "move", `{"from": "HR/Pay", "to": "Pay", "confirm": true}`)
	if said := api.Warnings(operator.send("PATCH", "groups/hr", `{"add": ["bob"]}`).Header()); !strings.HasSuffix(strings.Join(said, ""), "comments: HR") {
		t.Errorf("a new member is added with %q", said)
	}
	ann.attach("HR/held.csv")
	spendAllowance(t, operator.node)
	operator.erase(api.EraseRequest{Kind: api.EraseFile, Path: "HR/held.csv"})
	operator.restrict("HR", "users", "@hr", "HR/held.csv", "comments (1)")
}

func TestGuestLinksStopWithoutSurprise(t *testing.T) {
	t.Parallel()
	operator, ann, _ := annAndBob(t)
	guests := map[string]linkHolder{}
	for _, folder := range []string{"Tidied", "Narrowed"} {
		operator.want(200, "PUT", "access/rules", `{"folder": "`+folder+`", "read": ["ann", "bob"], "write": ["ann"]}`)
		ann.create(folder+"/Terms", "thirty days")
		guests[folder] = operator.inviteGuest(folder + "/Terms")
	}
	operator.restrict("Narrowed", "ann", "ann")
	operator.want(204, "DELETE", "users/bob", "")
	operator.restrict("Tidied", "ann", "ann")
	guests["Tidied"].gets(200, "", "thirty days")
	guests["Narrowed"].gets(404, "")

	const warning = "even if you restore their pages: Tidied/Terms ("
	ann.want(200, "GET", "/Tidied?delete-folder", "", warning)
	ann.want(200, "GET", "/Tidied/Terms?delete", "", warning)
	operator.preview(api.EraseRequest{Kind: api.ErasePage, Path: "Tidied/Terms"}, warning)
	ann.want(200, "DELETE", "pages/Tidied/Terms?base=current", "", warning)
}

func TestEmbedsFollowRenames(t *testing.T) {
	t.Parallel()
	_, ann, bob := withPersonalFolders(t)
	bob.create("Rota", "on Monday")
	ann.create("People/ann/Week", "![[Rota]]")
	ann.want(200, "GET", "/People/ann/Week", "", "on Monday")
	bob.rename("Rota", "Shifts")
	ann.want(200, "GET", "/People/ann/Week", "", "on Monday")
	bob.overwrite("Shifts", "on Friday")
	ann.want(200, "GET", "/People/ann/Week", "", "on Friday")
	bob.create("Rota", "another page")
	ann.wantSource("People/ann/Week", "![[Shifts]]")
	ann.overwrite("People/ann/Week", "![[Rota]]")
	ann.await("/People/ann/Week", "another page")
	bob.want(201, "POST", "move", `{"from": "Rota", "to": "People/bob/Hidden", "confirm": true}`)
	bob.overwrite("People/bob/Hidden", "closed words")
	ann.wantWithout("/People/ann/Week", "closed words", "Hidden")
}

func TestLinksToLoopbackSaySo(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{URLs: []string{"http://localhost:8000"}})
	admin := operator.addUser("root", api.RoleAdmin)
	admin.create("Offer", "text")
	const note = "works only on this machine"
	for path, body := range map[string]string{"invitations": `{"name": "ann", "role": "editor"}`, "access/links": `{"page": "Offer"}`} {
		if said := strings.Join(api.Warnings(admin.send("POST", path, body).Header()), ""); !strings.Contains(said, note) {
			t.Errorf("%s says %q", path, said)
		}
	}
	admin.sendDialog(200, "Offer", "guest_link", note)
	admin.want(200, "POST", "/-/admin/users", "name=eve&role=editor", note, "first step under “Add a node”")
	operator.node.accessWeb.Outside = "desk:8000"
	admin.want(200, "POST", "/-/admin/users", "name=bob&role=editor", "this machine’s name", `value="http://desk:8000/-/`)
}

func TestTemplateOfClosedPageAsksFirst(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	operator.restrict("Board", "ann", "ann")
	ann.create("Board/Pay", "salaries")
	form := formIn(ann.want(200, "GET", "/Board/Pay?duplicate&parent=Templates", "", "Who will read “Templates/Pay (template)”"))
	form.Set("action", "duplicate")
	form.Set("title", "Pay (template)")
	ann.want(409, "POST", "/Board/Pay", form.Encode(), "Save as template", "Change who can read")
	bob.wantWithout("/-/new", "Pay")

	operator.restrict("Templates/Bonus", "ann", "ann")
	ann.create("Templates/Bonus", "salaries")
	ann.want(200, "GET", "/-/new", "", "use=Bonus")
	bob.wantWithout("/-/new", "Bonus")
}
