package settingscmd

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) settingsCommand() *cobra.Command {
	c := &cobra.Command{Use: "settings", Short: "Show or change the settings that all nodes share", Args: cobra.NoArgs}
	lineBreaks := c.Flags().Bool("line-breaks", false, "show single line breaks as breaks; --line-breaks=false ends it")
	readersComment := c.Flags().Bool("readers-comment", false, "let users comment on pages that they may only read; --readers-comment=false ends it")
	return a.ForAdmin(c, func(call cli.Call) error {
		s, raw, err := apiclient.Get[api.Settings](call.Ctx, call.Client, "settings", nil)
		if c.Flags().Changed("line-breaks") {
			s.LineBreaks = *lineBreaks
		}
		if c.Flags().Changed("readers-comment") {
			s.ReadersComment = *readersComment
		}
		if err == nil && (c.Flags().Changed("line-breaks") || c.Flags().Changed("readers-comment")) {
			s, raw, err = apiclient.Send[api.Settings](call.Ctx, call.Client, http.MethodPut, "settings", s)
		}
		if err != nil {
			return err
		}
		return a.Print(raw, "line-breaks: %t\nreaders-comment: %t\n", s.LineBreaks, s.ReadersComment)
	})
}
