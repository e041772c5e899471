package access

import (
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
