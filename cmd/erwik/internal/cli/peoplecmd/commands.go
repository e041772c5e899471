package peoplecmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/cli"
)

type app struct{ *cli.Env }

func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.userCommand(), a.groupCommand(), a.accessCommand(), a.loginsCommand(), a.loginCommand(), a.logoutCommand()}
}
