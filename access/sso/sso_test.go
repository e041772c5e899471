package sso_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// person returns claims with an address that the provider vouches for.
func person(name string, groups ...string) sso.Claims {
	return sso.Claims{
		Issuer: "https://id.example", Subject: "s-" + name, Name: name,
		Email: name + "@example.org", Domain: "example.org", Groups: groups,
	}
}

func arrive(r *Replica, c sso.Claims) (logins.Session, error) {
	return r.Logins.LoginExternal(r.T.Context(), logins.Client{}, c)
}

func changeOutside(r *Replica, group string, request api.GroupRequest) {
	r.T.Helper()
	r.Must(r.Accounts.ChangeGroup(r.T.Context(), ByOperator, group, request))
}

func TestSignUpLimits(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	Got(arrive(a, person("early")))
	a.Configure(api.LoginSettingsRequest{SignUpDomains: &[]string{"Example.org"}, SignUpGroups: &[]string{"Wiki Users", "hr"}})
	unverified, elsewhere := person("x", "hr"), person("x", "hr")
	unverified.Domain, elsewhere.Domain = "", "sub.example.org"
	before := a.Store.LastArrival()
	WantError(t, Failure(arrive(a, unverified)), `has not confirmed yours (identity "s-x")`)
	WantError(t, Failure(arrive(a, elsewhere)), "no addresses of sub.example.org")
	WantError(t, Failure(arrive(a, person("x", "Wiki", "/staff/hr"))), "only members of certain groups")
	WantError(t, a.ViaProxy("x", "hr").Refusal, "has not confirmed yours")
	WantError(t, a.ViaProxy("x@example.org", "staff").Refusal, "only members of certain groups")
	if a.Store.LastArrival() != before {
		t.Error("a refusal was stored")
	}
	Got(arrive(a, person("x", "Wiki Users")))
	Got(arrive(a, person("y", "/hr")))
	if p := a.ViaProxy("z@example.org", "staff|hr"); p.Name != "z@example.org" {
		t.Errorf("%+v", p)
	}
	a.Configure(api.LoginSettingsRequest{InvitedOnly: new(true)})
	WantError(t, Failure(arrive(a, person("late", "hr"))), "only invited people")
	if refusal := a.ViaProxy("late@example.org", "hr").Refusal; !strings.HasSuffix(refusal.Next.String(), "--proxy-name late@example.org") {
		t.Error(refusal.Next)
	}
	Got(arrive(a, person("early")))
}

func TestNewcomerCannotPassForAnotherLogin(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	a.Add("rosa", api.RoleAdmin)
	for _, c := range []struct{ wanted, want string }{
		{"r\u043esa", "r\u043esa-2"},
		{"ros\u0430", "ros\u0430-3"},
		{"rosa_", "rosa_-2"},
		{"\u043eperator", "\u043eperator-2"},
		{"rosalie", "rosalie"},
		{"小明", "小明"},
	} {
		session := Got(arrive(a, sso.Claims{Issuer: "https://id.example", Subject: c.wanted, Name: c.wanted}))
		if name := a.Browser(session).Name; name != c.want {
			t.Errorf("%+q has got the login %+q, want %+q", c.wanted, name, c.want)
		}
	}
	if name := a.ViaProxy("R\u041eSA", "").Name; name != "R\u041eSA-4" {
		t.Errorf("a proxy's newcomer has got the login %+q", name)
	}
}

func TestLinkBindsAnIdentityOnce(t *testing.T) {
	a, b, _ := ThreeReplicas(t)
	a.Configure(api.LoginSettingsRequest{InvitedOnly: new(true)})
	amy, other := person("someone"), person("other")
	amy.Invitation = a.LinkFor("amy", api.RoleEditor)
	other.Invitation = amy.Invitation
	Heal(a, b)
	if p := b.Browser(Got(arrive(b, amy))); p.Name != "amy" {
		t.Errorf("%+v", p)
	}
	Heal(a, b)
	if u := Got(a.Accounts.User("amy")); u.Subject != "s-someone" || u.Role != api.RoleEditor || u.Email != amy.Email {
		t.Errorf("%+v", u)
	}
	WantError(t, Failure(arrive(a, other)), "used up")
	WantError(t, Failure(a.Invitations.Redeem(t.Context(), amy.Invitation, invitations.SignUp{Password: GoodPassword})), "used up")
	other.Invitation = a.LinkFor("amy", "")
	WantError(t, Failure(arrive(a, other)), "has another identity")
	amy.Invitation = a.LinkFor("zoe", api.RoleAdmin)
	WantError(t, Failure(arrive(a, amy)), "as the user amy already")
}

