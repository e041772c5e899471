package node

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestEditorOfOneFolder(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	root, guest := operator.addUser("root", api.RoleAdmin), operator.addUser("guest", api.RoleEditor)
	operator.restrict("/", "admins", "admins")
	operator.restrict("Project", "guest", "guest")
	root.want(200, "PUT", "kv/payroll/ann", "90000")
	guest.create("Project/Plan", "a")
	for _, request := range [][2]string{
		{"GET", "kv"}, {"GET", "kv/payroll/ann"}, {"DELETE", "kv/payroll/ann"}, {"POST", "topics/orders"},
		{"DELETE", "retention/orders"}, {"PUT", "services/payroll/1"}, {"DELETE", "services/payroll/1"},
		{"POST", "/registry/register_all"},
	} {
		guest.want(403, request[0], request[1], "", "editors who may read /")
	}
	operator.restrict("/", "users", "admins")
	guest.want(200, "GET", "kv/payroll/ann", "", "90000")
}

func TestInstanceBelongsToItsUser(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{})
	root, visitor := operator.addUser("root", api.RoleAdmin), operator.node.bearer(t, "")
	ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
	const path = "services/shop/1"
	register := func(c caller, status, port int) {
		t.Helper()
		c.want(status, "PUT", path, fmt.Sprintf(`{"address": ":%d"}`, port))
	}
	register(ann, 200, 1)
	for _, other := range []caller{bob, visitor} {
		register(other, 403, 1)
		other.want(403, "DELETE", path, "", "not_yours")
	}
	register(root, 200, 2)
	register(bob, 403, 3)
	register(ann, 200, 1) // it is still hers
	operator.want(204, "DELETE", path, "")

	register(visitor, 200, 1)
	bob.want(204, "DELETE", path, "")
	register(visitor, 200, 1)
	register(ann, 200, 1) // as after an upgrade, her renewal makes it hers
	bob.want(403, "DELETE", path, "")
	ann.want(204, "DELETE", path, "")
}
