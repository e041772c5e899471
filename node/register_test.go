package node

import (
	"encoding/json"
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