func TestLinkDoesNotPassASecondFactor(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	a.Must(a.Directory.Change(func(s *directory.State) error {
		return s.UpdateFactor(t.Context(), Got(a.Accounts.User("ann")).ID, directory.SecondFactor{Void: true}, audit.Note(ByOperator, "test"))
	}))
	thief := person("thief")
	thief.Invitation = a.LinkFor("ann", "")
	WantError(t, Failure(arrive(a, thief)), "second factor")
}

func TestOnlyAVerifiedAddressFindsAnInvitation(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	a.Configure(api.LoginSettingsRequest{InvitedOnly: new(true)})
	a.Set("ann", api.UserRequest{Email: new("Ann@example.org")})
	a.Set("bob", api.UserRequest{Email: new("bob@example.org"), Password: GoodPassword})
	WantError(t, Failure(arrive(a, person("ann"))), "only invited people") // no link is open
	a.LinkFor("ann", "")
	a.LinkFor("bob", "")
	WantError(t, Failure(arrive(a, person("bob"))), "only invited people") // he can have chosen the address
	unverified := person("ann")
	unverified.Domain = ""
	WantError(t, Failure(arrive(a, unverified)), "only invited people")
	if p := a.Browser(Got(arrive(a, person("ann")))); p.Name != "ann" {
		t.Errorf("%+v", p)
	}
}

func TestAddressFollowsTheProviderUnlessItWasChangedHere(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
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
			a.Set("eva", api.UserRequest{Email: step.setHere})
		}
		eva.Email = step.claimed
		Got(arrive(a, eva))
		if u := Got(a.Accounts.User("eva")); u.Email != step.want {
			t.Errorf("after %q: %q", step.claimed, u.Email)
		}
	}
}

func TestOutsideNames(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	changeOutside(a, "hr", api.GroupRequest{AddOutside: []string{"HR Team", "/Staff/hr", "example:hr"}})
	a.Restrict("HR", "@hr")
	many := []string{"HR Team"}
	for i := range 230 {
		many = append(many, fmt.Sprint("A group ", i))
	}
	Got(arrive(a, person("many", many...)))
	Got(arrive(a, person("path", "/Staff/hr")))
	Got(arrive(a, person("near", "hr team", "Staff/hr")))
	a.WantReaders("HR", "many path")
	if !a.ViaProxy("joe", "staff| example:hr").CanRead("HR") || a.ViaProxy("joe", "staff").CanRead("HR") {
		t.Error("the groups of a proxy count wrongly")
	}
	if !Got(a.Rules.Rights(a.ViaProxy("joe", "hr"), "HR", false)).ProxyGroups {
		t.Error("the rights do not mention the proxy")
	}
	WantError(t, a.Accounts.ChangeGroup(t.Context(), ByOperator, "hr", api.GroupRequest{AddOutside: []string{"a\nb"}}), "control")
	WantError(t, a.Accounts.ChangeGroup(t.Context(), ByOperator, "hr", api.GroupRequest{AddOutside: many}), "at most 20")
	WantError(t, a.Accounts.ChangeGroup(t.Context(), ByOperator, "hr", api.GroupRequest{RemoveOutside: []string{"x"}}), "no outside name")

	Heal(a, b, c)
	changeOutside(a, "hr", api.GroupRequest{RemoveOutside: []string{"HR Team"}})
	b.Group("hr", "ann", "")
	b.Group("hr", "bob", "")
	changeOutside(c, "hr", api.GroupRequest{AddOutside: []string{"hr team"}})
	Heal(a, b, c)
	b.WantReaders("HR", "ann bob near path")
}

func TestClaimedGroupsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := ThreeReplicas(t)
		a.Group("hr", "ann", "")
		a.Restrict("HR", "@hr")
		eva := person("eva", "hr")
		Got(arrive(a, eva))
		before := a.Store.LastArrival()
		time.Sleep(time.Minute)
		Got(arrive(a, eva))
		if a.Store.LastArrival() != before {
			t.Error("without a lifetime, a login has written")
		}
		a.Configure(api.LoginSettingsRequest{GroupLifetime: new("1h")})
		token := a.Token("eva")
		before = a.Store.LastArrival()
		var session logins.Session
		for range 59 {
			time.Sleep(time.Minute)
			session = Got(arrive(a, eva))
		}
		if writes := a.Store.LastArrival() - before; writes != sso.RenewalsPerLifetime {
			t.Errorf("an hour of logins has written %d records", writes)
		}
		Heal(a, b)
		time.Sleep(time.Hour - time.Second)
		b.WantReaders("HR", "ann eva")
		changed := b.Changed()
		time.Sleep(time.Second + directory.DoubtsEvery)
		select {
		case <-changed:
		default:
			t.Error("open streams do not learn of it")
		}
		b.WantReaders("HR", "ann")
		if b.Bearer(token).CanRead("HR") || b.PrincipalOf(Got(b.Accounts.User("eva")).ID).CanRead("HR") || b.Browser(session).User != "" {
			t.Error("a token, mail or the login has outlived the groups")
		}
		Got(arrive(b, eva))
		if !b.Bearer(token).CanRead("HR") {
			t.Error("a login does not renew the groups")
		}
	})
}

