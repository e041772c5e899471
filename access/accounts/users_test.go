package accounts_test

import (
	"strings"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func TestNamesInheritNothing(t *testing.T) {
	a, b, _ := ThreeReplicas(t)
	a.Set("ann", api.UserRequest{Password: GoodPassword})
	a.Restrict("Diary", "ann")
	session, token := Got(a.Login("Ann", GoodPassword)), a.Token("ann")
	a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "ann"))
	a.Add("ann", api.RoleEditor)
	a.WantReaders("Diary", "")
	WantError(t, Failure(a.Login("ann", GoodPassword)), "is wrong")
	if a.Browser(session).User != "" || a.Bearer(token).User != "" {
		t.Error("the new ann has the logins of the old one")
	}

	sides := map[string]*Replica{"West": a, "East": b}
	for side, r := range sides {
		Got(r.Accounts.AddUser(t.Context(), ByOperator, api.UserRequest{Name: "kim", Role: api.RoleEditor, Password: GoodPassword + side}))
		r.Group("team", "kim", "")
		r.Restrict(side, "@team")
	}
	Heal(a, b)
	for side := range sides {
		p := b.Browser(Got(a.Login("kim", GoodPassword+side)))
		if !p.CanRead(side) || p.CanRead("West") == p.CanRead("East") || !strings.HasPrefix(p.Name, "kim~") {
			t.Errorf("kim of the %s side is %+v", side, p)
		}
		a.WantReaders(side, Got(a.Accounts.User(p.Name)).Name)
	}
	WantError(t, Failure(a.Accounts.User("kim")), `2 users are called "kim"`)
}

func TestOnlyAdminsSetEasyPasswords(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	kim, err := a.Accounts.AddUser(t.Context(), ByOperator, api.UserRequest{Name: "kim", Role: api.RoleReader, Password: "Summer2026!"})
	if err != nil || kim.Warning == "" {
		t.Fatalf("%+v, %v", kim, err)
	}
	a.Must(Failure(a.Login("kim", "Summer2026!")))
	self := authz.Identity{User: kim.ID, Name: kim.Name}
	WantError(t, Failure(a.Logins.ChangePassword(t.Context(), self, logins.Client{}, "Summer2026!", "Winter2026!")), "too easy")
}
