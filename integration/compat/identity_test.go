//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatIdentity(t *testing.T) {
	t.Parallel()
	withReleases(t, checkIdentity, thirdRelease)
}

// checkIdentity: an older release enforces copied rules and reads watches, comments and imports that name commits
// and senders, as a neighbor and after a rollback. What it renames meanwhile is followed after the next upgrade.
func checkIdentity(t *testing.T, old release) {
	a := harness.NewNode(t, "a").Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	b.Start().AwaitReady()
	a.MustPut("HR/Pay", "salaries\n")
	a.MustPut("Offer", "ten pumps\n")
	root, hana, rita := a.AddUser("root", "admin"), a.AddUser("hana", "editor"), a.AddUser("rita", "editor")
	a.Restrict("HR", "hana", "hana")

	a.Send(hana, "PUT", "watches?page=Offer", "")
	a.Send(hana, "PUT", "watches?page=HR", "")
	a.Send(hana, "POST", "comments/Offer", `{"text": "Approved"}`)
	a.Send(hana, "POST", "move", `{"from": "HR/", "to": "People"}`)
	a.Send(hana, "POST", "import/items", `{"source": "x", "items": [{"path": "Bonus", "text": "5", "author": "root"}]}`)
	harness.AwaitEqual(t, a, b)
	wantWhole := func(n *harness.Node) {
		t.Helper()
		n.AwaitStatus(200, "/People/Pay", hana)
		n.AwaitStatus(404, "/People/Pay", rita)
		awaitText(n, hana, "watches", `"Offer"`)
		awaitText(n, rita, "comments/Offer", "Approved")
		awaitText(n, rita, "history/Bonus", `"author":"root"`)
		awaitText(n, root, "access/audit", "People")
	}
	wantWhole(b)

	a.Stop()
	a.Binary = old.binary
	wantWhole(a.Start().AwaitReady())
	a.Send(rita, "POST", "move", `{"from": "Offer", "to": "Order"}`)
	a.Send(rita, "PUT", "pages/Offer", `{"text": "another offer"}`)

	a.Stop()
	a.Binary = ""
	a.Start().AwaitReady()
	awaitText(a, hana, "watches", `"Order"`)
	awaitText(a, hana, "watches", `"People"`)
	awaitText(a, rita, "comments/Order", "Approved")
	if harness.Holds(a.Send(rita, "GET", "comments/Offer", ""), "Approved") == nil {
		t.Error("the comment is below the page that has taken the name")
	}
	awaitText(a, rita, "history/Bonus", `"sender":"hana"`)
	a.AwaitStatus(404, "/People/Pay", rita)
	harness.AwaitEqual(t, a, b)
}
