package settingscmd

import (
	"github.com/spf13/cobra"

	"github.com/erwik/erwik/team/agent"
	"github.com/erwik/erwik/wiki/markdown"
)

func (a app) mcpCommand() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "mcp", Short: "Offer the wiki to an AI agent, by the Model Context Protocol on standard input", Args: cobra.NoArgs,
		Long: "Offer the wiki to an AI agent, by the Model Context Protocol on standard input.\n\nIt acts with the name and rights of the credential that it sends.",
		RunE: func(c *cobra.Command, _ []string) error {
			return agent.ServeStream(c.Context(), a.API(), markdown.Blocks, a.Version, a.Stdin, a.Stdout)
		},
	})
}
