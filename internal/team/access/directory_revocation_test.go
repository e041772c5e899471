package access

import (
	"errors"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestEpochEndsLoginsAndLinks(t *testing.T) {
	a, b, _ := threeReplicas(t)
	a.set("ann", api.UserRequest{Password: goodPassword})
	heal(a, b)
	session := got(b.login("ann", goodPassword))
	link, _, err := b.Invite(t.Context(), byOperator, api.InvitationRequest{Name: "bob"})
	b.must(err)
	request := EndLogins()
	endLogins := func() {
		a.must(a.store.PutState(request))
		a.must(a.EndLoginsIfAsked(t.Context()))
		heal(a, b)
	}
	endLogins()
	if name := b.browser(session).Name; name != "" {
		t.Errorf("%s is still logged in", name)
	}
	wantError(t, failure(b.Invited(link)), "used up")
	session = got(b.login("ann", goodPassword))
	endLogins() // a crash has kept the request
	if a.browser(session).Name != "ann" {
		t.Error("a new login does not work")
	}
}

func TestLogoutCombinesNothingAgain(t *testing.T) {
	r := newReplica(t, "a")
	r.add("ann", api.RoleEditor)
	ann := got(r.User("ann")).ID
	ended, other := got(r.newSession(ann, byProvider)), got(r.newSession(ann, byProvider))
	before := got(r.current())
	r.must(r.Logout(requestWith(ended)))
	if r.browser(ended).User != "" || r.browser(other).User != ann {
		t.Errorf("the ended login is %+v, and the other %+v", r.browser(ended), r.browser(other))
	}
	if after := got(r.current()); reflect.ValueOf(after.users).Pointer() != reflect.ValueOf(before.users).Pointer() {
		t.Error("the users were indexed again")
	}
}

// TestBanUndoesNoRestriction: only b has seen the last changes of c when a bans it.
func TestBanUndoesNoRestriction(t *testing.T) {
	a, b, c := threeReplicas(t)
	a.add("cat", api.RoleAdmin)
	a.add("dan", api.RoleAdmin)
	a.set("ann", api.UserRequest{Password: goodPassword})
	a.group("crew", "ann bob", "")
	a.restrict("Crew", "@crew")
	a.restrict("Board", "ann")
	revoked, session := a.token("ann"), got(a.login("ann", goodPassword))
	heal(a, b, c)

	c.restrict("Pay", "bob")
	c.group("crew", "cat", "bob")
	c.set("cat", api.UserRequest{Role: api.RoleReader})
	c.set("ann", api.UserRequest{Password: "known to the thief"})
	c.must(errors.Join(c.RemoveUser(t.Context(), byOperator, "dan"), c.RevokeToken(t.Context(), byOperator, "ann", revoked.ID)))
	c.add("eve", api.RoleAdmin)
	c.set("bob", api.UserRequest{Role: api.RoleAdmin})
	c.restrict("Board", "everyone")
	c.restrict("Crew/Leak", "everyone")
	stolen, forged := c.token("bob"), got(c.newSession(got(c.User("bob")).ID, byProvider))
	b.pull(c, 1000)
	a.must(a.store.Ban(t.Context(), c.store.Node(), "c"))
	b.pull(a, 1000)
	b.wantReaders("Pay", "bob") // at once
	heal(a, b)

	for _, r := range []*replica{a, b} {
		r.wantReaders("Pay", "bob")
		r.wantReaders("Board", "ann")
		r.wantReaders("Crew/Leak", "ann")
		wantError(t, failure(r.login("ann", goodPassword)), "is wrong")
		wantError(t, failure(r.login("ann", "known to the thief")), "is wrong")
		if who := r.bearer(revoked).Name + r.bearer(stolen).Name + r.browser(session).Name + r.browser(forged).Name; who != "" {
			t.Errorf("still logged in: %s", who)
		}
	}
}
