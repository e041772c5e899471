package servicecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/cli"
)

type app struct{ *cli.Env }

func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return append(a.deploymentCommands(), a.serviceCommand(), a.topicCommand(), a.kvCommand(), a.robinCommand())
}
