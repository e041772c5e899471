// Package servicecmd has the commands for programs on the mesh. service deploys or registers them, topic and kv give
// them messages and data, and robin writes their addresses into an outside DNS zone.
package servicecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return append(a.deploymentCommands(), a.serviceCommand(), a.topicCommand(), a.kvCommand(), a.robinCommand())
}
