package access

import (
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func TestLinks(t *testing.T) {
	a, b, _ := threeReplicas(t)
	invite := func(by route.Identity, name string) string {
		code, _, err := a.Invite(t.Context(), by, api.InvitationRequest{Name: name})
		a.must(err)
		return code
	}
	first, second := invite(byOperator, ""), invite(byOperator, "")
	wantError(t, failure(b.Redeem(t.Context(), first, SignUp{Name: "ann", Password: goodPassword})), "already")
	admin := b.browser(got(b.Redeem(t.Context(), first, SignUp{Name: "root", Password: goodPassword})))
	heal(a, b)
	reset, orphaned, late := invite(admin.Identity, "ann"), invite(admin.Identity, "bob"), invite(byOperator, "bob")
	if !admin.Can(route.Admin) || a.browser(Session{Value: reset}).User != "" {
		t.Errorf("the first admin is %+v, or a link is a login", admin)
	}
	session := got(a.Redeem(t.Context(), reset, SignUp{Password: goodPassword}))
	for _, code := range []string{first, second, reset, session.Value, late[:len(late)-4]} {
		wantError(t, failure(a.Invited(code)), "used up")
	}
	a.must(a.RemoveUser(t.Context(), byOperator, "root"))
	wantError(t, failure(a.Invited(orphaned)), "used up")
	got(a.Invited(late))
	a.setClockAhead(linkTTL)
	wantError(t, failure(a.Invited(late)), "expired")
}

func TestSetupLinkWorksOnce(t *testing.T) {
	a, other := newReplica(t, "a"), newReplica(t, "other")
	earlier, code := got(a.OfferSetup()), got(a.OfferSetup())
	wantError(t, failure(a.Invited(earlier)), "used up")
	wantError(t, failure(other.Invited(code)), "used up")

	form := SignUp{Name: "ann", DisplayName: new("Operator"), Password: goodPassword, Close: true}
	wantError(t, failure(a.Redeem(t.Context(), code, form)), "taken for the login")
	form.DisplayName, a.lacking = new("Ann Müller"), []string{"old"}
	wantError(t, failure(a.Redeem(t.Context(), code, form)), "have not announced")
	a.lacking, a.unheard = nil, []string{"laptop"}
	wantError(t, failure(a.Redeem(t.Context(), code, form)), "has not heard")
	if !a.Unclaimed() {
		t.Fatal("a refused form has changed the wiki")
	}
	a.unheard = nil
	admin := a.browser(got(a.Redeem(t.Context(), code, form)))
	if !admin.Can(route.Admin) || admin.DisplayName != "Ann Müller" || a.visitor().Can(route.ReadSome) || a.Unclaimed() {
		t.Errorf("admin %+v, visitor %+v", admin, a.visitor())
	}
	wantError(t, failure(a.Invited(code)), "used up")
}

func TestSetupLinkEnds(t *testing.T) {
	for name, change := range map[string]func(r *replica){
		"after a day": func(r *replica) { r.setClockAhead(setupTTL) },
		"with a user": func(r *replica) { r.add("bob", api.RoleReader) },
		"with a rule": func(r *replica) { r.restrict("Board", "users") },
		"with a user who is gone": func(r *replica) {
			r.add("bob", api.RoleAdmin)
			r.must(r.RemoveUser(t.Context(), byOperator, "bob"))
		},
	} {
		a := newReplica(t, "a")
		code := got(a.OfferSetup())
		change(a)
		wantError(t, failure(a.Invited(code)), "used up")
		if offered := got(a.OfferSetup()) != ""; offered != (name == "after a day") {
			t.Errorf("%s: another link is offered: %v", name, offered)
		}
	}
}

func TestMeshOffersNoSetup(t *testing.T) {
	a, b, _ := threeReplicas(t)
	if got(a.OfferSetup())+got(b.OfferSetup()) != "" {
		t.Error("a node that may lack users offers a link")
	}
}
