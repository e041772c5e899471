package node

import "testing"

// TestOpeningNamesFilesOfPagesElsewhere: a closed page can have files in another folder, by a link, by a link to an old
// name, and below a name that the page has left. Whoever opens that folder is told of each.
func TestOpeningNamesFilesOfPagesElsewhere(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.root.want(200, "PUT", "access/rules", `{"folder": "Vault", "read": ["hana"], "write": ["hana"], "confirm": true}`)
	o.hana.attach("Vault/linked.png")
	o.hana.create("HR/Linker", "![[Vault/linked.png]]")

	o.hana.attach("HR/Box/moved.png")
	o.hana.create("HR/Box/Index", "text")
	o.hana.move("HR/Box", "Vault/Box")
	o.hana.create("HR/Late", "![[HR/Box/moved.png]]")

	o.hana.create("Vault/Memo", "text")
	o.hana.move("Vault/Memo", "HR/Draft")
	o.hana.move("HR/Draft", "HR/Memo")
	o.hana.attach("Vault/Memo/left.png")

	o.root.sendDialog(409, "Vault", "inherit=", "Vault/linked.png", "Vault/Box/moved.png", "Vault/Memo/left.png")
}
