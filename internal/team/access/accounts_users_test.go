package access

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func TestNamesInheritNothing(t *testing.T) {
	a, b, _ := threeReplicas(t)
	a.set("ann", api.UserRequest{Password: goodPassword})
	a.restrict("Diary", "ann")
	session, token := got(a.login("Ann", goodPassword)), a.token("ann")
	a.must(a.RemoveUser(t.Context(), byOperator, "ann"))
	a.add("ann", api.RoleEditor)
	a.wantReaders("Diary", "")
	wantError(t, failure(a.login("ann", goodPassword)), "is wrong")
	if a.browser(session).User != "" || a.bearer(token).User != "" {
		t.Error("the new ann has the logins of the old one")
	}

	sides := map[string]*replica{"West": a, "East": b}
	for side, r := range sides {
		got(r.AddUser(t.Context(), byOperator, api.UserRequest{Name: "kim", Role: api.RoleEditor, Password: goodPassword + side}))
		r.group("team", "kim", "")
		r.restrict(side, "@team")
	}
	heal(a, b)
	for side := range sides {
		p := b.browser(got(a.login("kim", goodPassword+side)))
		if !p.CanRead(side) || p.CanRead("West") == p.CanRead("East") || !strings.HasPrefix(p.Name, "kim~") {
			t.Errorf("kim of the %s side is %+v", side, p)
		}
		a.wantReaders(side, got(a.User(p.Name)).Name)
	}
	wantError(t, failure(a.User("kim")), `2 users are called "kim"`)
}

func TestOnlyAdminsSetEasyPasswords(t *testing.T) {
	a, _, _ := threeReplicas(t)
	kim, err := a.AddUser(t.Context(), byOperator, api.UserRequest{Name: "kim", Role: api.RoleReader, Password: "Summer2026!"})
	if err != nil || kim.Warning == "" {
		t.Fatalf("%+v, %v", kim, err)
	}
	a.must(failure(a.login("kim", "Summer2026!")))
	self := route.Identity{User: kim.ID, Name: kim.Name}
	wantError(t, failure(a.ChangePassword(t.Context(), self, Client{}, "Summer2026!", "Winter2026!")), "too easy")
}
