package accounts_test

import (
	"strings"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

func TestDisplayNames(t *testing.T) {
	a := NewReplica(t, "a")
	for _, login := range []string{"ann", "bob", "gone"} {
		a.Add(login, api.RoleEditor)
	}
	a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "gone"))
	for name, want := range map[string]string{" Ann \n Mu\u0308ller ": "Ann Müller", "Ann": "Ann", "李明": "李明", "علی\u200cرضا": "علی\u200cرضا", "": ""} {
		a.Set("ann", api.UserRequest{DisplayName: &name})
		a.WantDisplayName("ann", want)
	}
	for name, why := range map[string]string{
		"Bob Berg (bob)": "taken for", "bob（admin）": "taken for", "Berg @Bob": "taken for",
		"Bob": "taken for", "\u0412\u041e\u0412": "taken for", "Gone": "taken for", "Anonymous": "taken for",
		"\u202ebob": "invisible", "b\u200bob": "invisible", "\xff": "invisible", "…": "letter or digit",
		strings.Repeat("名", directory.MaxDisplayName+1): "at most",
	} {
		WantError(t, Failure(a.Accounts.SetUser(t.Context(), ByOperator, "ann", api.UserRequest{DisplayName: &name, Role: api.RoleAdmin})), why)
	}
	WantError(t, Failure(a.Accounts.SetUser(t.Context(), ByOperator, "ann", api.UserRequest{Language: new("tlh")})), "none of the languages")
	if Got(a.Accounts.User("ann")).Role != api.RoleEditor {
		t.Error("a refused request has changed the role")
	}
	changed := a.Changed()
	a.Set("ann", api.UserRequest{DisplayName: new("Kim")})
	<-changed
	a.Add("kim", api.RoleReader)
	a.WantDisplayName("ann", "")
	a.Set("kim", api.UserRequest{Name: "kim.lee"})
	a.WantDisplayName("ann", "Kim")
	a.Set("bob", api.UserRequest{DisplayName: new("KIM")})
	if name := a.DisplayName(Got(a.Accounts.User("ann")).ID); name != "Kim (ann)" {
		t.Errorf("one of two namesakes is called %q", name)
	}
}

func TestProfilesInPartition(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Add("eve", api.RoleEditor)
	Heal(a, b, c)
	a.Set("eve", api.UserRequest{DisplayName: new("Zoe")})
	b.Set("eve", api.UserRequest{Language: new("de")})
	c.Set("eve", api.UserRequest{Role: api.RoleReader}) // rewrites only the record of the user
	Heal(a, b, c)
	c.WantDisplayName("eve", "Zoe")
	if p := c.PrincipalOf(Got(c.Accounts.User("eve")).ID); p.Language != i18n.German {
		t.Errorf("language %q", p.Language)
	}
	a.Set("eve", api.UserRequest{DisplayName: new("Max")})
	b.Add("max", api.RoleAdmin)
	Heal(a, b, c)
	for _, r := range []*Replica{a, b, c} {
		r.WantDisplayName("eve", "")
	}
}
