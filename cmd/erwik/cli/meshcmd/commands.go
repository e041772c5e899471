// Package meshcmd has the commands that connect nodes: token lets a node join, network shows the mesh and removes or
// bans members, and carry exchanges changes by a USB stick where there is no network.
package meshcmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.tokenCommand(), a.networkCommand(), a.carryCommand()}
}
