package pagecmd

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) pageList() *cobra.Command {
	var filter api.PageQuery
	c := a.AsClient(&cobra.Command{
		Use: "ls [PREFIX]", Short: "List pages", Args: cobra.MaximumNArgs(1),
		Long: "List pages.\n\n" +
			"The flags filter and sort by properties, as the lines of a pages block do. Shown properties follow each name, separated by tabs.",
		Example: "  erwik page ls --in Policies --where 'review < today' --show owner,review --sort review",
		RunE: func(c *cobra.Command, args []string) error {
			all := []json.RawMessage{}
			query := url.Values{"order": {"name"}, "prefix": {strings.Join(args, "")}}
			query.Set("limit", "100000") // the node sorts again for each part, and cuts this to what it allows
			filter.AddTo(query)
			err := apiclient.Each(c.Context(), a.API(), "pages", query, func(p api.PageItem, raw json.RawMessage) error {
				if a.JSON {
					all = append(all, raw)
					return nil
				}
				cells := []string{p.Path}
				for _, name := range filter.Show {
					cells = append(cells, strings.Join(p.Properties[strings.TrimSpace(name)], ", "))
				}
				_, err := fmt.Fprintln(a.Stdout, strings.Join(cells, "\t"))
				return err
			})
			if err == nil && a.JSON {
				err = a.PrintJSON(all)
			}
			return err
		},
	})
	c.Flags().StringVar(&filter.In, "in", "", "only the pages below this `folder`")
	c.Flags().StringArrayVar(&filter.Where, "where", nil, "only pages that meet this `condition`, such as 'status != retired'; repeatable")
	c.Flags().StringSliceVar(&filter.Show, "show", nil, "print these `properties`, separated by commas")
	c.Flags().StringVar(&filter.Sort, "sort", "", "sort by this `property`; add ' desc' to reverse")
	return c
}
