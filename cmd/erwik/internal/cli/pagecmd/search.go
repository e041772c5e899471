package pagecmd

import (
	"errors"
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
	limit, files := 20, false
	c := a.AsClient(&cobra.Command{
		Use: "search QUERY", Short: "Find pages by their words", Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			query := url.Values{"q": {strings.Join(args, " ")}, "limit": {strconv.Itoa(limit)}}
			if files {
				query.Set("only", api.OnlyFiles)
			} else if a.JSON {
				query.Set("only", api.OnlyPages)
			}
			found, raw, err := apiclient.Get[api.SearchResponse](c.Context(), a.API(), "search", query)
			switch {
			case err != nil:
				return err
			case files && found.Files == nil:
				return errors.New("this node does not search inside documents: it runs with --search-documents=false, or an older release")
			case a.JSON:
				return a.PrintJSON(raw)
			case files:
				return a.printFileHits(found.Files)
			}
			return a.printPageHits(found)
		},
	})
	c.Flags().IntVar(&limit, "limit", limit, "most pages or files to print")
	c.Flags().BoolVar(&files, "files", false, "search inside attached documents, in place of pages")
	return c
}

func (a app) printPageHits(found api.SearchResponse) error {
	for _, page := range found.Items {
		if err := a.printHit(page.Path, page.Snippet); err != nil {
			return err
		}
	}
	err := a.printUnlisted("page", found.Total, len(found.Items))
	if err == nil && found.Files != nil && found.Files.Total > 0 {
		_, err = fmt.Fprintf(a.Stderr, "documents with these words: %d; see them with --files\n", found.Files.Total)
	}
	return err
}

func (a app) printFileHits(found *api.FileHits) error {
	for _, file := range found.Items {
		snippet := file.Snippet
		if file.PDFPage > 0 {
			snippet = fmt.Sprintf("page %d: %s", file.PDFPage, snippet)
		}
		if err := a.printHit(file.Path, snippet); err != nil {
			return err
		}
	}
	err := a.printUnlisted("document", found.Total, len(found.Items))
	if err == nil && found.Unread > 0 {
		_, err = fmt.Fprintf(a.Stderr, "documents that this node has yet to read: %d\n", found.Unread)
	}
	return err
}

func (a app) printHit(path, snippet string) error {
	_, err := fmt.Fprintf(a.Stdout, "%s\n  %s\n", path, plainSnippet(snippet))
	return err
}

// printUnlisted says so if a search for things of a kind has found none, or more than it has listed.
func (a app) printUnlisted(kind string, total, listed int) (err error) {
	if total == 0 {
		_, err = fmt.Fprintf(a.Stderr, "no %s has these words\n", kind)
	} else if total > listed {
		_, err = fmt.Fprintf(a.Stderr, "%d more; see them with --limit\n", total-listed)
	}
	return err
}

// plainSnippet turns the HTML snippet of a search result into plain text: it drops the <mark> tags around the matches,
// and decodes entities.
func plainSnippet(snippet string) string {
	return html.UnescapeString(strings.NewReplacer("<mark>", "", "</mark>", "").Replace(snippet))
}
