// Package peoplecmd has the commands about people and their rights. Admins manage accounts with user and group, rules
// with access, and the ways to log in with logins. Anybody keeps a token on their machine with login and logout.
package peoplecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.userCommand(), a.groupCommand(), a.accessCommand(), a.loginsCommand(), a.loginCommand(), a.logoutCommand()}
}
