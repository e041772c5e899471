package access

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func TestLinksEnd(t *testing.T) {
	a, b, c := threeReplicas(t)
	ctx := t.Context()
	invite := func(r *replica, name string, role api.Role) string {
		code, _, err := r.Invite(ctx, byOperator, api.InvitationRequest{Name: name, Role: role})
		r.must(err)
		return code
	}
	promoted, demoted := invite(a, "rita", api.RoleReader), invite(a, "ed", api.RoleEditor)
	a.set("rita", api.UserRequest{Role: api.RoleAdmin})
	a.set("ed", api.UserRequest{Role: api.RoleReader})
	replaced := invite(a, "ann", "")
	left, right := invite(a, "ann", ""), invite(b, "ann", "")
	older := a.sign(forLink, ticket{Node: a.store.Node(), User: got(a.FindUser("bob")), Expires: time.Now().Unix() + 600})
	heal(a, b, c)
	for _, code := range []string{demoted, left, right, older} {
		got(c.Invited(code))
	}
	if open := got(c.Invitations()); len(open) != 3 {
		t.Errorf("want one link for ed, and two for ann: %+v", open)
	}

	wantError(t, c.RevokeInvitation(ctx, byOperator, "ann", false), "older releases")
	c.must(c.RevokeInvitation(ctx, byOperator, "ann", true))
	for _, code := range []string{promoted, replaced, left, right, older} {
		wantError(t, failure(c.Invited(code)), "used up")
	}
	got(c.Redeem(ctx, demoted, SignUp{Password: goodPassword}))
	wantError(t, c.RevokeInvitation(ctx, byOperator, "ed", false), "no open link")
}

func TestEndedLinksStayEnded(t *testing.T) {
	a, _, _ := threeReplicas(t)
	ctx := t.Context()
	a.set("bob", api.UserRequest{Role: api.RoleAdmin})
	bob := route.Identity{User: got(a.FindUser("bob")), Name: "bob"}
	setAndSetBack := func(name string, role, former api.Role) {
		a.set(name, api.UserRequest{Role: role})
		a.set(name, api.UserRequest{Role: former})
	}
	for name, change := range map[string]func(){
		"promoted": func() { setAndSetBack("promoted", api.RoleEditor, api.RoleReader) },
		"demoted":  func() { setAndSetBack("bob", api.RoleEditor, api.RoleAdmin) },
		"suspended": func() {
			a.must(a.Suspend(ctx, byOperator, "bob", true))
			a.must(a.Resume(ctx, byOperator, "bob"))
		},
	} {
		code, _, err := a.Invite(ctx, bob, api.InvitationRequest{Name: name, Role: api.RoleReader})
		a.must(err)
		got(a.Invited(code))
		change()
		wantError(t, failure(a.Invited(code)), "used up")
	}
}
