package directory_test

import (
	"errors"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

func TestEpochEndsLoginsAndLinks(t *testing.T) {
	a, b, _ := ThreeReplicas(t)
	a.Set("ann", api.UserRequest{Password: GoodPassword})
	Heal(a, b)
	session := Got(b.Login("ann", GoodPassword))
	link, _, err := b.Invitations.Invite(t.Context(), ByOperator, api.InvitationRequest{Name: "bob"})
	b.Must(err)
	request := directory.EndLogins()
	endLogins := func() {
		a.Must(a.Store.PutState(request))
		a.Must(a.Directory.EndLoginsIfAsked(t.Context()))
		Heal(a, b)
	}
	endLogins()
	if name := b.Browser(session).Name; name != "" {
		t.Errorf("%s is still logged in", name)
	}
	WantError(t, Failure(b.Invitations.Invited(link)), "used up")
	session = Got(b.Login("ann", GoodPassword))
	endLogins() // a crash has kept the request
	if a.Browser(session).Name != "ann" {
		t.Error("a new login does not work")
	}
}

func TestLogoutCombinesNothingAgain(t *testing.T) {
	r := NewReplica(t, "a")
	r.Add("ann", api.RoleEditor)
	ann := Got(r.Accounts.User("ann")).ID
	ended, other := Got(r.Logins.AfterNewCredentials(ann)), Got(r.Logins.AfterNewCredentials(ann))
	before := Got(r.Directory.Current())
	r.Must(r.Logins.Logout(RequestWith(ended)))
	if r.Browser(ended).User != "" || r.Browser(other).User != ann {
		t.Errorf("the ended login is %+v, and the other %+v", r.Browser(ended), r.Browser(other))
	}
	if after := Got(r.Directory.Current()); after.Version != before.Version {
		t.Error("the users were indexed again")
	}
}

// TestBanUndoesNoRestriction: only b has seen the last changes of c when a bans it.
func TestBanUndoesNoRestriction(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Add("cat", api.RoleAdmin)
	a.Add("dan", api.RoleAdmin)
	a.Set("ann", api.UserRequest{Password: GoodPassword})
	a.Group("crew", "ann bob", "")
	a.Restrict("Crew", "@crew")
	a.Restrict("Board", "ann")
	revoked, session := a.Token("ann"), Got(a.Login("ann", GoodPassword))
	Heal(a, b, c)

	c.Restrict("Pay", "bob")
	c.Group("crew", "cat", "bob")
	c.Set("cat", api.UserRequest{Role: api.RoleReader})
	c.Must(errors.Join(c.Accounts.RemoveUser(t.Context(), ByOperator, "dan"), c.Accounts.RevokeToken(t.Context(), ByOperator, "ann", revoked.ID)))
	c.Set("ann", api.UserRequest{Password: "known to the thief"})
	c.Add("eve", api.RoleAdmin)
	c.Set("bob", api.UserRequest{Role: api.RoleAdmin})
	c.Restrict("Board", "everyone")
	c.Restrict("Crew/Leak", "everyone")
	stolen, forged := c.Token("bob"), Got(c.Logins.AfterNewCredentials(Got(c.Accounts.User("bob")).ID))
	b.Pull(c, 1000)
	a.Must(a.Store.Ban(t.Context(), storage.BanTarget{Node: c.Store.Node(), Name: "c"}))
	b.Pull(a, 1000)
	b.WantReaders("Pay", "bob") // at once
	Heal(a, b)

	for _, r := range []*Replica{a, b} {
		r.WantReaders("Pay", "bob")
		r.WantReaders("Board", "ann")
		r.WantReaders("Crew/Leak", "ann")
		WantError(t, Failure(r.Login("ann", GoodPassword)), "is wrong")
		WantError(t, Failure(r.Login("ann", "known to the thief")), "is wrong")
		if who := r.Bearer(revoked).Name + r.Bearer(stolen).Name + r.Browser(session).Name + r.Browser(forged).Name; who != "" {
			t.Errorf("still logged in: %s", who)
		}
	}
}