// TestGoogleNeedsALimit: anybody can have an account at Google.
func TestGoogleNeedsALimit(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	a.SetSSO(sso.Options{Issuer: sso.Google})
	eva := sso.Claims{Issuer: sso.Google, Subject: "1", Name: "eva", Domain: "example.org"}
	if _, err := arrive(a, eva); !strings.Contains(fmt.Sprint(err), "named their domain") {
		t.Errorf("without a limit: got %v, want a refusal that asks for a domain", err)
	}
	a.Configure(api.LoginSettingsRequest{SignUpDomains: &[]string{"example.org"}})
	if _, err := arrive(a, eva); err != nil {
		t.Errorf("with her domain: got %v, want an account", err)
	}
}

func TestExternalIdentities(t *testing.T) {
	a, b, _ := ThreeReplicas(t)
	a.Group("crew", "", "")
	a.Restrict("Crew", "@crew,ann")
	claims := sso.Claims{Issuer: "https://id.example", Subject: "7", Name: "ann", Groups: []string{"/Crew"}}
	session := Got(a.Logins.LoginExternal(t.Context(), logins.Client{}, claims))
	Got(b.Logins.LoginExternal(t.Context(), logins.Client{}, claims))
	Heal(a, b)
	b.WantReaders("Crew", "ann ann-2")
	claims.Groups, claims.Name = nil, "renamed"
	Got(a.Logins.LoginExternal(t.Context(), logins.Client{}, claims))
	if p := a.Browser(session); p.Name != "ann-2" || p.CanRead("Crew") {
		t.Errorf("after leaving the group: %+v", p)
	}
	a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "ann-2"))
	WantError(t, Failure(a.Logins.LoginExternal(t.Context(), logins.Client{}, claims)), "was removed")
}

func TestDisplayNamesOfSingleSignOn(t *testing.T) {
	a := NewReplica(t, "a")
	a.Add("bob", api.RoleAdmin)
	for _, step := range []struct{ claimed, chosen, want string }{
		{"Ann Müller", "", "Ann Müller"}, {"Ann Schmidt", "", "Ann Schmidt"}, {"A\u202enn", "", "Ann Schmidt"},
		{"BOB", "", ""}, {"Ann Meier", "Annie", "Annie"}, {"Ann Weber", "", "Annie"},
	} {
		Got(a.Logins.LoginExternal(t.Context(), logins.Client{}, sso.Claims{Issuer: "https://id.example", Subject: "1", Name: "ann", DisplayName: step.claimed}))
		if step.chosen != "" {
			a.Set("ann", api.UserRequest{DisplayName: &step.chosen})
		}
		a.WantDisplayName("ann", step.want)
	}

	a.SetSSO(sso.Options{UserHeader: "Remote-User", NameHeader: "Remote-Name"})
	r := httptest.NewRequest("GET", "/", nil)
	r.Header.Set("Remote-User", "li")
	for _, name := range []string{"李明", "李小明"} {
		r.Header.Set("Remote-Name", name)
		if p := a.Identify(r, authz.Credentials{ViaProxy: true}); p.DisplayName != name {
			t.Errorf("by a proxy: %q, want %q", p.DisplayName, name)
		}
	}
	before := a.Store.LastArrival()
	a.Identify(r, authz.Credentials{ViaProxy: true})
	if a.Store.LastArrival() != before {
		t.Error("the same name is written again")
	}
}

func TestExternalUserStaysExternal(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	terms := invitations.Terms{Role: api.RoleEditor, IsExternal: true}
	Got(a.Invitations.InvitePerson(t.Context(), ByOperator, invitations.Person{Email: "eve@example.org"}, terms))
	for _, groups := range [][]string{nil, {"staff"}} { // the invitation is accepted, and then the claims change
		if p := a.Browser(Got(arrive(a, person("eve", groups...)))); p.Name != "eve" || !p.IsExternal {
			t.Errorf("single sign-on gives %+v", p)
		}
	}

	// Without an open link, no identity is bound, and none may get an ordinary account instead.
	a.AddExternal("f.lee")
	a.Set("f.lee", api.UserRequest{Email: new("Fay@example.org")})
	WantError(t, Failure(arrive(a, person("fay"))), "an external user has your name or address")
	if p := a.ViaProxy("f.lee", ""); p.Refusal == nil {
		t.Errorf("a proxy gives %+v", p)
	}
	a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "f.lee"))
	WantError(t, Failure(arrive(a, person("fay"))), "an external user has your name or address")
	Got(arrive(a, person("gus")))
}
