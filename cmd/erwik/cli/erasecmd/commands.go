// Package erasecmd has the command erase, which takes text, revisions, pages or files out of the history of all nodes.
// That cannot be undone, so the node first returns a plan, which this package prints. The node erases only after --yes,
// or after a yes at the terminal.
package erasecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.eraseCommand()}
}
