package node

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit/coedittest"
)

// This file has the parts of [TestNoWordLeaks] about external users.

// A colleague whom an external user must not learn of has the canary's text in all names.
const hiddenColleague, hiddenAdmin, hiddenGroup = canaryText + "-colleague", canaryText + "-admin", canaryText + "-group"

// checkStranger asks wherever a page names people.
func (m *leakModel) checkStranger(at *site) {
	for _, p := range m.pages {
		for _, address := range []string{"/" + p.name + "?edit", "/" + p.name + "?move", dialogOf(p.name), "mentionable/" + p.name} {
			if mentions(at.as["eve"].send("GET", address, "").Body.String(), "dan") {
				m.fail("eve learns of dan at %s", address)
			}
		}
	}
}

// addColleagues adds an editor, an admin and a group, and closes the wiki to all but users.
func addColleagues(operator caller) (colleague, admin caller) {
	colleague, admin = operator.addUser(hiddenColleague, api.RoleEditor), operator.addUser(hiddenAdmin, api.RoleAdmin)
	operator.want(200, "PATCH", "users/"+hiddenColleague, fmt.Sprintf(`{"display_name": "Dr %s", "email": "%[1]s@example.org"}`, canaryText))
	operator.want(204, "PATCH", "groups/"+hiddenGroup, fmt.Sprintf(`{"add": [%q]}`, hiddenColleague))
	operator.restrict("/", "users", "users")
	return colleague, admin
}

func (c caller) shareWith(folder string, parties ...string) {
	c.t.Helper()
	list := `"` + strings.Join(parties, `", "`) + `"`
	c.want(200, "PUT", "access/rules", fmt.Sprintf(`{"folder": %q, "read": [%s], "write": [%[2]s]}`, folder, list))
}

// inBrowser returns a user with the cookie of a login.
func (c caller) inBrowser(name string) caller {
	c.t.Helper()
	c.want(200, "PATCH", "users/"+name, `{"password": "gull tar rope oar"}`)
	response := caller{c.t, c.node, nil}.send("POST", "/-/login/password", "name="+name+"&password=gull+tar+rope+oar")
	cookie, _, _ := strings.Cut(response.Header().Get("Set-Cookie"), ";")
	return caller{c.t, c.node, http.Header{"Cookie": {cookie}}}
}

// checkRoutesLeakNothingOutside walks the route table. Only the rule for all users hides the canary.
func checkRoutesLeakNothingOutside(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{NATS: "127.0.0.1:0"})
	all := probes(operator, plantCanary(operator))
	colleague, admin := addColleagues(operator)
	byToken := operator.addExternal("eve", api.RoleEditor)
	byCookie := operator.inBrowser("eve")
	operator.want(200, "PUT", "access/personal", `{"enabled": true}`)
	colleague.want(200, "POST", "access/personal/mine", "")
	admin.shareWith("Open", "users", "@"+hiddenGroup, "eve")
	admin.shareWith("After", "@"+hiddenGroup, "eve")
	admin.want(200, "POST", "access/links", `{"page": "Open"}`)
	colleague.want(204, "PUT", "editors/Open?tab=2", "")
	colleague.want(204, "PUT", "watches?page=Open", "")
	byToken.want(204, "PUT", "watches?page=Open", "")
	colleague.comment(canaryPage, "@eve "+canaryText, "")

	all = append(all,
		probe{"GET", dialogOf("Open"), ""}, probe{"GET", dialogOf("After"), ""}, probe{"GET", "mentionable/Open?q=zq", ""},
		probe{"GET", "/Open?move&to=After/Open", ""}, probe{"GET", "/Open?duplicate", ""}, probe{"GET", "/-/choose?field=to&in=", ""},
		probe{"POST", "move", `{"from": "Open", "to": "After/Open", "dry_run": true}`},
		probe{"POST", "move", `{"from": "After", "to": "Open/After"}`},
		probe{"POST", "/After", "action=move&to=Open/After"},
		probe{"POST", "/wiki.git/git-upload-pack", ""}, probe{"GET", "/wiki.git/info/refs?service=git-upload-pack", ""},
	)
	byToken.header.Set("Accept", "application/json, text/event-stream")
	for _, call := range [][2]string{
		{"search", `{"query": "walrus"}`}, {"list", `{}`}, {"read", `{"path": "Open"}`}, {"read", `{"path": "` + canaryPage + `"}`},
		{"history", `{"path": "After"}`}, {"backlinks", `{"path": "Open"}`},
	} {
		request := fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": %q, "arguments": %s}}`, call[0], call[1])
		byToken.want(200, "POST", "/-/mcp", request, `"result"`)
		if leak := byToken.leak(probe{"POST", "/-/mcp", request}); leak != "" {
			t.Errorf("the tool %s: %s", call[0], leak)
		}
	}
	for i, p := range all {
		c := []caller{byToken, byCookie}[i%2]
		if p.path == "/-/logout" {
			c = byToken
		}
		if leak := c.leak(p); leak != "" {
			t.Errorf("%v: %s", p, leak)
		}
	}
	for _, c := range []caller{byToken, byCookie} {
		c.want(200, "GET", "/Open", "", "walrus")
		c.want(200, "GET", "search?q=walrus", "", `"total":1`)
		for _, address := range []string{"/-/metrics", "status", "events", "network/nodes", "services", "kv", "/wiki.git/info/refs?service=git-upload-pack"} {
			c.want(403, "GET", address, "")
		}
		c.want(403, "POST", "access/personal/mine", "")
	}
	wantChangesOnlyOf(byToken, "Open/Later", func() {
		colleague.create("Vault/"+canaryText+"-later", "x")
		colleague.want(204, "PUT", "editors/Vault/"+canaryText+"-later?tab=3", "")
		operator.create("Open/Later", "x")
	})
}

