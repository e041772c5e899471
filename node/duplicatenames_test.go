package node

import "testing"

func TestDuplicateIsANewName(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.enter("Shop/Prices", "a")
	o.hana.enter("Shop/Offers", "[[Prices]]")
	o.hana.want(409, "POST", "/Shop/Prices", "action=duplicate&to=hr/Prices", "the closed name is “HR/Prices”")
	o.hana.want(303, "POST", "/Shop/Prices", "action=duplicate&to=Prices")
	o.hana.wantSource("Shop/Offers", "[[Shop/Prices|Prices]]")
}
