package node

import (
	"net/url"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestMoveComparesWriters(t *testing.T) {
	t.Parallel()
	const gain = "the rule for “/” instead of “Fees” gives the right to edit to hana and new users"
	o := newOffice(t, Config{})
	o.operator.restrict("Fees", "users", "admins")
	base := o.root.create("Fees/May", "a")
	o.root.create("Fees/Old/April", "a")
	o.root.want(201, "PUT", "/-/files/Fees/list.csv", "a")

	form := url.Values{"action": {"move"}, "to": {"May"}, "base": {base}}
	o.root.want(409, "POST", "/Fees/May", form.Encode(), "Not renamed yet: "+gain, "Go ahead")
	form.Set("confirm", "May")
	o.root.want(303, "POST", "/Fees/May", form.Encode())
	o.root.want(409, "POST", "/-/files/Fees/list.csv", "action=move&to=list.csv", gain, "Go ahead")

	o.root.want(201, "POST", "move", `{"from": "-/files/Fees/list.csv", "to": "-/files/list.csv"}`, gain)
	o.root.want(201, "POST", "move", `{"from": "Fees/Old/", "to": "Old"}`, gain)
	o.root.want(201, "POST", "move", `{"from": "May", "to": "Fees/May"}`, "takes the right to edit from hana and new users")
	moved := decoded[api.Moved](t, o.root.want(201, "POST", "move", `{"from": "Fees/", "to": "Dues"}`))
	if len(moved.Warnings) > 0 {
		t.Errorf("a folder whose rule follows it: got the warnings %q, want none", moved.Warnings)
	}
}
