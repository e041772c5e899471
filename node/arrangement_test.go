package node

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

func (c *contract) arrangement() {
	c.do(204, "PUT", "favourites?page=A", "")
	c.do(200, "GET", "favourites", "")
	c.do(204, "DELETE", "favourites?page=A", "")
	c.do(200, "PUT", "order", `{"folders": [{"folder": "", "names": ["A"]}]}`)
	c.do(200, "GET", "order", "")
	c.do(204, "DELETE", "order?folder=", "")
}

var branchLink = regexp.MustCompile(`<li><a href="/(?:[^"]*/)?([^"/]*)"`)

// awaitMenu waits until the menu lists a folder like this.
func (c caller) awaitMenu(folder, want string) {
	c.t.Helper()
	timing.Eventually(c.t, "the menu of /"+folder, func() error {
		var names []string
		for _, link := range branchLink.FindAllStringSubmatch(c.send("GET", "/-/pages?part=menu&in="+url.QueryEscape(folder), "").Body.String(), -1) {
			names = append(names, link[1])
		}
		if strings.Join(names, " ") != want {
			return fmt.Errorf("it has %v, want %s", names, want)
		}
		return nil
	})
}

func (c caller) arrange(status int, path, side, other string) {
	c.t.Helper()
	c.want(status, "POST", "order", fmt.Sprintf(`{"path": %q, %q: %q}`, path, side, other))
}

func TestOrderByFrontMatter(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	for name, text := range map[string]string{
		"A": "plain", "B": "---\nweight: 10\n---", "C": "---\norder: 9.5\n---", "D/_index": "+++\nweight = 1\n+++", "D/One": "---\nnav_order: -5\n---",
		"E": "---\nsidebar_position: 10\n---", "F/Page": "plain", "F": "---\norder: 11\n---",
	} {
		operator.create("Docs/"+name, text)
	}
	operator.awaitMenu("Docs", "D C B E F A")
	operator.awaitMenu("Docs/D", "_index One")
	operator.want(200, "GET", "/Docs/A", "") // which is cached now
	operator.overwrite("Docs/C", "plain")
	operator.awaitMenu("Docs", "D B E F A C")
	if view := operator.want(200, "GET", "/Docs/A", ""); strings.Index(view, `"/Docs/C"`) < strings.Index(view, `"/Docs/F"`) {
		t.Errorf("the cached view has the old order:\n%s", view)
	}
	operator.arrange(204, "Docs/A", "before", "Docs/B")
	operator.awaitMenu("Docs", "D A B E F C")
	operator.want(204, "DELETE", "order?folder=Docs", "")
	operator.awaitMenu("Docs", "D B E F A C")
}

func TestIndexPageStandsForItsFolder(t *testing.T) {
	t.Parallel()
	ann := startAsOperator(t, Config{}).addUser("ann", api.RoleAdmin)
	for name := range strings.FieldsSeq("Docs/index Docs/Zebra Docs/Öl Docs/Ofen Docs/Pfad") {
		ann.create(name, "text")
	}
	ann.awaitMenu("Docs", "index Ofen %C3%96l Pfad Zebra")
	ann.want(200, "GET", "/Docs/index", "", `href="/-/access?page=Docs"`, `name="up" value="Docs"`)
}

