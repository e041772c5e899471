// Package servecmd has the commands that run nodes: serve for one node, lab for a mesh within one process, and farm for
// many wikis behind one port. It reads the settings, and owns what belongs to the process: signals, logging and memory
// limits. Package node connects the parts of a node.
//
// memory.go, procs.go and lograte.go adapt the process to a small machine.
package servecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.serveCommand(), a.labCommand(), a.farmCommand()}
}
