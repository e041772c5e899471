// Package creditcmd has the commands for sharing hosts with others and charging for calls: credit for the accounts, id
// for callers' identities, trust for their reputation, and policy for the rules that nodes agree on.
package creditcmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
)

// app builds the commands of this package, and gives them the streams, common flags and node client of the command line.
type app struct{ *cli.Env }

// Commands returns the top-level commands of this package, to be added below "erwik". They read and print through env.
func Commands(env *cli.Env) []*cobra.Command {
	a := app{env}
	return []*cobra.Command{a.creditCommand(), a.idCommand(), a.trustCommand(), a.policyCommand()}
}
