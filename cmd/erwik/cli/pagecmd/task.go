package pagecmd

import (
	"encoding/json"
	"fmt"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/team/work"
)

func (a app) taskCommand() *cobra.Command {
	c := cli.Parent(&cobra.Command{Use: "task", Short: "List the open tasks in pages"})
	c.AddCommand(a.taskList())
	return c
}

func (a app) taskList() *cobra.Command {
	var name, order string
	c := a.AsClient(&cobra.Command{
		Use: "ls", Short: "List the open tasks that mention you or your groups", Args: cobra.NoArgs,
		Long: "List the open tasks that mention you or your groups.\n\n" +
			"You are the user whose token is sent. Without a user, it lists those that mention anybody.",
		RunE: func(c *cobra.Command, _ []string) error {
			query := url.Values{"for": {name}, "order": {order}}
			all := []json.RawMessage{}
			err := apiclient.Each(c.Context(), a.API(), "tasks", query, func(task work.Task, raw json.RawMessage) error {
				if a.JSON {
					all = append(all, raw)
					return nil
				}
				_, err := fmt.Fprintf(a.Stdout, "%s\t%s\n", task.Path, task.Text)
				return err
			})
			if err == nil && a.JSON {
				err = a.PrintJSON(all)
			}
			return err
		},
	})
	c.Flags().StringVar(&name, "for", "", "list those that mention this name instead")
	c.Flags().StringVar(&order, "order", work.ByPage, "page, or due: the earliest first, and those without a date last")
	return c
}
