package audit_test

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/api"
	. "github.com/erwik/erwik/internal/team/access/accesstest"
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
