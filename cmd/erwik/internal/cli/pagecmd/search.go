package pagecmd

import (
	"fmt"
	"html"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) searchCommand() *cobra.Command {
	limit := 20
	c := a.AsClient(&cobra.Command{
		Use: "search QUERY", Short: "Find pages by their words", Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			query := url.Values{"q": {strings.Join(args, " ")}, "limit": {strconv.Itoa(limit)}}
			found, raw, err := apiclient.Get[api.SearchResponse](c.Context(), a.API(), "search", query)
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(raw)
			}
			if found.Total == 0 {
				_, err := fmt.Fprintln(a.Stderr, "no page has these words")
				return err
			}
			for _, page := range found.Items {
				if _, err := fmt.Fprintf(a.Stdout, "%s\n  %s\n", page.Path, plainSnippet(page.Snippet)); err != nil {
					return err
				}
			}
			if more := found.Total - len(found.Items); more > 0 {
				_, err = fmt.Fprintf(a.Stderr, "%d more; see them with --limit\n", more)
			}
			return err
		},
	})
	c.Flags().IntVar(&limit, "limit", limit, "most pages to print")
	return c
}

// plainSnippet turns the HTML snippet of a search result into plain text: it drops the <mark> tags around the matches,
// and decodes entities.
func plainSnippet(snippet string) string {
	return html.UnescapeString(strings.NewReplacer("<mark>", "", "</mark>", "").Replace(snippet))
}
