package access

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

func TestDisplayNames(t *testing.T) {
	a := newReplica(t, "a")
	for _, login := range []string{"ann", "bob", "gone"} {
		a.add(login, api.RoleEditor)
	}
	a.must(a.RemoveUser(t.Context(), byOperator, "gone"))
	for name, want := range map[string]string{" Ann \n Mu\u0308ller ": "Ann Müller", "Ann": "Ann", "李明": "李明", "علی\u200cرضا": "علی\u200cرضا", "": ""} {
		a.set("ann", api.UserRequest{DisplayName: &name})
		a.wantDisplayName("ann", want)
	}
	for name, why := range map[string]string{
		"Bob Berg (bob)": "taken for", "bob（admin）": "taken for", "Berg @Bob": "taken for",
		"Bob": "taken for", "\u0412\u041e\u0412": "taken for", "Gone": "taken for", "Anonymous": "taken for",
		"\u202ebob": "invisible", "b\u200bob": "invisible", "\xff": "invisible", "…": "letter or digit",
		strings.Repeat("名", maxDisplayName+1): "at most",
	} {
		wantError(t, failure(a.SetUser(t.Context(), byOperator, "ann", api.UserRequest{DisplayName: &name, Role: api.RoleAdmin})), why)
	}
	wantError(t, failure(a.SetUser(t.Context(), byOperator, "ann", api.UserRequest{Language: new("tlh")})), "none of the languages")
	if got(a.User("ann")).Role != api.RoleEditor {
		t.Error("a refused request has changed the role")
	}
	changed := a.Changed()
	a.set("ann", api.UserRequest{DisplayName: new("Kim")})
	<-changed
	a.add("kim", api.RoleReader)
	a.wantDisplayName("ann", "")
	a.set("kim", api.UserRequest{Name: "kim.lee"})
	a.wantDisplayName("ann", "Kim")
	a.set("bob", api.UserRequest{DisplayName: new("KIM")})
	if name := a.DisplayName(got(a.User("ann")).ID); name != "Kim (ann)" {
		t.Errorf("one of two namesakes is called %q", name)
	}
}

func TestProfilesInPartition(t *testing.T) {
	a, b, c := threeReplicas(t)
	a.add("eve", api.RoleEditor)
	heal(a, b, c)
	a.set("eve", api.UserRequest{DisplayName: new("Zoe")})
	b.set("eve", api.UserRequest{Language: new("de")})
	c.set("eve", api.UserRequest{Role: api.RoleReader}) // rewrites only the record that older releases know
	heal(a, b, c)
	c.wantDisplayName("eve", "Zoe")
	if p := c.PrincipalOf(got(c.User("eve")).ID); p.Language != i18n.German {
		t.Errorf("language %q", p.Language)
	}
	a.set("eve", api.UserRequest{DisplayName: new("Max")})
	b.add("max", api.RoleAdmin)
	heal(a, b, c)
	for _, r := range []*replica{a, b, c} {
		r.wantDisplayName("eve", "")
	}
}
