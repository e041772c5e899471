package node

import (
	"encoding/json"
	"net/url"
	"path"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// setProperty does what the editor's form does, and saves.
func (c caller) setProperty(name, property, value string) {
	c.t.Helper()
	request := api.PropertiesRequest{Text: c.want(200, "GET", "/"+name+".md", ""), Changes: []api.PropertyChange{{Name: property, Values: []string{value}}}}
	body, _ := json.Marshal(request)
	c.overwrite(name, decoded[api.Properties](c.t, c.want(200, "POST", "properties", string(body))).Text)
}

func TestTwoOfficesChangeDifferentProperties(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		pages := map[string]string{
			"Changed": "---\nowner: bob\nreview: 2026-01-01\n---\n# Leave\n\ntext\n",
			"Filled":  "---\nowner:\nreview:\n---\n# Leave\n\ntext\n",
			"One":     "---\nowner: bob\n---\n# Leave\n\ntext\n",
			"Added":   "---\nstatus: open\n---\n# Leave\n\ntext\n",
			"Bare":    "# Leave\n\ntext\n",
		}
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		for name, text := range pages {
			office.create("Rules/"+name, text)
		}
		awaitSameLogs(m.nodes...)
		laptop := m.restart(1, true)
		for name := range pages {
			office.setProperty("Rules/"+name, "owner", "ann")
			laptop.setProperty("Rules/"+name, "review", "2027-01-15")
		}
		m.restart(1, false)
		awaitSameWiki(m.nodes...)
		for name := range pages {
			got := decoded[api.Page](t, office.want(200, "GET", "pages/Rules/"+name, ""))
			listed := office.want(200, "GET", "pages?show=owner&show=review&prefix=Rules/"+name, "")
			if got.Conflict || !strings.Contains(listed, `{"owner":["ann"],"review":["2027-01-15"]}`) {
				t.Errorf("%s is listed as %s, and reads %+v", name, listed, got)
			}
		}
	})
}

func TestErasedPropertyLeavesTablesAndSuggestions(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		c := startAsOperator(t, Config{})
		c.create("Servers", "```pages\n```\n")
		c.create("Servers/Mail", "---\nowner: ann\nlogin: root "+leaked+"\n---\n")
		addresses := []string{"/Servers", "/Servers?print", "pages?in=Servers", "properties"}
		for _, address := range addresses {
			c.want(200, "GET", address, "", leaked)
		}
		c.eraseText(leaked)
		for _, address := range addresses {
			if body := c.want(200, "GET", address, "", "root (erased)"); strings.Contains(body, leaked) {
				t.Errorf("%s has the erased value", address)
			}
		}
	})
}

func TestGuestGetsNoPropertiesAndNoTables(t *testing.T) {
	t.Parallel()
	operator, _, _ := annAndBob(t)
	operator.restrict("/", "users", "users")
	operator.create("Offer/Costs", "---\nmargin: hidden\n---\n")
	operator.create("Offer", "---\nreview: 2001-01-01\narchived: true\n---\nthe offer\n\n> ```pages\n> where: margin = hidden\n> ```\n")
	operator.want(200, "GET", "/Offer", "", "/Offer/Costs", "is archived")
	body := operator.inviteGuest("Offer").gets(200, "", "the offer")
	for _, word := range []string{"hidden", "Costs", "2001", "archived", "overdue", "register"} {
		if strings.Contains(body, word) {
			t.Errorf("a guest gets %q: %s", word, body)
		}
	}
}

// wantListed compares the pages in the folder Notes that meet a condition.
func (c caller) wantListed(condition, want string) {
	c.t.Helper()
	list := decoded[api.List[api.PageItem]](c.t, c.want(200, "GET", "pages?in=Notes&where="+url.QueryEscape(condition), ""))
	got := strings.Join(api.Map(list.Items, func(p api.PageItem) string { return path.Base(p.Path) }), " ")
	if got != want {
		c.t.Errorf("%s: got %q, want %q", condition, got, want)
	}
}

func TestTableFollowsARenamedPageForThoseWhoMayReadIt(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	operator.restrict("Deals", "ann", "ann")
	ann.create("Deals/Harbour", "a project")
	ann.create("Notes/Monday", "---\nproject: \"[[Harbour]]\"\n---\n")
	ann.create("Overview", "```pages\nin: notes\nwhere: project = [[Harbour]]\n```\n")
	ann.wantListed("project = [[Deals/Harbour]]", "Monday")
	bob.wantListed("project = [[Deals/Harbour]]", "")
	ann.rename("Deals/Harbour", "Deals/Marina")
	ann.overwrite("Notes/Monday", "---\nproject: \"[[Marina]]\"\n---\n")
	for _, old := range []string{"[[Deals/Harbour]]", "[[Harbour]]", "Harbour"} {
		ann.wantListed("project = "+old, "Monday")
		bob.wantListed("project = "+old, "")
	}
	bob.wantListed("project = Marina", "Monday")
	ann.want(200, "GET", "/Overview", "", `href="/Notes/Monday"`)
	bob.want(200, "GET", "/Overview", "", "No page here meets the condition: project = [[Harbour]]")
}

func TestTableHasTheOwnersOfMyWork(t *testing.T) {
	t.Parallel()
	operator, ann, _ := annAndBob(t)
	eve := operator.addExternal("eve", api.RoleEditor)
	operator.want(200, "PATCH", "users/bob", `{"display_name": "Bob Stone"}`)
	operator.want(204, "PATCH", "groups/crew", `{"add": ["bob"]}`)
	for name, owner := range map[string]string{"Both": "bob, cara", "Full": "Bob Stone", "Group": "crew", "Other": "ann"} {
		ann.create("Notes/"+name, "---\nowner: "+owner+"\n---\n")
	}
	operator.shareWith("Notes", "users", "eve")
	ann.wantListed("owner = bob", "Both Full Group")
	ann.wantListed("owner = Bob Stone", "Both Full Group")
	ann.wantListed("owner != bob", "Other")
	ann.wantListed("owner = crew", "Group")
	eve.wantListed("owner = bob", "Both")
}