// checkColleaguesStayUnknown: a colleague becomes known to an external user by writing, commenting or a rule's login.
func checkColleaguesStayUnknown(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	colleague, _ := addColleagues(operator)
	writer, commenter := operator.addUser("wim", api.RoleEditor), operator.addUser("cora", api.RoleEditor)
	operator.addUser("nia", api.RoleEditor)
	eve := operator.addExternal("eve", api.RoleEditor)
	operator.shareWith("Project", "users", "@"+hiddenGroup, "nia", "eve")
	writer.create("Project", "plan\n")
	commenter.comment("Project", "fine", "")

	suggested := func(c caller) []string {
		found := decoded[api.List[api.Mentionable]](t, c.want(200, "GET", "mentionable/Project", "")).Items
		return api.Map(found, func(m api.Mentionable) string { return m.Name })
	}
	if got := suggested(eve); !slices.Equal(got, []string{"cora", "nia", "wim", "eve"}) {
		t.Errorf("eve is offered %q", got)
	}
	if got := suggested(writer); !slices.Contains(got, "eve") || !slices.Contains(got, hiddenColleague) {
		t.Errorf("a colleague is offered %q", got)
	}
	for _, name := range []string{hiddenColleague, hiddenGroup, "nobody"} { // all three get the same answer
		eve.want(200, "POST", "comments/Project", `{"text": "@nia @`+name+`"}`, `"nobody":["`+name+`"]`)
		eve.want(200, "GET", "mentionable/Project?text=@"+name, "", `"items":[]`)
	}
	eve.overwrite("Project", "plan @nia @"+hiddenColleague+"\n")
	colleague.wantWithout("inbox", "Project")
	eve.wantWithout("/-/comments/Project", "Dr "+canaryText)

	host := colleague.writer(colleague.browserOnLoopback("").Begin(t.Context(), "Project", colleague.head("Project")))
	guest := eve.joinIn(eve.browserOnLoopback(""), "Project")
	shows := func(name string) func(coedittest.State) bool {
		return func(s coedittest.State) bool { return strings.Contains(fmt.Sprint(s.Writers), name) }
	}
	guest.await("the colleague has no name", shows("Somebody"))
	host.await("the colleague sees eve", shows("eve"))
	host.write(0, "our ")
	host.command("save", "")
	guest.await("the colleague has written", shows("Dr "+canaryText))
}
