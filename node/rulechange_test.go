package node

import (
	"fmt"
	"html"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

var (
	sentInput      = regexp.MustCompile(`<input type="(?:hidden" name="([^"]*)" value="([^"]*)"|checkbox" name="([^"]*)" checked)`)
	selectElement  = regexp.MustCompile(`(?s)<select[^>]* name="([^"]*)"[^>]*>\s*(<option value="(\w+)".*?)</select>`)
	selectedOption = regexp.MustCompile(`value="(\w+)" selected`)
)

// formIn returns what a browser would send of an unchanged form, but for its text fields.
func formIn(body string) url.Values {
	form := url.Values{}
	for _, input := range sentInput.FindAllStringSubmatch(body, -1) {
		form.Add(html.UnescapeString(input[1]+input[3]), html.UnescapeString(input[2]))
	}
	for _, list := range selectElement.FindAllStringSubmatch(body, -1) {
		form.Set(list[1], list[3])
		if option := selectedOption.FindStringSubmatch(list[2]); option != nil {
			form.Set(list[1], option[1])
		}
	}
	return form
}

func dialogOf(name string) string { return "/-/access?bare&page=" + url.QueryEscape(name) }

// sendDialog sends the dialog of a page with some fields changed.
func (c caller) sendDialog(status int, name, changes string, texts ...string) string {
	c.t.Helper()
	shown := formIn(c.want(200, "GET", dialogOf(name), ""))
	return c.want(status, "POST", dialogOf(name), changes+"&"+shown.Encode(), texts...) // the first value counts
}

// agree answers a question as it is proposed.
func (c caller) agree(name, question string) string {
	c.t.Helper()
	return c.want(200, "POST", dialogOf(name), formIn(question).Encode())
}

// attach uploads a file, and returns the address of that revision.
func (c caller) attach(name string) string {
	c.t.Helper()
	saved := decoded[api.SavedFile](c.t, c.want(201, "PUT", "/-/files/"+name, "content of "+name))
	return fmt.Sprintf("/-/files/%s?rev=%s", name, saved.Commit)
}

func TestClosingOffersFiles(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	oldFile := o.hana.attach("pay.csv")
	o.hana.attach("logo.png")
	o.hana.attach("Salaries/pay.csv")
	o.hana.create("Other", "![[logo.png]]")
	oldText := "pages/Sketch?rev=" + o.hana.create("Sketch", "Bob earns ![[pay.csv]] ![[logo.png]]")
	o.hana.move("Sketch", "Salaries")

	question := o.root.sendDialog(409, "Salaries", "add=hana&users=none",
		"stay readable for rita, new users: logo.png, pay.csv", "concern them too: logo.png")
	o.rita.want(200, "GET", "/Salaries", "")
	o.root.agree("Salaries", question)
	for _, address := range []string{"/Salaries", oldText, oldFile, "/-/files/pay.csv", "/-/files/Salaries/pay-2.csv"} {
		o.rita.want(404, "GET", address, "")
	}
	o.rita.want(200, "GET", "/-/files/logo.png", "")
	o.rita.lacks("recent", "Salaries")
	o.hana.want(200, "GET", "/Salaries.md", "", "![[Salaries/pay-2.csv]]")
	o.hana.want(200, "GET", oldText, "")
	o.hana.want(200, "GET", dialogOf("Salaries"), "", "new users: logo.png.")
	o.root.sendDialog(200, "Salaries", "level:hana=read") // nothing is new
}

func TestLinksByOldNamesCountForTheirFiles(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.attach("Old/pay.pdf")
	o.hana.attach("Old/pay.png")
	o.hana.attach("Old/terms.pdf")
	o.hana.create("Old/Index", "text")
	o.hana.move("Old", "New")
	o.hana.create("Salaries", "[[Old/pay.pdf#page=2]] ![[Old/pay.png]] ![[Old/terms.pdf]]")
	o.hana.create("Other", "[[Old/terms.pdf]]")

	o.hana.lacks("/-/wanted", "Old/")
	o.root.sendDialog(409, "Salaries", "add=hana&users=none",
		"stay readable for rita, new users: New/pay.pdf, New/pay.png, New/terms.pdf", "concern them too: New/terms.pdf")
}

func TestAgreementEndsWhenTheFactsChange(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.attach("a.png")
	o.hana.create("Plan", "![[a.png]] ![[b.png]]")
	question := o.root.sendDialog(409, "Plan", "users=none", "a.png")
	o.hana.attach("b.png")
	o.root.want(409, "POST", dialogOf("Plan"), formIn(question).Encode(), "a.png, b.png")
}

func TestOpeningMovesNoClosedFile(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.attach("Guides/map.png")
	o.hana.attach("HR/pay.png")
	o.hana.create("Guides/Arrival", "![[map.png]] ![[HR/pay.png]]")
	request := `{"folder": "Guides/Arrival", "read": ["everyone"], "write": ["users"], "attachments": true}`
	o.root.want(200, "PUT", "access/rules", request, `"openable":["Guides/map.png"]`)
	o.root.agree("Guides/Arrival", o.root.sendDialog(409, "Guides/Arrival", "remedy=", `name="open_files">`))
	request = strings.Replace(request, "attachments", "open_files", 1)
	o.root.want(200, "PUT", "access/rules", request, `"moved":["Guides/Arrival/map.png"]`, "missing there for visitors, rita, new users: HR/pay.png")
	caller{t, o.root.node, nil}.want(200, "GET", "/-/files/Guides/Arrival/map.png", "")
	o.rita.lacks(dialogOf("Guides/Arrival"), "pay.png")
}

func TestRemovalOfARuleNamesWhoGains(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	const gain = "“HR” is open to rita, new users"
	o.root.sendDialog(409, "HR", "inherit=", gain)
	o.root.want(409, "POST", "/-/admin/rules", "folder=HR&delete=", gain)
	w := o.root.send("DELETE", "access/rules?folder=HR", "")
	if warnings := api.Warnings(w.Header()); w.Code != 204 || len(warnings) != 1 || !strings.Contains(warnings[0], gain) {
		t.Errorf("got %d and %q", w.Code, warnings)
	}
}

func TestNoChosenNameDecidesInTheDialog(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.addUser("ted", api.RoleEditor)
	o.operator.want(204, "PATCH", "groups/board", `{"add": ["hana"]}`)
	for i, name := range []string{"@board", "board", "admins", "hana ted"} {
		o.operator.send("PATCH", "users/rita", fmt.Sprintf(`{"display_name": %q}`, name)) // it may refuse some
		folder := fmt.Sprint("Folder", i)
		o.root.sendDialog(200, folder, "users=none&add="+url.QueryEscape(name))
		o.root.lacks("access/check?page="+folder, "rita")
	}
	o.operator.want(200, "PATCH", "users/rita", `{"display_name": "王 小明"}`)
	o.root.agree("HR", o.root.sendDialog(409, "HR", "add="+url.QueryEscape("ted，王 小明"), "the user with the login rita"))
	o.root.want(200, "GET", "access/check?page=HR", "", `"readers":["hana","rita","root","ted"]`)
	o.operator.addUser("board", api.RoleReader)
	o.root.sendDialog(409, "HR", "add=board", "the group is @board")
}

func TestDialogKeepsACopiedRule(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	for _, name := range []string{"ted", "una"} {
		o.operator.addUser(name, api.RoleEditor)
	}
	o.operator.want(204, "PATCH", "groups/dept", `{"add": ["hana", "ted", "una"]}`)
	o.operator.want(204, "PATCH", "groups/payroll", `{"add": ["hana", "rita"]}`)
	o.operator.restrict("Dept", "@dept", "@dept")
	o.operator.restrict("Dept/Payroll", "@payroll", "@payroll")
	o.hana.create("Dept/Payroll/May", "text")
	o.root.want(201, "POST", "move", `{"from": "Dept/Payroll", "to": "Dept/Pay", "with_rule": false, "confirm": true}`)
	question := o.root.sendDialog(409, "Dept/Pay", "add=ted&level=write", "Dept/Pay/May")
	o.root.want(200, "POST", dialogOf("Dept/Pay"), formIn(question).Encode(), `value="partial" selected`)
	o.root.want(200, "GET", "access/check?page=Dept/Pay", "", `"readers":["hana","root","ted"],"writers":["hana","root","ted"]`)
	o.root.lacks("access/rules", "concurrently")
	o.root.agree("Dept/Pay", o.root.sendDialog(409, "Dept/Pay", "level:@payroll=write"))
	o.root.want(200, "GET", "access/rules", "", `"read":"@payroll,ted"`)
}

func TestFilesFollowARenameInTheBrowser(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Guide", "![[Guide/a.png]]")
	o.hana.want(200, "GET", "/Guide?edit", "", `data-uploads="Guide/"`)
	o.hana.attach("Guide/a.png")
	o.hana.attach("Guide/theirs.png")
	o.hana.create("Other", "![[Guide/theirs.png]]")
	o.root.create("Fixed", "![[Guide/a.png]]")
	o.operator.restrict("Fixed", "users", "admins")
	o.hana.await("tree", `"path":"Guide","page":true,"pages":0`)

	o.hana.want(303, "POST", "/Guide", "action=move&to=Manual")
	undo := o.hana.send("POST", "/Manual", "action=move&to=Book").Header().Get("Location")
	o.hana.want(200, "GET", "/Book.md", "", "![[Book/a.png]]")
	o.rita.want(307, "GET", "/-/files/Guide/a.png", "", "/-/files/Book/a.png")
	o.rita.want(200, "GET", "/Fixed", "", `<img src="/-/files/`)
	o.rita.want(200, "GET", "/-/files/Guide/theirs.png", "")
	o.hana.want(303, "POST", "/Book", "action=undo&rev="+found(t, `saved=(\w+)`, undo))
	o.rita.want(200, "GET", "/-/files/Manual/a.png", "")

	o.hana.want(200, "POST", "move", `{"from": "Manual", "to": "Text", "with_files": false, "dry_run": true}`, `"left":["Manual/a.png"]`, "stay behind")
	o.hana.want(201, "POST", "move", `{"from": "Manual", "to": "HR/Text", "confirm": true}`, `"files":1`,
		"other pages lose the files Manual/a.png")
	o.rita.want(404, "GET", "/-/files/Guide/a.png", "")
}

func TestRuleFollowsARename(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Salaries", "text")
	o.hana.create("Team/Plan", "text")
	o.operator.restrict("Salaries", "hana", "hana")
	o.hana.want(200, "GET", "/Salaries?move", "", `name="rule" checked`)
	o.hana.want(409, "POST", "/Salaries", "action=move&to=Pay&offers_rule=on", "rita", `name="rule">`)
	o.hana.want(409, "POST", "/Salaries", "action=move&to=Team", "rita and new users would gain") // its rule would also hold for Team/Plan
	o.hana.want(303, "POST", "/Salaries", "action=move&to=Pay")
	o.rita.want(404, "GET", "/Pay", "")

	o.hana.create("HR/Offer", "text")
	o.hana.create("HR/Gone", "text")
	o.hana.want(200, "DELETE", "pages/HR/Gone?base=current", "")
	o.operator.restrict("HR/Offer", "users", "hana")
	o.hana.want(409, "POST", "move", `{"from": "HR/Offer", "to": "HR/Job", "with_rule": false}`, "would lose")
	o.root.want(409, "POST", "move", `{"from": "HR/Offer", "to": "HR/Gone"}`, "rita and new users can then also read the revisions of what has stood at HR/Gone")
	o.hana.want(201, "POST", "move", `{"from": "HR/Offer", "to": "HR/Job"}`, `"rules":["HR/Job"]`)
	o.rita.want(200, "GET", "/HR/Job", "")
}

func TestDroppedFilesAvoidAClashOnDisk(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	operator.create("Docs/README.md", "text")
	operator.want(200, "GET", "/Docs/README.md?edit", "", `data-uploads="Docs/README.md/"`)
	operator.create("Docs/README", "text")
	operator.want(200, "GET", "/Docs/README.md?edit", "", `data-uploads="Docs/"`)
}

func TestRenamesKeepToTheLimitOfOwners(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.want(200, "PUT", "access/personal", `{"enabled": true}`)
	o.hana.create("People/hana/2", "text")
	o.hana.restrict("People/hana/2", "rita", "hana")
	const move = `{"from": "People/hana/%d", "to": "People/hana/%d", "with_rule": true, "confirm": true}`
	for rules := 2; rules < 50; rules++ {
		o.hana.want(201, "POST", "move", fmt.Sprintf(move, rules, rules+1))
	}
	o.hana.want(409, "POST", "move", fmt.Sprintf(move, 50, 51), "at most 50 rules")
	o.root.want(201, "POST", "move", fmt.Sprintf(move, 50, 51))
}
