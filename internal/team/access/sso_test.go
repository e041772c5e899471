package access

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/claims"
)

// person returns claims with an address that the provider vouches for.
func person(name string, groups ...string) Claims {
	return Claims{
		Issuer: "https://id.example", Subject: "s-" + name, Name: name,
		Email: name + "@example.org", Domain: "example.org", Groups: groups,
	}
}

func (r *replica) arrive(c Claims) (Session, error) { return r.LoginExternal(r.t.Context(), c) }

func (r *replica) limit(request api.LoginSettingsRequest) {
	r.t.Helper()
	request.Confirm = true
	r.must(failure(r.SetLoginSettings(r.t.Context(), byOperator, request)))
}

func (r *replica) changeOutside(group string, request api.GroupRequest) {
	r.t.Helper()
	r.must(r.ChangeGroup(r.t.Context(), byOperator, group, request))
}

func TestSignUpLimits(t *testing.T) {
	a, _, _ := threeReplicas(t)
	got(a.arrive(person("early")))
	a.limit(api.LoginSettingsRequest{SignUpDomains: &[]string{"Example.org"}, SignUpGroups: &[]string{"Wiki Users", "hr"}})
	unverified, elsewhere := person("x", "hr"), person("x", "hr")
	unverified.Domain, elsewhere.Domain = "", "sub.example.org"
	before := a.store.LastArrival()
	wantError(t, failure(a.arrive(unverified)), `has not confirmed yours (identity "s-x")`)
	wantError(t, failure(a.arrive(elsewhere)), "no addresses of sub.example.org")
	wantError(t, failure(a.arrive(person("x", "Wiki", "/staff/hr"))), "only members of certain groups")
	wantError(t, a.viaProxy("x", "hr").Refusal, "has not confirmed yours")
	wantError(t, a.viaProxy("x@example.org", "staff").Refusal, "only members of certain groups")
	if a.store.LastArrival() != before {
		t.Error("a refusal was stored")
	}
	got(a.arrive(person("x", "Wiki Users")))
	got(a.arrive(person("y", "/hr")))
	if p := a.viaProxy("z@example.org", "staff|hr"); p.Name != "z@example.org" {
		t.Errorf("%+v", p)
	}
	a.limit(api.LoginSettingsRequest{InvitedOnly: new(true)})
	wantError(t, failure(a.arrive(person("late", "hr"))), "only invited people")
	if refusal := a.viaProxy("late@example.org", "hr").Refusal; !strings.HasSuffix(refusal.Next, "--proxy-name late@example.org") {
		t.Error(refusal.Next)
	}
	got(a.arrive(person("early")))
}

func TestNewcomerCannotPassForAnotherLogin(t *testing.T) {
	a, _, _ := threeReplicas(t)
	a.add("rosa", api.RoleAdmin)
	for _, c := range []struct{ wanted, want string }{
		{"r\u043esa", "r\u043esa-2"},
		{"ros\u0430", "ros\u0430-3"},
		{"rosa_", "rosa_-2"},
		{"\u043eperator", "\u043eperator-2"},
		{"rosalie", "rosalie"},
		{"小明", "小明"},
	} {
		session := got(a.arrive(Claims{Issuer: "https://id.example", Subject: c.wanted, Name: c.wanted}))
		if name := a.browser(session).Name; name != c.want {
			t.Errorf("%+q has got the login %+q, want %+q", c.wanted, name, c.want)
		}
	}
	if name := a.viaProxy("R\u041eSA", "").Name; name != "R\u041eSA-4" {
		t.Errorf("a proxy's newcomer has got the login %+q", name)
	}
}

func TestLinkBindsAnIdentityOnce(t *testing.T) {
	a, b, _ := threeReplicas(t)
	a.limit(api.LoginSettingsRequest{InvitedOnly: new(true)})
	amy, other := person("someone"), person("other")
	amy.Invitation = a.linkFor("amy", api.RoleEditor)
	other.Invitation = amy.Invitation
	heal(a, b)
	if p := b.browser(got(b.arrive(amy))); p.Name != "amy" {
		t.Errorf("%+v", p)
	}
	heal(a, b)
	if u := got(a.User("amy")); u.Subject != "s-someone" || u.Role != api.RoleEditor || u.Email != amy.Email {
		t.Errorf("%+v", u)
	}
	wantError(t, failure(a.arrive(other)), "used up")
	wantError(t, failure(a.Redeem(t.Context(), amy.Invitation, SignUp{Password: goodPassword})), "used up")
	other.Invitation = a.linkFor("amy", "")
	wantError(t, failure(a.arrive(other)), "has another identity")
	amy.Invitation = a.linkFor("zoe", api.RoleAdmin)
	wantError(t, failure(a.arrive(amy)), "as the user amy already")
}

