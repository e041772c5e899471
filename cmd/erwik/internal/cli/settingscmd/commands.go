package settingscmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/cli"
)

type app struct{ *cli.Env }

func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.settingsCommand(), a.mailCommand(), a.webhookCommand(), a.togetherCommand(), a.mcpCommand()}
}