func TestOrderFollowsRenames(t *testing.T) {
	t.Parallel()
	secret := cluster.NewSecret()
	operator := startAsOperator(t, Config{Secret: secret})
	for name := range strings.FieldsSeq("A B C Sub/One Sub/Two") {
		operator.create("Docs/"+name, "text")
	}
	operator.awaitMenu("Docs", "A B C Sub")
	history := operator.want(200, "GET", "recent", "")
	operator.arrange(204, "Docs/Sub", "before", "Docs/A")
	operator.arrange(204, "Docs/A", "after", "Docs/C")
	operator.awaitMenu("Docs", "Sub B C A")
	if now := operator.want(200, "GET", "recent", ""); now != history {
		t.Errorf("arranging has changed pages: %s", now)
	}
	for _, step := range []struct{ from, to, folder, want string }{
		{"Docs/B", "Docs/Z", "Docs", "Sub Z C A"},
		{"Docs/Sub/", "Docs/Under", "Docs", "Under Z C A"},
		{"Docs/C", "Elsewhere/C", "Docs", "Under Z A"},
		{"Docs/", "Manual", "Manual", "Under Z A"},
	} {
		operator.want(201, "POST", "move", fmt.Sprintf(`{"from": %q, "to": %q}`, step.from, step.to))
		operator.awaitMenu(step.folder, step.want)
	}
	for name := range strings.FieldsSeq("Docs/Z Docs/A Manual/B") { // they inherit no place
		operator.create(name, "new")
	}
	operator.awaitMenu("Docs", "A Z")
	operator.arrange(204, "Docs/Z", "before", "Docs/A")
	other := caller{t, start(t, Config{Name: "e2", Secret: secret, Join: []string{operator.node.Addr().String()}}), nil}
	other.awaitMenu("Docs", "Z A")
	other.awaitMenu("Manual", "Under Z A B")
}

func TestOrderAndRights(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
	operator.restrict("Docs/Hidden", "bob", "bob")
	operator.restrict("Fixed", "users", "bob")
	for name := range strings.FieldsSeq("Docs/A Docs/Hidden Docs/Z Fixed/A Fixed/B") {
		bob.create(name, "text")
	}
	bob.awaitMenu("Fixed", "A B")
	ann.arrange(403, "Fixed/B", "before", "Fixed/A")
	ann.arrange(404, "Docs/A", "after", "Docs/Hidden")
	ann.arrange(404, "Docs/A", "after", "Docs/Missing")
	ann.arrange(400, "Docs/A", "after", "Fixed/A")
	ann.want(303, "POST", "/-/order", "down=Docs/A&next=/")
	ann.awaitMenu("Docs", "Z A")
	bob.awaitMenu("Docs", "Hidden Z A")

	for _, step := range []struct {
		by                 caller
		method, body, want string
	}{
		{ann, "GET", "", `"items":[{"folder":"Docs","names":["Z","A"]}]`},
		{ann, "PUT", `{"folders": [{"folder": "Docs", "names": ["Z", "A"]}]}`, `{}`},
		{ann, "PUT", `{"folders": [{"folder": "Docs", "names": ["A", "Z"]}]}`, `{"kept":["Docs"]}`},
		{ann, "PUT", `{"folders": [{"folder": "Fixed", "names": ["B"]}, {"folder": "Docs/../Fixed", "names": ["B"]}]}`, `{"refused":["Fixed","Docs/../Fixed"]}`},
		{ann, "PUT", `{"folders": [{"folder": "Docs", "names": ["A", "Hidden", "../Fixed/B", "Z"]}], "overwrite": true}`, `{}`},
		{bob, "GET", "", `"items":[{"folder":"Docs","names":["A","Z"]}]`},
	} {
		if got := step.by.want(200, step.method, "order", step.body); !strings.Contains(got, step.want) {
			t.Errorf("%s %s: got %s, want %s", step.method, step.body, got, step.want)
		}
	}
}

func TestFavourites(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann, bob := operator.addUser("ann", api.RoleReader), operator.addUser("bob", api.RoleEditor)
	operator.restrict("Board", "bob", "bob")
	for name := range strings.FieldsSeq("Plan Menu Board/Pay") {
		bob.create(name, "text")
	}
	for name, status := range map[string]int{"Plan": 204, "Menu": 204, "Home": 204, "Board/Pay": 404, "Missing": 404} {
		ann.want(status, "PUT", "favourites?page="+name, "")
	}
	bob.want(200, "GET", "favourites", "", `"items":[]`)
	bob.want(201, "POST", "move", `{"from": "Plan", "to": "Old"}`)
	bob.create("Plan", "another page")
	bob.want(201, "POST", "move", `{"from": "Menu", "to": "Board/Menu", "confirm": true}`)
	ann.await("favourites", `[{"path":"Home","title":"Welcome"},{"path":"Old"}]`)
	ann.want(303, "POST", "/-/favourites", "remove=Old")
	ann.want(200, "GET", "favourites", "", `[{"path":"Home","title":"Welcome"}]`)
}