func TestLinkDoesNotPassASecondFactor(t *testing.T) {
	a, _, _ := threeReplicas(t)
	a.must(a.change(func(s *state) error {
		return s.updateFactor(t.Context(), got(a.User("ann")).ID, secondFactor{Void: true}, note(byOperator, "test"))
	}))
	thief := person("thief")
	thief.Invitation = a.linkFor("ann", "")
	wantError(t, failure(a.arrive(thief)), "second factor")
}

func TestOnlyAVerifiedAddressFindsAnInvitation(t *testing.T) {
	a, _, _ := threeReplicas(t)
	a.limit(api.LoginSettingsRequest{InvitedOnly: new(true)})
	a.set("ann", api.UserRequest{Email: new("Ann@example.org")})
	a.set("bob", api.UserRequest{Email: new("bob@example.org"), Password: goodPassword})
	wantError(t, failure(a.arrive(person("ann"))), "only invited people") // no link is open
	a.linkFor("ann", "")
	a.linkFor("bob", "")
	wantError(t, failure(a.arrive(person("bob"))), "only invited people") // he can have chosen the address
	unverified := person("ann")
	unverified.Domain = ""
	wantError(t, failure(a.arrive(unverified)), "only invited people")
	if p := a.browser(got(a.arrive(person("ann")))); p.Name != "ann" {
		t.Errorf("%+v", p)
	}
}

func TestAddressFollowsTheProviderUnlessItWasChangedHere(t *testing.T) {
	a, _, _ := threeReplicas(t)
	eva := person("eva")
	for _, step := range []struct {
		setHere       *string
		claimed, want string
	}{
		{nil, "", ""}, {nil, "a@x.example", "a@x.example"}, {nil, "b@x.example", "b@x.example"},
		{nil, "", "b@x.example"}, {nil, "no address", "b@x.example"},
		{new("own@x.example"), "c@x.example", "own@x.example"}, {new(""), "d@x.example", ""},
	} {
		if step.setHere != nil {
			a.set("eva", api.UserRequest{Email: step.setHere})
		}
		eva.Email = step.claimed
		got(a.arrive(eva))
		if u := got(a.User("eva")); u.Email != step.want {
			t.Errorf("after %q: %q", step.claimed, u.Email)
		}
	}
}

func TestOutsideNames(t *testing.T) {
	a, b, c := threeReplicas(t)
	a.changeOutside("hr", api.GroupRequest{AddOutside: []string{"HR Team", "/Staff/hr", "example:hr"}})
	a.restrict("HR", "@hr")
	many := []string{"HR Team"}
	for i := range 230 {
		many = append(many, fmt.Sprint("A group ", i))
	}
	got(a.arrive(person("many", many...)))
	got(a.arrive(person("path", "/Staff/hr")))
	got(a.arrive(person("near", "hr team", "Staff/hr")))
	a.wantReaders("HR", "many path")
	if !a.viaProxy("joe", "staff| example:hr").CanRead("HR") || a.viaProxy("joe", "staff").CanRead("HR") {
		t.Error("the groups of a proxy count wrongly")
	}
	if !got(a.Rights(a.viaProxy("joe", "hr"), "HR", false)).ProxyGroups {
		t.Error("the rights do not mention the proxy")
	}
	wantError(t, a.ChangeGroup(t.Context(), byOperator, "hr", api.GroupRequest{AddOutside: []string{"a\nb"}}), "control")
	wantError(t, a.ChangeGroup(t.Context(), byOperator, "hr", api.GroupRequest{AddOutside: many}), "at most 20")
	wantError(t, a.ChangeGroup(t.Context(), byOperator, "hr", api.GroupRequest{RemoveOutside: []string{"x"}}), "no outside name")

	heal(a, b, c)
	a.changeOutside("hr", api.GroupRequest{RemoveOutside: []string{"HR Team"}})
	b.group("hr", "ann", "")
	b.group("hr", "bob", "")
	c.changeOutside("hr", api.GroupRequest{AddOutside: []string{"hr team"}})
	heal(a, b, c)
	b.wantReaders("HR", "ann bob near path")
}

func TestClaimedGroupsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := threeReplicas(t)
		a.group("hr", "ann", "")
		a.restrict("HR", "@hr")
		eva := person("eva", "hr")
		got(a.arrive(eva))
		before := a.store.LastArrival()
		time.Sleep(time.Minute)
		got(a.arrive(eva))
		if a.store.LastArrival() != before {
			t.Error("without a lifetime, a login has written")
		}
		a.limit(api.LoginSettingsRequest{GroupLifetime: new("1h")})
		token := a.token("eva")
		before = a.store.LastArrival()
		var session Session
		for range 59 {
			time.Sleep(time.Minute)
			session = got(a.arrive(eva))
		}
		if writes := a.store.LastArrival() - before; writes != renewalsPerLifetime {
			t.Errorf("an hour of logins has written %d records", writes)
		}
		heal(a, b)
		time.Sleep(time.Hour - time.Second)
		b.wantReaders("HR", "ann eva")
		changed := b.Changed()
		time.Sleep(time.Second + doubtsEvery)
		select {
		case <-changed:
		default:
			t.Error("open streams do not learn of it")
		}
		b.wantReaders("HR", "ann")
		if b.bearer(token).CanRead("HR") || b.PrincipalOf(got(b.User("eva")).ID).CanRead("HR") || b.browser(session).User != "" {
			t.Error("a token, mail or the login has outlived the groups")
		}
		got(b.arrive(eva))
		if !b.bearer(token).CanRead("HR") {
			t.Error("a login does not renew the groups")
		}
	})
}

func TestGoogleWithoutALimitIsNoted(t *testing.T) {
	a, _, _ := threeReplicas(t)
	d := &Directory{cfg: Config{SSO: SingleSignOn{Issuer: claims.Google}}}
	open := d.signUpFindings(got(a.current()))
	a.limit(api.LoginSettingsRequest{SignUpDomains: &[]string{"example.org"}})
	if limited := d.signUpFindings(got(a.current())); len(open) != 1 || len(limited) != 0 {
		t.Error(open, limited)
	}
}

func TestExternalIdentities(t *testing.T) {
	a, b, _ := threeReplicas(t)
	a.group("crew", "", "")
	a.restrict("Crew", "@crew,ann")
	claims := Claims{Issuer: "https://id.example", Subject: "7", Name: "ann", Groups: []string{"/Crew"}}
	session := got(a.LoginExternal(t.Context(), claims))
	got(b.LoginExternal(t.Context(), claims))
	heal(a, b)
	b.wantReaders("Crew", "ann ann-2")
	claims.Groups, claims.Name = nil, "renamed"
	got(a.LoginExternal(t.Context(), claims))
	if p := a.browser(session); p.Name != "ann-2" || p.CanRead("Crew") {
		t.Errorf("after leaving the group: %+v", p)
	}
	a.must(a.RemoveUser(t.Context(), byOperator, "ann-2"))
	wantError(t, failure(a.LoginExternal(t.Context(), claims)), "was removed")
}

func TestDisplayNamesOfSingleSignOn(t *testing.T) {
	a := newReplica(t, "a")
	a.add("bob", api.RoleAdmin)
	for _, step := range []struct{ claimed, chosen, want string }{
		{"Ann Müller", "", "Ann Müller"}, {"Ann Schmidt", "", "Ann Schmidt"}, {"A\u202enn", "", "Ann Schmidt"},
		{"BOB", "", ""}, {"Ann Meier", "Annie", "Annie"}, {"Ann Weber", "", "Annie"},
	} {
		got(a.LoginExternal(t.Context(), Claims{Issuer: "https://id.example", Subject: "1", Name: "ann", DisplayName: step.claimed}))
		if step.chosen != "" {
			a.set("ann", api.UserRequest{DisplayName: &step.chosen})
		}
		a.wantDisplayName("ann", step.want)
	}

	a.setSSO(SingleSignOn{UserHeader: "Remote-User", NameHeader: "Remote-Name"})
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set("Remote-User", "li")
	for _, name := range []string{"李明", "李小明"} {
		r.Header.Set("Remote-Name", name)
		if p := a.Identify(r, route.Credentials{ViaProxy: true}); p.DisplayName != name {
			t.Errorf("by a proxy: %q, want %q", p.DisplayName, name)
		}
	}
	before := a.store.LastArrival()
	a.Identify(r, route.Credentials{ViaProxy: true})
	if a.store.LastArrival() != before {
		t.Error("the same name is written again")
	}
}
