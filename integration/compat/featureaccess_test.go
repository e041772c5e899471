//go:build network || compat

package compat

import (
	"errors"

	"github.com/erwik/erwik/integration/internal/harness"
)

// addContractor adds an external user, who needs data format 10, and returns their token. They may read Project, but
// not Staff, which is for all users.
func addContractor(n *harness.Node) (token string) {
	n.AsOperator("page", "put", "Project/Brief", harness.PlainFile(n.T, "two pumps\n"))
	n.AsOperator("page", "put", "Staff/Phones", harness.PlainFile(n.T, "extensions\n"))
	n.AwaitOperator("user", "add", "contractor", "--role", "editor", "--external", "--yes")
	n.AwaitOperator("access", "set", "Project", "--read", "users,contractor", "--write", "users", "--yes")
	n.AwaitOperator("access", "set", "Staff", "--read", "users", "--write", "users", "--yes")
	return n.AsOperator("user", "token", "contractor")
}

// checkContractor wants the rights that addContractor has given. colleague is the token of an ordinary user.
func checkContractor(n *harness.Node, contractor, colleague string) error {
	return errors.Join(
		harness.Same(n.Exchange(contractor, "GET", "/Project/Brief.md", ""), "200 two pumps\n"),
		harness.Holds(n.Exchange(contractor, "GET", "/Staff/Phones.md", ""), "404 "),
		harness.Same(n.Exchange(colleague, "GET", "/Staff/Phones.md", ""), "200 extensions\n"),
	)
}

func (f *features) checkExternalUser(n *harness.Node) error {
	if !f.Options.ExternalUser {
		return nil
	}
	return checkContractor(n, f.Contractor, f.Ann)
}

// checkMarkedBan wants the ban of joinAndBanSponsor in force.
func (f *features) checkMarkedBan(n *harness.Node) error {
	if !f.Options.MarkedBan {
		return nil
	}
	type ban struct{ Name, By, Void string }
	var bans []ban
	err := n.GetAs(f.Admin, "network/bans", &bans)
	return errors.Join(
		err,
		harness.Same(bans, []ban{{Name: "e4", By: "e2"}}),
		harness.Same(n.Exchange(f.Ann, "GET", "/Honest.md", ""), "200 before the theft\n"),
		harness.Holds(n.Exchange(f.Ann, "GET", "/Loot.md", ""), "404 "),
	)
}
