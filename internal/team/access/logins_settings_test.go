package access

import (
	"reflect"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func TestRestrictionsNeedAConfirmation(t *testing.T) {
	a, b, c := threeReplicas(t)
	ctx, before := t.Context(), a.store.LastArrival()
	set := func(request api.LoginSettingsRequest) error {
		request.Confirm = true
		return failure(a.SetLoginSettings(ctx, byOperator, request))
	}
	for text, err := range map[string]error{
		"older releases":     failure(a.SetLoginSettings(ctx, byOperator, api.LoginSettingsRequest{})),
		"can neither link":   a.Suspend(ctx, byOperator, "ann", false),
		`no user "zed"`:      a.Suspend(ctx, byOperator, "zed", true),
		"is not suspended":   a.Resume(ctx, byOperator, "ann"),
		"must end":           set(api.LoginSettingsRequest{Lifetime: new("0")}),
		"from 1m to 8760h":   set(api.LoginSettingsRequest{IdleTimeout: new("5s")}),
		"none of optional":   set(api.LoginSettingsRequest{SecondFactor: new("some")}),
		"no valid entry":     set(api.LoginSettingsRequest{SignUpDomains: &[]string{"ann@example.org"}}),
		"no admin could log": set(api.LoginSettingsRequest{Passwords: new(false)}),
	} {
		wantError(t, err, text)
	}
	a.lacking = []string{"laptop"}
	wantError(t, set(api.LoginSettingsRequest{}), "restrictions of logins: laptop")
	if a.store.LastArrival() != before || got(a.LoginSettings()).HeldBackBy[0] != "laptop" {
		t.Error("something was written, or the settings do not name the node")
	}
	a.lacking = nil
	a.must(set(api.LoginSettingsRequest{}))
	heal(a, b, c)
	c.must(c.Suspend(ctx, byOperator, "ann", false))
}

func TestConcurrentSettingsCombineToTheStricter(t *testing.T) {
	a, b, c := threeReplicas(t)
	a.configure(api.LoginSettingsRequest{
		Lifetime: new("1000h"), IdleTimeout: new("1h"), SecondFactor: new(api.FactorAdmins),
		SignUpDomains: &[]string{"@A.example", "b.example"}, SignUpGroups: &[]string{"crew"},
	})
	b.configure(api.LoginSettingsRequest{
		GroupLifetime: new("90m"), SecondFactor: new(api.FactorAll),
		SignUpDomains: &[]string{"a.example"}, SignUpGroups: &[]string{"staff"},
	})
	heal(a, b, c)
	want := api.LoginSettings{
		Active: true, Lifetime: "720h", IdleTimeout: "1h", SecondFactor: api.FactorAll, Passwords: true,
		SignUpDomains: []string{"a.example"}, SignUpGroups: []string{}, InvitedOnly: true, GroupLifetime: "1h30m",
	}
	for _, r := range []*replica{a, b, c} {
		if have := got(r.LoginSettings()); !reflect.DeepEqual(have, want) {
			t.Errorf("%s has %+v, want %+v", r.store.Name(), have, want)
		}
	}
}

func TestSettingsHoldForEarlierLogins(t *testing.T) {
	a, _, _ := threeReplicas(t)
	a.setSSO(SingleSignOn{Issuer: "https://id.example", Role: api.RoleAdmin})
	a.set("ann", api.UserRequest{Password: goodPassword})
	byPassword := got(a.login("ann", goodPassword))
	byProvider := got(a.LoginExternal(t.Context(), Claims{Issuer: "https://id.example", Subject: "7", Name: "root"}))

	a.configure(api.LoginSettingsRequest{Passwords: new(false), Lifetime: new("2h")})
	wantError(t, failure(a.login("ann", goodPassword)), "takes no passwords")
	if a.browser(byPassword).User != "" || a.browser(byProvider).Name != "root" {
		t.Error("without passwords, only the login by the provider should be left")
	}
	a.setClockAhead(2 * time.Hour)
	if a.browser(byProvider).User != "" {
		t.Error("a login has outlived the new lifetime")
	}
	a.must(a.Suspend(t.Context(), byOperator, "root", false))
	if findings := a.Findings(); len(findings) != 1 || findings[0].Level != api.LevelAct {
		t.Errorf("no admin can log in, and the findings are %+v", findings)
	}
}

func TestSuspensionClosesEveryWayIn(t *testing.T) {
	a, b, c := threeReplicas(t)
	ctx := t.Context()
	b.setSSO(SingleSignOn{Issuer: "https://id.example", UserHeader: "Remote-User"})
	b.set("ann", api.UserRequest{Password: goodPassword, ProxyName: "ann"})
	b.set("bob", api.UserRequest{OIDCSubject: "7"})
	session, token := got(b.login("ann", goodPassword)), b.token("ann")
	proxied := requestWith(Session{})
	proxied.Header.Set("Remote-User", "ann")
	heal(a, b, c)

	a.must(a.Suspend(ctx, byOperator, "ann", true))
	a.must(a.Suspend(ctx, byOperator, "bob", true))
	c.must(c.EndAllLogins(ctx, byOperator, "ann", true)) // concurrent, and not suspended
	heal(a, b, c)
	wantError(t, failure(b.login("ann", goodPassword)), "suspended")
	wantError(t, failure(b.LoginExternal(ctx, Claims{Issuer: "https://id.example", Subject: "7"})), "suspended")
	wantError(t, b.bearer(token).CheckWrite("Home"), "suspended")
	wantError(t, b.Identify(proxied, route.Credentials{ViaProxy: true}).CheckWrite("Home"), "suspended")
	wantError(t, b.PrincipalOf(got(b.FindUser("ann"))).CheckWrite("Home"), "suspended")

	b.must(b.Resume(ctx, byOperator, "ann"))
	if b.browser(session).User != "" || b.bearer(token).Name != "ann" {
		t.Error("after the suspension, the token should work again, and the login should not")
	}
	if b.browser(got(b.login("ann", goodPassword))).Name != "ann" {
		t.Error("ann cannot log in again")
	}
}
