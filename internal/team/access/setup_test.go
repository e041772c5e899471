package access

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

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

func TestWikiIsNewForAWeek(t *testing.T) {
	a := newReplica(t, "a")
	a.save("Page")
	if !a.Unclaimed() {
		t.Error("not new at once")
	}
	a.setClockAhead(newFor)
	if a.Unclaimed() || a.HasOlderPast() {
		t.Errorf("after a week: unclaimed %v, older past %v", a.Unclaimed(), a.HasOlderPast())
	}
}

func TestOnlyOlderWikisAskAboutReleases(t *testing.T) {
	request := api.RuleRequest{Folder: "Pay", Read: []string{users}, Write: []string{users}}
	for name, created := range map[string]time.Time{"upgraded": {}, "late node": time.Now().Add(newFor + time.Hour)} {
		a := newReplica(t, name[:4])
		a.save("Page")
		a.created = created
		wantError(t, failure(a.SetRule(t.Context(), byOperator, request)), "older releases")
	}
	got(newReplica(t, "new").SetRule(t.Context(), byOperator, request))
}
