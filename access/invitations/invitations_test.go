package invitations_test

import (
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func TestLinks(t *testing.T) {
	a, b, _ := ThreeReplicas(t)
	invite := func(by authz.Identity, name string) string {
		code, _, err := a.Invitations.Invite(t.Context(), by, api.InvitationRequest{Name: name})
		a.Must(err)
		return code
	}
	first, second := invite(ByOperator, ""), invite(ByOperator, "")
	WantError(t, Failure(b.Invitations.Redeem(t.Context(), first, invitations.SignUp{Name: "ann", Password: GoodPassword})), "already")
	admin := b.Browser(Got(b.Invitations.Redeem(t.Context(), first, invitations.SignUp{Name: "root", Password: GoodPassword})))
	Heal(a, b)
	reset, orphaned, late := invite(admin.Identity, "ann"), invite(admin.Identity, "bob"), invite(ByOperator, "bob")
	if !admin.Can(authz.Admin) || a.Browser(logins.Session{Value: reset}).User != "" {
		t.Errorf("the first admin is %+v, or a link is a login", admin)
	}
	session := Got(a.Invitations.Redeem(t.Context(), reset, invitations.SignUp{Password: GoodPassword}))
	for _, code := range []string{first, second, reset, session.Value, late[:len(late)-4]} {
		WantError(t, Failure(a.Invitations.Invited(code)), "used up")
	}
	a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "root"))
	WantError(t, Failure(a.Invitations.Invited(orphaned)), "used up")
	Got(a.Invitations.Invited(late))
	a.SetClockAhead(invitations.LinkTTL)
	WantError(t, Failure(a.Invitations.Invited(late)), "expired")
}

func TestAddressIsNoLogin(t *testing.T) {
	a := NewReplica(t, "a")
	a.Add("old@x.org", api.RoleReader)
	invite := func(p invitations.Person) (invitations.Invitation, error) {
		return a.Invitations.InvitePerson(t.Context(), ByOperator, p, invitations.Terms{Role: api.RoleEditor})
	}
	for _, step := range []struct{ name, address, want string }{
		{"Ann Lee", "ann@x.org", "ann.lee"},
		{"Ann Lee", "lee@y.org", "ann.lee-2"},
		{"", "Bob@x.org", "bob"},
		{"Bob", "bob@y.org", "bob-2"},
		{"", "kate.o'neil@x.org", "kate.o.neil"},
		{"", "admins@x.org", "admins-2"},
		{"Eva Roth", "", "eva.roth"},
	} {
		made := Got(invite(invitations.Person{DisplayName: step.name, Email: step.address}))
		if got := Got(a.Invitations.Invited(made.Code)); got != step.want || made.Login != step.want {
			t.Errorf("%+v: got a link for %s, and the login %s", step, got, made.Login)
		}
	}
	WantError(t, Failure(invite(invitations.Person{DisplayName: "A. Lee", Email: "ANN@x.org"})), "the user ann.lee has this address")
	WantError(t, Failure(invite(invitations.Person{Email: "old@x.org"})), "the user old@x.org has this address")
	WantError(t, Failure(invite(invitations.Person{DisplayName: "Eva Roth"})), "already")
	WantError(t, Failure(invite(invitations.Person{Login: "bob", Email: "third@x.org"})), "already")
}

func TestSetupLinkWorksOnce(t *testing.T) {
	a, other := NewReplica(t, "a"), NewReplica(t, "other")
	earlier, code := Got(a.Invitations.OfferSetup()), Got(a.Invitations.OfferSetup())
	WantError(t, Failure(a.Invitations.Invited(earlier)), "used up")
	WantError(t, Failure(other.Invitations.Invited(code)), "used up")

	form := invitations.SignUp{Name: "ann", DisplayName: new("Operator"), Password: GoodPassword}
	WantError(t, Failure(a.Invitations.Redeem(t.Context(), code, form)), "taken for the login")
	if !a.Unclaimed() {
		t.Fatal("a refused form has changed the wiki")
	}
	form.DisplayName = new("Ann Müller")
	admin := a.Browser(Got(a.Invitations.Redeem(t.Context(), code, form)))
	if !admin.Can(authz.Admin) || admin.DisplayName != "Ann Müller" || a.Visitor().Can(authz.ReadSome) || a.Unclaimed() {
		t.Errorf("admin %+v, visitor %+v", admin, a.Visitor())
	}
	WantError(t, Failure(a.Invitations.Invited(code)), "used up")
}

func TestSetupLinkEnds(t *testing.T) {
	for name, change := range map[string]func(r *Replica){
		"after a day": func(r *Replica) { r.SetClockAhead(invitations.SetupTTL) },
		"with a user": func(r *Replica) { r.Add("bob", api.RoleReader) },
		"with a rule": func(r *Replica) { r.Restrict("Board", "users") },
		"with a user who is gone": func(r *Replica) {
			r.Add("bob", api.RoleAdmin)
			r.Must(r.Accounts.RemoveUser(t.Context(), ByOperator, "bob"))
		},
	} {
		a := NewReplica(t, "a")
		code := Got(a.Invitations.OfferSetup())
		change(a)
		WantError(t, Failure(a.Invitations.Invited(code)), "used up")
		if offered := Got(a.Invitations.OfferSetup()) != ""; offered != (name == "after a day") {
			t.Errorf("%s: another link is offered: %v", name, offered)
		}
	}
}

func TestMeshOffersNoSetup(t *testing.T) {
	a, b, _ := ThreeReplicas(t)
	if Got(a.Invitations.OfferSetup())+Got(b.Invitations.OfferSetup()) != "" {
		t.Error("a node that may lack users offers a link")
	}
}
