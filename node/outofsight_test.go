package node

import (
	"strings"
	"testing"
)

func TestWhatMovedOutOfSightIsNotCalledDeleted(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.create("Notes", "one")
	o.hana.create("Scrap", "one")
	o.hana.want(201, "PUT", "/-/files/pay.csv", "one")
	o.hana.move("Notes", "HR/Dismissal")
	o.hana.move("-/files/pay.csv", "-/files/HR/Dismissal.csv")
	o.hana.want(200, "DELETE", "pages/Scrap?base=current", "")

	o.rita.want(200, "GET", "/-/deleted", "", `href="/Scrap"`)
	o.rita.lacks("/-/deleted", `href="/Notes"`)
	o.rita.lacks("files/deleted", "pay.csv")
	for _, path := range []string{"/Notes", "/Notes?history", "/-/files/pay.csv", "/-/files/pay.csv?history"} {
		if body := o.rita.want(404, "GET", path, "", "was moved to where you cannot read it"); strings.Contains(body, "Dismissal") {
			t.Errorf("%s has the closed name: %s", path, body)
		}
	}
}
