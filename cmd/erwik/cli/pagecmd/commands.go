// Package pagecmd has the commands that read and edit the wiki through a node's API: page, file, search, task and
// conflicts. They act as a user or a visitor, and as the operator only if --data is typed.
package pagecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.pageCommand(), a.fileCommand(), a.searchCommand(), a.taskCommand(), a.conflictsCommand()}
}
