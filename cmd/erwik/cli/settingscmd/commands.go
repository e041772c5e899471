// Package settingscmd has the commands that set up a wiki and connect it to other programs: settings, together, mail,
// webhook, and mcp, which offers the wiki to an AI agent.
package settingscmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.settingsCommand(), a.mailCommand(), a.webhookCommand(), a.mcpCommand()}
}
