package node

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// office is a wiki for all users, in which only hana reads HR. Rita is a reader, and root an admin.
type office struct{ operator, root, hana, rita caller }

func newOffice(t *testing.T, cfg Config) office {
	o := office{operator: startAsOperator(t, cfg)}
	o.root = o.operator.addUser("root", api.RoleAdmin)
	o.hana = o.operator.addUser("hana", api.RoleEditor)
	o.rita = o.operator.addUser("rita", api.RoleReader)
	o.operator.restrict("/", "users", "users")
	o.operator.restrict("HR", "hana", "hana")
	return o
}

// lacks fails if a response has one of the texts.
func (c caller) lacks(path string, texts ...string) {
	c.t.Helper()
	body := c.want(200, "GET", path, "")
	for _, text := range texts {
		if strings.Contains(body, text) {
			c.t.Fatalf("%s has %q: %s", path, text, body)
		}
	}
}

func (c caller) move(from, to string) {
	c.t.Helper()
	c.want(201, "POST", "move", fmt.Sprintf(`{"from": %q, "to": %q, "confirm": true}`, from, to))
}

func TestConfirmationNamesFoldersAndPeople(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.want(204, "PATCH", "groups/board", `{"add": ["rita"]}`)
	o.operator.restrict("Board", "@board", "@board")
	o.operator.restrict("Public", "everyone", "users")
	o.operator.restrict("Staff", "hana", "hana")
	o.hana.create("HR/Plan", "a")
	for to, text := range map[string]string{
		"Plan":        "“/” instead of “HR”, rita and new users would gain the right to read",
		"Public/Plan": "“Public” instead of “HR”, visitors, rita and new users would gain",
		"Board/Plan":  "rita and new members of @board would gain, and hana would lose the right to read",
	} {
		o.root.want(409, "POST", "move", fmt.Sprintf(`{"from": "HR/Plan", "to": %q}`, to), "readers_change", text)
	}
	o.hana.want(201, "POST", "move", `{"from": "HR/Plan", "to": "Staff/Plan"}`) // another rule, but the same people
}

func TestRenameWritesNoClosedName(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("HR/Case", "Notes")
	o.hana.create("HR/List", "[[HR/Case]]")
	o.hana.create("Index", "Ask about [[HR/Case]]")
	o.hana.want(201, "POST", "move", `{"from": "HR/Case", "to": "HR/Sick leave of Carl"}`, `"updated":["HR/List"]`)
	o.rita.want(200, "GET", "/Index.md", "", "Ask about [[HR/Case]]")

	o.hana.create("HR/Policy", "[case](Sick%20leave%20of%20Carl.md) [[List]]")
	o.hana.move("HR/Policy", "Policy")
	o.rita.lacks("/Policy.md", "HR")

	o.hana.create("Notes", "a")
	o.hana.want(201, "POST", "move", `{"from": "Notes", "to": "HR/Dismissal", "confirm": true, "summary": "Bob leaves"}`)
	o.hana.want(200, "GET", "history/HR/Dismissal", "", "Bob leaves")
	o.rita.lacks("history/Notes", "Bob", "Dismissal")
	o.rita.lacks("recent", "Bob", "Dismissal", "Carl")
}

func TestEditAsksBeforeItFollowsToWiderReaders(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	base := o.hana.create("HR/Plan", "a\n\nb\n\nc\n")
	o.root.move("HR/Plan", "Plan")
	edit := fmt.Sprintf(`{"text": "a\n\nb\n\nc Bob leaves\n", "base": [%q]`, base)
	o.hana.want(409, "PUT", "pages/HR/Plan", edit+"}", "readers_change", "rita")
	o.hana.want(409, "PUT", "pages/Plan", edit+"}", "readers_change")
	o.rita.lacks("/Plan.md", "Bob")
	o.hana.want(200, "PUT", "pages/HR/Plan", edit+`, "confirm": true}`, `"path":"Plan"`)
	o.rita.want(200, "GET", "/Plan.md", "", "Bob leaves")

	base = o.hana.create("Open", "a\n\nb\n\nc\n")
	o.root.move("Open", "HR/Closed")
	o.hana.want(200, "PUT", "pages/Open", fmt.Sprintf(`{"text": "d", "base": [%q]}`, base), `"path":"HR/Closed"`)
}

func TestRevertAsksBeforeItOpensARevision(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	secret := o.hana.create("HR/Policy", "Bob leaves")
	saved := o.hana.want(200, "PUT", "pages/HR/Policy", `{"text": "clean", "base": ["current"]}`)
	cleaned := decoded[api.Saved](t, saved).Commit.String()
	o.hana.move("HR/Policy", "Policy")
	revert := fmt.Sprintf(`{"path": "HR/Policy", "rev": %q`, secret)
	o.hana.want(409, "POST", "revert", revert+"}", "readers_change", "rita")
	o.hana.lacks("/Policy?edit&rev="+secret, "Bob leaves")
	o.hana.want(200, "GET", "/Policy?edit&confirm=Policy&rev="+secret, "", "Bob leaves")
	o.hana.want(409, "POST", "/Policy", "action=undo&rev="+cleaned, "Change who can read?", "rita")
	form := "action=revert&base=current&rev=" + secret
	o.hana.want(409, "POST", "/Policy", form+"&confirm=Other", "rita", `name="confirm" value="Policy"`)
	o.rita.lacks("/Policy.md", "Bob")
	o.hana.want(303, "POST", "/Policy", form+"&confirm=Policy")
	o.rita.want(200, "GET", "/Policy.md", "", "Bob")
	o.hana.want(200, "POST", "revert", revert+`, "confirm": true}`)
}

func TestRulesFollowFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.operator.restrict("Dept/Payroll", "hana", "hana")
	o.operator.restrict("Dept/Board", "admins", "admins")
	for _, name := range []string{"Dept/Sales", "Dept/Payroll/May", "Dept/Board/Minutes", "Taken/Payroll/Page"} {
		o.root.create(name, "text")
	}
	o.hana.create("Index", "[[Dept/Sales]] [[Dept/Payroll/May]]")
	o.hana.want(409, "POST", "move", `{"from": "Dept/", "to": "Taken"}`, "“/” instead of “Dept/Payroll”, rita")
	o.hana.want(200, "POST", "move", `{"from": "Dept/", "to": "Teams", "dry_run": true}`, `"rules":["Teams/Payroll"]`)
	o.operator.lacks("access/rules", "Teams", "Taken")

	o.hana.want(201, "POST", "move", `{"from": "Dept/", "to": "Teams"}`, `"rules":["Teams/Payroll"]`)
	o.rita.want(200, "GET", "pages/Teams/Sales", "")
	o.rita.want(404, "GET", "pages/Teams/Payroll/May", "")
	o.rita.lacks("recent", "Dept/Payroll", "Teams/Payroll")
	o.rita.want(200, "GET", "/Index.md", "", "[[Teams/Sales]] [[Dept/Payroll/May]]")
	o.hana.want(200, "GET", "pages/Teams/Payroll/May", "")
	o.operator.want(200, "GET", "access/audit", "", `"actor":"hana"`, "copied the rule for Dept/Payroll to Teams/Payroll")
	o.operator.lacks("access/rules", "Teams/Board", "concurrently")

	o.operator.restrict("Teams", "rita", "rita", "stay open to hana: Teams/Payroll") // as it would have under its old name
	o.hana.want(200, "GET", "pages/Teams/Payroll/May", "")
}

func TestMoveIntoClosedFolder(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.want(201, "PUT", "/-/files/scan.png", "scan")
	o.hana.want(201, "PUT", "/-/files/logo.png", "logo")
	o.hana.create("Other", "![](logo.png)")
	old := o.hana.create("Notes", "![](scan.png) ![](logo.png)")
	move := `{"from": "Notes", "to": "HR/Notes"`
	o.hana.want(409, "POST", "move", move+"}", `keep their readers: logo.png"`)
	o.hana.want(409, "POST", "move", move+`, "attachments": false}`, `keep their readers: logo.png and scan.png"`)
	o.rita.want(200, "GET", "pages/Notes?rev="+old, "")

	o.root.want(201, "POST", "move", move+`, "confirm": true}`, `"files":1`)
	o.hana.want(200, "GET", "/HR/Notes", "", `src="/-/files/HR/Notes/scan.png"`, `src="/-/files/logo.png"`)
	o.hana.want(200, "GET", "pages/Notes?rev="+old, "")
	o.rita.want(404, "GET", "pages/Notes?rev="+old, "")
	o.rita.lacks("recent", "HR/")
	o.rita.lacks("/-/recent", `<span class="badge">deleted`)
	o.rita.want(404, "GET", "/-/files/scan.png", "")
	o.rita.want(200, "GET", "/-/files/logo.png", "")
	o.operator.lacks("access/rules", "concurrently")
}

func TestPageMovedOutOfSightIsNotPublishedAgain(t *testing.T) {
	t.Parallel()
	const moved = "was moved to where you cannot read it"
	o := newOffice(t, Config{})
	edgar := o.operator.addUser("edgar", api.RoleEditor)
	base := edgar.create("Offer", "a\n")
	o.hana.move("Offer", "HR/Dismissal")
	edit := fmt.Sprintf(`{"text": "my words", "base": [%q]}`, base)
	edgar.want(409, "PUT", "pages/Offer", edit, `"code":"conflict"`, moved, `"yours":"my words"`, api.NextOutOfSight)
	edgar.want(409, "POST", "restore", `{"path": "Offer"}`, "page_exists", moved)
	if view := edgar.want(404, "GET", "/Offer", "", moved); strings.Contains(view, `value="restore"`) {
		t.Errorf("the old address offers to restore the page: %s", view)
	}
	form := url.Values{"text": {"my words"}, "base": {base}}.Encode()
	editor := edgar.want(409, "POST", "/Offer", form, moved, "my words", "Edit Offer", `name="base" value="`+base)
	if strings.Contains(editor, "Dismissal") {
		t.Errorf("the editor has the closed name: %s", editor)
	}

	edgar.create("Offer", "another page\n")
	edgar.want(409, "PUT", "pages/Offer", edit, moved)
	edgar.want(200, "DELETE", "pages/Offer?base=current", "")
	edgar.want(200, "POST", "restore", `{"path": "Offer"}`)
	edgar.want(200, "GET", "/Offer.md", "", "another page")
}

func TestEditorOfRenamedPageCreatesNothing(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	base := o.hana.create("HR/Plan", "a\n")
	o.hana.move("HR/Plan", "Plan")
	form := url.Values{"text": {"b"}, "base": {base}}.Encode()
	o.hana.want(409, "POST", "/HR/Plan", form, "was renamed while you wrote", "Edit HR/Plan")
}

func TestUndoSaysThatItNeedsConfirmation(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.root.create("Notes", "a\n")
	o.hana.move("Notes", "HR/Notes")
	o.root.want(200, "POST", "undo", `{"by": "hana", "since": "2001-01-01T00:00:00Z"}`, `"needs_confirm":true`)
}
