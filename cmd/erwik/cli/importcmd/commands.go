// Package importcmd has the commands that bring content in and take it out: import, export, and folder, which settles
// doubts about a synced folder. Packages importer and exporter do the work; this one checks flags and prints reports.
package importcmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.importCommand(), a.exportCommand(), a.folderCommand()}
}
