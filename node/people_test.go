package node

import "testing"

func TestPageNamesItsAuthorAsPeopleDo(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Plan", "a")
	o.rita.lacks("pages/Plan", "display_name")
	o.operator.want(200, "PATCH", "users/hana", `{"display_name": "Hana Nováková"}`)
	o.rita.want(200, "GET", "pages/Plan?fields=nodes", "", `"author":"hana"`, `"display_name":"Hana Nováková"`)
}
