package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func (c *contract) personal() {
	c.do(200, "PUT", "access/personal", `{"enabled": true, "confirm": true}`)
	c.do(200, "POST", "users", `{"name": "olga", "role": "editor"}`)
	c.token = decoded[api.Token](c.T, string(c.do(200, "POST", "users/olga/tokens", "{}"))).Secret
	c.do(200, "POST", "access/personal/mine", "")
	c.token = ""
	c.do(200, "GET", "access/personal", "")
	c.do(200, "PUT", "access/personal", `{"enabled": false}`)
}

func withPersonalFolders(t *testing.T) (operator, ann, bob caller) {
	operator, ann, bob = annAndBob(t)
	operator.want(200, "PUT", "access/personal", `{"enabled": true}`, "only admins can clone", "900 rules")
	return operator, ann, bob
}

func (c caller) ownFolder() string {
	c.t.Helper()
	return decoded[api.PersonalFolder](c.t, c.want(200, "POST", "access/personal/mine", "")).Folder
}

func (c caller) mayNotShare(folder, reader string) {
	c.t.Helper()
	c.want(403, "PUT", "access/rules", fmt.Sprintf(`{"folder": %q, "read": [%q], "write": ["admins"]}`, folder, reader))
}

func TestPersonalFolderAtFirstUse(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	ann.want(409, "POST", "access/personal/mine", "", "personal_off")
	ann.want(201, "PUT", "/-/files/People/photo.png", "x")
	operator.want(409, "PUT", "access/personal", `{"enabled": true}`, "not_empty")
	operator.want(200, "PUT", "access/personal", `{"enabled": true, "parent": "个人"}`)
	bob.create("Draft", "bob's draft")
	operator.want(200, "GET", "access/personal", "", `"folders":[]`)
	operator.wantWithout("doctor", "个人")

	bob.want(403, "PUT", "pages/个人/ann/Notes", `{"text": "first"}`)
	ann.create("个人/ann/Notes", "ann's notes")
	bob.want(201, "POST", "move", `{"from": "Draft", "to": "个人/bob/Draft", "confirm": true}`)
	bob.want(404, "GET", "pages/个人/ann/Notes", "")
	ann.want(404, "GET", "pages/个人/bob/Draft", "")
	operator.want(200, "GET", "pages/个人/ann/Notes", "")
	operator.addUser("rita", api.RoleReader).want(403, "POST", "access/personal/mine", "")

	operator.want(200, "PUT", "access/personal", `{"enabled": false}`)
	ann.want(200, "GET", "pages/个人/ann/Notes", "")
	ann.mayNotShare("个人/ann", "bob")
	operator.want(200, "PUT", "access/personal", `{"enabled": true}`, `"folder":"个人/ann"`)
	ann.restrict("个人/ann", "bob", "ann")
}

func TestPersonalFolderTakesNothingOver(t *testing.T) {
	t.Parallel()
	operator, ann, bob := withPersonalFolders(t)
	operator.create("People/bob/Review", "about bob")
	operator.want(200, "DELETE", "pages/People/bob/Review?base=current", "")
	ann.create("People/ann/Diary", "the first ann")
	operator.want(200, "PATCH", "users/ann", `{"name": "anna"}`)
	newAnn := operator.addUser("ann", api.RoleEditor)
	for login, user := range map[string]caller{"bob": bob, "ann": newAnn, "ci.git": operator.addUser("ci.git", api.RoleEditor)} {
		folder := user.ownFolder()
		if !strings.HasPrefix(folder, "People/"+login+"~") {
			t.Errorf("%s has got %s", login, folder)
		}
		user.create(folder+"/Notes", "mine")
	}
	if folder := ann.ownFolder(); folder != "People/ann" {
		t.Errorf("a renamed user has got %s", folder)
	}
	bob.want(404, "GET", "history/People/bob/Review", "")
	operator.want(204, "DELETE", "users/anna", "")
	newAnn.want(404, "GET", "pages/People/ann/Diary", "")
	newAnn.mayNotShare("People/ann", "ann")
	operator.want(200, "GET", "doctor", "", "without an owner: People/ann")
}

