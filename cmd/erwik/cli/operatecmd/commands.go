// Package operatecmd has the commands that look after one node: status and doctor report on it, backup copies it to a
// file, restore makes a node from such a file, and repair gives a running node what it has lost.
package operatecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.statusCommand(), a.doctorCommand(), a.backupCommand(), a.restoreCommand(), a.repairCommand()}
}
