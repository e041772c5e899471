package logins_test

import (
	"reflect"
	"testing"
	"time"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func TestRefusedRestrictionsWriteNothing(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	ctx, before := t.Context(), a.Store.LastArrival()
	set := func(request api.LoginSettingsRequest) error {
		return Failure(a.Logins.SetSettings(ctx, ByOperator, request))
	}
	for text, err := range map[string]error{
		`no user "zed"`:      a.Logins.Suspend(ctx, ByOperator, "zed"),
		"is not suspended":   a.Logins.Resume(ctx, ByOperator, "ann"),
		"must end":           set(api.LoginSettingsRequest{Lifetime: new("0")}),
		"from 1m to 8760h":   set(api.LoginSettingsRequest{IdleTimeout: new("5s")}),
		"none of optional":   set(api.LoginSettingsRequest{SecondFactor: new("some")}),
		"no valid entry":     set(api.LoginSettingsRequest{SignUpDomains: &[]string{"ann@example.org"}}),
		"no admin could log": set(api.LoginSettingsRequest{Passwords: new(false)}),
	} {
		WantError(t, err, text)
	}
	a.Must(set(api.LoginSettingsRequest{}))
	if got := a.Store.LastArrival(); got != before {
		t.Errorf("got %d commits, want the %d from before", got, before)
	}
	Heal(a, b, c)
	c.Must(c.Logins.Suspend(ctx, ByOperator, "ann"))
}

func TestConcurrentSettingsCombineToTheStricter(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Configure(api.LoginSettingsRequest{
		Lifetime: new("1000h"), IdleTimeout: new("1h"), SecondFactor: new(api.FactorAdmins),
		SignUpDomains: &[]string{"@A.example", "b.example"}, SignUpGroups: &[]string{"crew"},
	})
	b.Configure(api.LoginSettingsRequest{
		GroupLifetime: new("90m"), SecondFactor: new(api.FactorAll),
		SignUpDomains: &[]string{"a.example"}, SignUpGroups: &[]string{"staff"},
	})
	Heal(a, b, c)
	want := api.LoginSettings{
		Lifetime: "720h", IdleTimeout: "1h", SecondFactor: api.FactorAll, Passwords: true,
		SignUpDomains: []string{"a.example"}, SignUpGroups: []string{}, InvitedOnly: true, GroupLifetime: "1h30m",
	}
	for _, r := range []*Replica{a, b, c} {
		if have := Got(r.Logins.Settings()); !reflect.DeepEqual(have, want) {
			t.Errorf("%s has %+v, want %+v", r.Store.Name(), have, want)
		}
	}
}

func TestSettingsHoldForEarlierLogins(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	a.SetSSO(sso.Options{Issuer: "https://id.example", Role: api.RoleAdmin})
	a.Set("ann", api.UserRequest{Password: GoodPassword})
	byPassword := Got(a.Login("ann", GoodPassword))
	byProvider := Got(a.Logins.LoginExternal(t.Context(), logins.Client{}, sso.Claims{Issuer: "https://id.example", Subject: "7", Name: "root"}))

	a.Configure(api.LoginSettingsRequest{Passwords: new(false), Lifetime: new("2h")})
	WantError(t, Failure(a.Login("ann", GoodPassword)), "takes no passwords")
	if a.Browser(byPassword).User != "" || a.Browser(byProvider).Name != "root" {
		t.Error("without passwords, only the login by the provider should be left")
	}
	a.SetClockAhead(2 * time.Hour)
	if a.Browser(byProvider).User != "" {
		t.Error("a login has outlived the new lifetime")
	}
	a.Must(a.Logins.Suspend(t.Context(), ByOperator, "root"))
	findings := a.Findings()
	if len(findings) != 1 || findings[0].Level != api.LevelAct {
		t.Errorf("no admin can log in, and the findings are %+v", findings)
	}
}

func TestSuspensionClosesEveryWayIn(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	ctx := t.Context()
	b.SetSSO(sso.Options{Issuer: "https://id.example", UserHeader: "Remote-User"})
	b.Set("ann", api.UserRequest{Password: GoodPassword, ProxyName: "ann"})
	b.Set("bob", api.UserRequest{OIDCSubject: "7"})
	session := Got(b.Login("ann", GoodPassword))
	proxied := RequestWith(logins.Session{})
	proxied.Header.Set("Remote-User", "ann")
	Heal(a, b, c)

	token := b.Token("ann") // unknown to c, which would end it with the logins
	a.Must(a.Logins.Suspend(ctx, ByOperator, "ann"))
	a.Must(a.Logins.Suspend(ctx, ByOperator, "bob"))
	c.Must(c.Logins.EndAllLogins(ctx, ByOperator, "ann")) // concurrent, and not suspended
	Heal(a, b, c)
	WantError(t, Failure(b.Login("ann", GoodPassword)), "suspended")
	WantError(t, Failure(b.Logins.LoginExternal(ctx, logins.Client{}, sso.Claims{Issuer: "https://id.example", Subject: "7"})), "suspended")
	WantError(t, b.Bearer(token).CheckWrite("Home"), "suspended")
	WantError(t, b.Identify(proxied, authz.Credentials{ViaProxy: true}).CheckWrite("Home"), "suspended")
	WantError(t, b.PrincipalOf(Got(b.Accounts.FindUser("ann"))).CheckWrite("Home"), "suspended")

	b.Must(b.Logins.Resume(ctx, ByOperator, "ann"))
	if b.Browser(session).User != "" || b.Bearer(token).Name != "ann" {
		t.Error("after the suspension, the token should work again, and the login should not")
	}
	if b.Browser(Got(b.Login("ann", GoodPassword))).Name != "ann" {
		t.Error("ann cannot log in again")
	}
}