func TestOwnersShareOnlyTheirFolder(t *testing.T) {
	t.Parallel()
	operator, ann, bob := withPersonalFolders(t)
	old := ann.create("People/ann/Plan", "plan")
	ann.create("People/ann/Diary", "diary")
	ann.restrict("People/ann/Plan", "bob", "bob", `"read":"ann,bob"`, `"write":"ann,bob"`)
	ann.want(201, "POST", "move", `{"from": "People/ann/Plan", "to": "People/ann/Project", "with_rule": true}`)
	bob.want(200, "GET", "pages/People/ann/Project", "")
	bob.want(404, "GET", "pages/People/ann/Diary", "")
	bob.mayNotShare("People/ann/Project", "users")
	ann.want(200, "PUT", "access/rules", `{"folder": "People/ann/Project", "read": ["ann"], "write": ["ann"]}`)
	bob.want(404, "GET", "pages/People/ann/Plan?rev="+old, "")
	ann.want(204, "DELETE", "access/rules?folder=People/ann/Project", "")
	ann.want(409, "DELETE", "access/rules?folder=People/ann", "", "lock you out")

	operator.restrict("People/ann/Sealed", "admins", "admins")
	ann.wantWithout("/-/access?page=People/ann", "Sealed", "Remove the rule")
	for _, folder := range []string{"/", "Open", "People", "People/bob", "People/anne", "People/ann/Sealed", "People/ann/Sealed/In"} {
		ann.mayNotShare(folder, "ann")
		ann.want(403, "DELETE", "access/rules?folder="+folder, "")
	}
	readOnly := decoded[api.Token](t, operator.want(200, "POST", "users/ann/tokens", `{"scope": "read"}`))
	operator.node.bearer(t, readOnly.Secret).mayNotShare("People/ann", "bob")

	ann.want(201, "POST", "move", `{"from": "People/ann/", "to": "Moved", "confirm": true}`)
	ann.want(200, "GET", "pages/Moved/Diary", "")
	bob.want(404, "GET", "pages/Moved/Diary", "")
	ann.mayNotShare("Moved", "bob")
}

func TestOwnersShareOutsideIfAllowed(t *testing.T) {
	t.Parallel()
	operator, ann, bob := withPersonalFolders(t)
	ann.create("People/ann/Plan", "plan")
	ann.create("People/ann/Leaving", "leaving")
	ann.mayNotShare("People/ann/Blog", "everyone")
	ann.want(403, "POST", "access/links", `{"page": "People/ann/Plan"}`)
	operator.want(200, "PUT", "access/personal", `{"enabled": true, "outside": true}`)
	ann.restrict("People/ann/Blog", "everyone", "ann")
	guest, other := ann.inviteGuest("People/ann/Plan"), ann.inviteGuest("People/ann/Leaving")
	bob.want(200, "GET", "access/links", "", `"items":[]`)
	bob.want(404, "DELETE", "access/links/"+authz.GuestLinkID(guest.key), "")
	guest.gets(200, "", "plan")
	ann.want(201, "POST", "move", `{"from": "People/ann/Leaving", "to": "Left", "confirm": true}`)
	other.gets(404, "")

	operator.want(200, "PUT", "access/personal", `{"enabled": true, "outside": false}`, "still admit visitors: People/ann/Blog")
	operator.want(200, "PUT", "access/personal", `{"enabled": true, "outside": true}`)
	guest.gets(404, "")
}

func TestOwnerUsesTheDialog(t *testing.T) {
	t.Parallel()
	operator, bob := withBob(t, Config{})
	ann := operator.addUser("ann", api.RoleEditor)
	bob.wantWithout("/Home", "/-/personal")
	operator.want(200, "GET", "/-/admin/sharing", "", "only admins can clone")
	operator.want(400, "POST", "/-/admin/sharing", "action=personal&enabled=on&parent=.Bad", `value=".Bad"`, `name="enabled" checked`)
	operator.want(200, "POST", "/-/admin/sharing", "action=personal&enabled=on&parent=People&outside=on")
	bob.want(200, "GET", "/Home", "", "/-/personal")
	bob.want(303, "GET", "/-/personal", "", "/People/bob")
	bob.want(201, "PUT", "/-/files/People/bob/plan.png", "a picture")
	bob.create("People/bob/Plan", "![[plan.png]]")

	const dialog = "/-/access?page=People/bob/Plan"
	press := func(status int, text string, fields ...string) string {
		t.Helper()
		version := found(t, `name="version" value="(\w+)"`, bob.want(200, "GET", dialog, ""))
		return bob.post(status, text, dialog, append(fields, "version", version, "users", "none", "visitors", "none")...)
	}
	bob.want(200, "POST", "access/links", `{"page": "People/bob/Plan"}`, "guests do not get these files")
	press(200, "guests do not get these files", "guest_files", "")
	press(200, "Files for guests: People/bob/Plan/plan.png", "guest_files", "", "file", "People/bob/plan.png")
	question := press(409, "Plan/plan.png", "add", "ann", "level", "read", "level:bob", "none")
	press(200, "guests with a link can read", "add", "ann", "level", "read", "level:bob", "none", "agreed", formIn(question).Get("agreed"))
	guest := bob.holderOf(press(200, "cannot be shown again", "guest_link", "", "ttl", "24h"))
	guest.await(authz.GuestAddress(guest.key, ""), "<img")
	guest.gets(200, "plan.png", "a picture")
	id := authz.GuestLinkID(guest.key)
	ann.want(200, "GET", dialog, "", id)
	ann.want(403, "POST", dialog, "revoke="+id)

	press(200, "guest links are suspended", "level:ann", "none")
	press(409, "may work again", "add", "ann", "level", "read")
	operator.want(200, "GET", "/-/admin/sharing", "", id, "suspended")
	press(200, "The link is revoked", "revoke", id)
	operator.wantWithout("/-/admin/sharing", id)
	operator.want(200, "POST", "/-/admin/sharing", "action=guests")
	bob.wantWithout(dialog, "Guest links")
}
