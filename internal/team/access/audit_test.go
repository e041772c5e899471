package access

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestAuditPages(t *testing.T) {
	r := newReplica(t, "a")
	want := func(skip, limit int, want string) {
		t.Helper()
		entries, more, err := r.Audit(skip, limit)
		actions := api.Map(entries, func(e api.AuditEntry) string { return e.Action })
		if have := fmt.Sprint(actions, more, err); have != want {
			t.Errorf("behind %d: got %s, want %s", skip, have, want)
		}
	}
	r.add("ann", api.RoleEditor)
	want(0, 2, "[added the editor ann] false <nil>")
	r.add("bob", api.RoleReader)
	r.add("cy", api.RoleReader)
	want(0, 2, "[added the reader cy added the reader bob] true <nil>")
	want(2, 2, "[added the editor ann] false <nil>")
	want(9, 2, "[] false <nil>")
}
