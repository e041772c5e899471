package node

import (
	"bufio"
	"fmt"
	"html"
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func (c caller) addExternal(name string, role api.Role) caller {
	c.t.Helper()
	c.want(200, "POST", "users", fmt.Sprintf(`{"name": %q, "role": %q, "is_external": true}`, name, role), `"is_external":true`)
	return c.node.bearer(c.t, decoded[api.Token](c.t, c.want(200, "POST", "users/"+name+"/tokens", "{}")).Secret)
}

// wantChangesOnlyOf follows the stream of changes during some steps, the last of which changes the page called last.
func wantChangesOnlyOf(c caller, last string, steps func()) {
	c.t.Helper()
	lines := bufio.NewScanner(c.open("", route.V1+"changes").Body)
	steps()
	for !strings.Contains(lines.Text(), last) {
		if !lines.Scan() || strings.Contains(lines.Text(), canaryText) {
			c.t.Fatalf("the stream has %q, and the error %v", lines.Text(), lines.Err())
		}
	}
}

const inviteEve = "invite&external=Eve+Lee+%3Ceve@example.org%3E"

func TestInviteFromShare(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	admin, ann := operator.addUser("root", api.RoleAdmin), operator.addUser("ann", api.RoleEditor)
	operator.restrict("/", "users", "users")
	for _, name := range []string{"Handbook", "Projects/Roof", "Projects/Roof/Costs", "Projects/Wall"} {
		ann.create(name, "text")
	}
	ann.wantWithout(dialogOf("Projects/Roof"), "Invite somebody")

	question := admin.sendDialog(409, "Projects/Roof", inviteEve, "eve.lee can also read", "Projects/Roof/Costs")
	admin.wantWithout("users", "eve")
	done := admin.agree("Projects/Roof", question)
	admin.want(200, "GET", "users/eve.lee", "", `"role":"editor"`, `"is_external":true`, `"email":"eve@example.org"`)
	admin.want(200, "GET", "access/rules", "", `"folder":"Projects/Roof","read":"eve.lee,users","write":"eve.lee,users"`)
	admin.want(200, "GET", "/-/admin/users", "", "external", "Can open: Projects/Roof")
	admin.sendDialog(409, "Projects/Wall", inviteEve, "the user eve.lee has this address already", "if that is the same person")

	link, err := url.Parse(html.UnescapeString(found(t, `value="(http[^"]*code=[^"]*)"`, done)))
	if err != nil {
		t.Fatal(err)
	}
	joined := caller{t, admin.node, nil}.send("POST", link.RequestURI(), "password=gull+tar+rope+oar&again=gull+tar+rope+oar")
	cookie, _, _ := strings.Cut(joined.Header().Get("Set-Cookie"), ";")
	eve := caller{t, admin.node, map[string][]string{"Cookie": {cookie}}}
	eve.overwrite("Projects/Roof/Costs", "tiles")
	eve.want(404, "GET", "pages/Projects/Wall", "")
	eve.wantWithout("pages", "Handbook", "Wall")
	eve.want(200, "GET", dialogOf("Projects/Roof"), "", "You can read and write here.")
	eve.want(307, "GET", "/", "", `href="/Projects/Roof"`)

	ann.want(409, "POST", "move", `{"from": "Handbook", "to": "Projects/Roof/Handbook"}`, "eve.lee would gain")
	eve.want(200, "GET", "/Projects/Roof?edit", "", "eve.lee, other users and admins")

	ann.want(201, "POST", "move", `{"from": "Projects/Roof/", "to": "Projects/Tiles"}`)
	eve.overwrite("Projects/Tiles/Costs", "slates")
}

func TestSharingSaysWhatAnExternalUserGets(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	admin := operator.addUser("root", api.RoleAdmin)
	operator.addExternal("rita", api.RoleReader)
	operator.restrict("/", "everyone", "users")
	admin.create("Roof", "text")
	admin.sendDialog(200, "Roof", "add=rita&level=write", "rita has the role reader, and cannot write")
	operator.restrict("/", "users", "users", "stay open to rita: Roof")
	caller{t, operator.node, nil}.want(401, "GET", "pages/Roof", "")

	operator.addUser("ann", api.RoleEditor)
	operator.want(204, "PATCH", "groups/staff", `{"add": ["ann"]}`)
	operator.restrict("Roof", "users", "users")
	operator.restrict("/", "@staff", "@staff", "stay open to new users: Roof")
	admin.want(200, "POST", "/-/admin/groups", "group=staff&add=rita", "these are external users", `rita <span class="badge">external`)
}

func TestInvitationToAPublicPageOutlastsTheClosing(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{})
	admin := operator.addUser("root", api.RoleAdmin)
	admin.create("Roof", "text")
	admin.sendDialog(200, "Roof", inviteEve, "code=")
	admin.want(200, "GET", "/-/admin/users", "", "Can open: the whole wiki")
	operator.restrict("/", "users", "users")
	admin.want(200, "GET", "access/check?page=Roof", "", `"readers":["eve.lee","root"]`)
}

func TestMarkOfAnExternalUser(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	ann := operator.addUser("ann", api.RoleEditor)
	operator.restrict("/", "users", "users")
	operator.create("Old", "x")
	ann.want(200, "GET", "pages/Old", "")

	operator.want(200, "PATCH", "users/ann", `{"is_external": true}`)
	ann.want(403, "GET", "pages/Old", "")
	operator.want(400, "PATCH", "users/ann", `{"role": "admin"}`, "cannot be an admin")
	operator.want(400, "POST", "invitations", `{"name": "ann", "is_external": true}`, "only a new user")

	form := "/-/admin/users/" + decoded[api.User](t, operator.want(200, "GET", "users/ann", "")).ID
	operator.want(200, "POST", form, "action=save&name=ann&role=editor", "Saved.") // from before the mark
	ann.want(403, "GET", "pages/Old", "")
	operator.want(200, "POST", form, "action=save&name=ann&role=editor&was_external=", "now counts among all users")
	ann.want(200, "GET", "pages/Old", "")
	operator.want(200, "GET", "/-/admin/audit", "", "now external", "no longer external")
}

func TestOwnersShareOutsideOnlyIfAllowed(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{})
	ann, eve := operator.addUser("ann", api.RoleEditor), operator.addExternal("eve", api.RoleEditor)
	operator.want(204, "PATCH", "groups/crew", `{"add": ["eve"]}`)
	operator.want(200, "PUT", "access/personal", `{"enabled": true}`)
	ann.create("People/ann/Notes", "mine")
	for _, party := range []string{"eve", "@crew"} {
		ann.want(403, "PUT", "access/rules", `{"folder": "People/ann/Notes", "read": ["`+party+`"], "write": ["ann"]}`, "external users: eve")
	}
	ann.restrict("People/ann/Notes", "users", "ann")
	eve.want(404, "GET", "pages/People/ann/Notes", "")

	operator.want(200, "PUT", "access/personal", `{"enabled": true, "outside": true}`)
	ann.restrict("People/ann/Notes", "eve", "ann")
	eve.want(200, "GET", "pages/People/ann/Notes", "")
	operator.want(200, "PUT", "access/personal", `{"enabled": true, "outside": false}`, "still admit external users: People/ann/Notes")

	operator.want(200, "PATCH", "users/ann", `{"is_external": true}`)
	ann.want(403, "PUT", "access/rules", `{"folder": "People/ann/Notes", "read": ["users"], "write": ["ann"]}`)
}
