//go:build compat

package integration

import "testing"

func TestCompatIdentity(t *testing.T) {
	t.Parallel()
	withReleases(t, checkIdentity, thirdRelease)
}

// awaitText waits until a response below the API has a text.
func (n *node) awaitText(token, path, text string) {
	n.t.Helper()
	eventually(n.t, n.name+" shows "+path, func() error { return holds(n.exchange(token, "GET", path, ""), text) })
}

// checkIdentity: an older release enforces copied rules and reads watches, comments and imports that name commits
// and senders, as a neighbor and after a rollback. What it renames meanwhile is followed after the next upgrade.
func checkIdentity(t *testing.T, old release) {
	a := newNode(t, "a").start().awaitReady()
	b := newNode(t, "b", "--join", a.address)
	b.binary = old.binary
	b.start().awaitReady()
	a.mustPut("HR/Pay", "salaries\n")
	a.mustPut("Offer", "ten pumps\n")
	root, hana, rita := a.addUser("root", "admin"), a.addUser("hana", "editor"), a.addUser("rita", "editor")
	a.restrict("HR", "hana", "hana")

	a.send(hana, "PUT", "watches?page=Offer", "")
	a.send(hana, "PUT", "watches?page=HR", "")
	a.send(hana, "POST", "comments/Offer", `{"text": "Approved"}`)
	a.send(hana, "POST", "move", `{"from": "HR/", "to": "People"}`)
	a.send(hana, "POST", "import/items", `{"source": "x", "items": [{"path": "Bonus", "text": "5", "author": "root"}]}`)
	awaitEqual(t, a, b)
	wantWhole := func(n *node) {
		t.Helper()
		n.awaitStatus(200, "/People/Pay", hana)
		n.awaitStatus(404, "/People/Pay", rita)
		n.awaitText(hana, "watches", `"Offer"`)
		n.awaitText(rita, "comments/Offer", "Approved")
		n.awaitText(rita, "history/Bonus", `"author":"root"`)
		n.awaitText(root, "access/audit", "People")
	}
	wantWhole(b)

	a.stop()
	a.binary = old.binary
	wantWhole(a.start().awaitReady())
	a.send(rita, "POST", "move", `{"from": "Offer", "to": "Order"}`)
	a.send(rita, "PUT", "pages/Offer", `{"text": "another offer"}`)

	a.stop()
	a.binary = ""
	a.start().awaitReady()
	a.awaitText(hana, "watches", `"Order"`)
	a.awaitText(hana, "watches", `"People"`)
	a.awaitText(rita, "comments/Order", "Approved")
	if holds(a.send(rita, "GET", "comments/Offer", ""), "Approved") == nil {
		t.Error("the comment is below the page that has taken the name")
	}
	a.awaitText(rita, "history/Bonus", `"sender":"hana"`)
	a.awaitStatus(404, "/People/Pay", rita)
	awaitEqual(t, a, b)
}
