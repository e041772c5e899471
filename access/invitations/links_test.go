package invitations_test

import (
	"testing"
	"time"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/ticket"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func TestLinksEnd(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	ctx := t.Context()
	invite := func(r *Replica, name string, role api.Role) string {
		code, _, err := r.Invitations.Invite(ctx, ByOperator, api.InvitationRequest{Name: name, Role: role})
		r.Must(err)
		return code
	}
	promoted, demoted := invite(a, "rita", api.RoleReader), invite(a, "ed", api.RoleEditor)
	a.Set("rita", api.UserRequest{Role: api.RoleAdmin})
	a.Set("ed", api.UserRequest{Role: api.RoleReader})
	replaced := invite(a, "ann", "")
	left, right := invite(a, "ann", ""), invite(b, "ann", "")
	older := ticket.NewSigner(a.Store, time.Now).Sign(ticket.ForLink, ticket.Ticket{Node: a.Store.Node(), User: Got(a.Accounts.FindUser("bob")), Expires: time.Now().Unix() + 600})
	Heal(a, b, c)
	for _, code := range []string{demoted, left, right, older} {
		Got(c.Invitations.Invited(code))
	}
	if open := Got(c.Invitations.List()); len(open) != 3 {
		t.Errorf("want one link for ed, and two for ann: %+v", open)
	}

	c.Must(c.Invitations.Revoke(ctx, ByOperator, "ann"))
	for _, code := range []string{promoted, replaced, left, right, older} {
		WantError(t, Failure(c.Invitations.Invited(code)), "used up")
	}
	Got(c.Invitations.Redeem(ctx, demoted, invitations.SignUp{Password: GoodPassword}))
	WantError(t, c.Invitations.Revoke(ctx, ByOperator, "ed"), "no open link")
}

func TestEndedLinksStayEnded(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	ctx := t.Context()
	a.Set("bob", api.UserRequest{Role: api.RoleAdmin})
	bob := authz.Identity{User: Got(a.Accounts.FindUser("bob")), Name: "bob"}
	setAndSetBack := func(name string, role, former api.Role) {
		a.Set(name, api.UserRequest{Role: role})
		a.Set(name, api.UserRequest{Role: former})
	}
	for name, change := range map[string]func(){
		"promoted": func() { setAndSetBack("promoted", api.RoleEditor, api.RoleReader) },
		"demoted":  func() { setAndSetBack("bob", api.RoleEditor, api.RoleAdmin) },
		"suspended": func() {
			a.Must(a.Logins.Suspend(ctx, ByOperator, "bob"))
			a.Must(a.Logins.Resume(ctx, ByOperator, "bob"))
		},
	} {
		code, _, err := a.Invitations.Invite(ctx, bob, api.InvitationRequest{Name: name, Role: api.RoleReader})
		a.Must(err)
		Got(a.Invitations.Invited(code))
		change()
		WantError(t, Failure(a.Invitations.Invited(code)), "used up")
	}
}
