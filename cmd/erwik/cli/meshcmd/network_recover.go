package meshcmd

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) networkRecover() *cobra.Command {
	return a.AsClientOf(credential.Operator, &cobra.Command{
		Use: "recover", Short: "Restore git after a majority of its voters was lost", Args: cobra.NoArgs,
		Long: `Restore git after a majority of its voters was lost for good. On the leader, it also ends
the wait of a branch main that names lost saves.

Pages and files are not affected by such a loss. This node then decides alone about the
git branch main, until other nodes have joined it. Run this on one node, and only if the
lost nodes will not come back soon: commits that only they had are missing from main
until they return, and are merged then. This needs the operator key, so run it on the
machine of the node.`,
		RunE: func(c *cobra.Command, _ []string) error {
			_, raw, err := apiclient.Send[api.Empty](c.Context(), a.API(), http.MethodPost, "network/recover", api.Empty{})
			if err != nil {
				return err
			}
			return a.Print(raw, "%s", "git goes on; this node decides about its history now\n")
		},
	})
}
