package audit_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	. "github.com/erwik/erwik/internal/team/access/accesstest"
	"github.com/erwik/erwik/internal/team/access/audit"
	"github.com/erwik/erwik/internal/team/access/logins"
	"github.com/erwik/erwik/internal/team/access/sso"
)

func TestAuditPages(t *testing.T) {
	r := NewReplica(t, "a")
	want := func(skip, limit int, want string) {
		t.Helper()
		entries, more, err := r.Audit.List(skip, limit)
		actions := api.Map(entries, func(e api.AuditEntry) string { return e.Action })
		if have := fmt.Sprint(actions, more, err); have != want {
			t.Errorf("behind %d: got %s, want %s", skip, have, want)
		}
	}
	r.Add("ann", api.RoleEditor)
	want(0, 2, "[added the editor ann] false <nil>")
	r.Add("bob", api.RoleReader)
	r.Add("cy", api.RoleReader)
	want(0, 2, "[added the reader cy added the reader bob] true <nil>")
	want(2, 2, "[added the editor ann] false <nil>")
	want(9, 2, "[] false <nil>")
}

// TestWrittenMessagesHaveKeys holds the messages that the other packages write against the parser.
func TestWrittenMessagesHaveKeys(t *testing.T) {
	r := NewReplica(t, "a")
	r.SetSSO(sso.Options{Issuer: "https://id.example", Role: api.RoleAdmin})
	Got(r.Logins.LoginExternal(t.Context(), logins.Client{}, sso.Claims{Issuer: "https://id.example", Subject: "7", Name: "root"}))
	r.Add("ann", api.RoleEditor)
	r.Set("ann", api.UserRequest{Name: "anna", Role: api.RoleReader, Email: new("ann@example.org"), ProxyName: "ann"})
	for _, request := range []api.GroupRequest{
		{Add: []string{"anna"}, AddOutside: []string{"Crew"}},
		{Remove: []string{"anna"}, RemoveOutside: []string{"Crew"}},
	} {
		r.Must(r.Accounts.ChangeGroup(t.Context(), ByOperator, "crew", request))
	}
	r.Configure(api.LoginSettingsRequest{
		Lifetime: new("2h"), IdleTimeout: new("1h"), GroupLifetime: new("3h"), SecondFactor: new(api.FactorAll),
		Passwords: new(false), InvitedOnly: new(true), SignUpDomains: &[]string{"example.org"}, SignUpGroups: &[]string{"Crew"},
	})
	entries, _, err := r.Audit.List(0, 100)
	r.Must(err)
	var have []string
	for _, e := range slices.Backward(entries) {
		have = append(have, keysOf(audit.ParseAction(e.Action)))
	}
	want := []string{
		"joined as %s through single sign-on, with the identity %s",
		"added the %s %s",
		"changed %s: %s|name %s|role %s|e-mail address|identity %s",
		"changed %s: %s|created (a group)|added %s|added the outside name %s",
		"changed %s: %s|removed %s|removed the outside name %s",
		"", // the restrictions of logins were switched on
		"changed the settings of logins: %s|lifetime %s|idle timeout %s|second factor %s|passwords %s|invited only %s" +
			"|lifetime of claimed groups %s|sign-up domains %s|sign-up groups %s",
	}
	if !slices.Equal(have, want) {
		t.Errorf("got %q\nwant %q", have, want)
	}
}

// keysOf joins the key of an action and those of its changes.
func keysOf(a audit.Action) string {
	keys := []string{a.Key}
	for _, arg := range a.Args {
		keys = append(keys, api.Map(arg.Changes, keysOf)...)
	}
	return strings.Join(keys, "|")
}
