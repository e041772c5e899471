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
				return errors.New("this node does not search inside documents: it runs with --search-documents=false")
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
	notes := append(guessNotes("page", found.Total, found.Guesses), unlistedNotes("page", found.Total, len(found.Items))...)
	if files := found.Files; files != nil {
		if exact := files.Total - files.Guesses.Count(); exact > 0 {
			notes = append(notes, fmt.Sprintf("documents with these words: %d; see them with --files", exact))
		} else if files.Total > 0 {
			notes = append(notes, fmt.Sprintf("documents with some of these words: %d; see them with --files", files.Total))
		}
	}
	return a.printNotes(notes)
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
	notes := append(guessNotes("document", found.Total, found.Guesses), unlistedNotes("document", found.Total, len(found.Items))...)
	if found.Unread > 0 {
		notes = append(notes, fmt.Sprintf("documents that this node has yet to read: %d", found.Unread))
	}
	if found.Truncated > 0 {
		notes = append(notes, fmt.Sprintf("documents that were searched only in part: %d", found.Truncated))
	}
	return a.printNotes(notes)
}

func (a app) printHit(path, snippet string) error {
	_, err := fmt.Fprintf(a.Stdout, "%s\n  %s\n", path, plainSnippet(snippet))
	return err
}

func (a app) printNotes(notes []string) error {
	for _, note := range notes {
		if _, err := fmt.Fprintln(a.Stderr, note); err != nil {
			return err
		}
	}
	return nil
}

// unlistedNotes says so if a search for things of a kind has found none, or more than it has listed.
func unlistedNotes(kind string, total, listed int) []string {
	switch {
	case total == 0:
		return []string{fmt.Sprintf("no %s has these words", kind)}
	case total > listed:
		return []string{fmt.Sprintf("%d more; see them with --limit", total-listed)}
	}
	return nil
}

// guessNotes says how many of total results are guesses, and what became of the words that they lack.
func guessNotes(kind string, total int, guesses *api.SearchGuesses) []string {
	if guesses == nil {
		return nil
	}
	notes := []string{fmt.Sprintf("guesses among these %ss: %d of %d", kind, guesses.Total, total)}
	for _, changed := range guesses.Changed {
		notes = append(notes, fmt.Sprintf("  in place of %q: %s", changed.Word, strings.Join(changed.To, ", ")))
	}
	for _, word := range guesses.Dropped {
		notes = append(notes, fmt.Sprintf("  left out: %q", word))
	}
	return notes
}

// plainSnippet turns the HTML snippet of a search result into plain text: it drops the <mark> tags around the matches,
// and decodes entities.
func plainSnippet(snippet string) string {
	return html.UnescapeString(strings.NewReplacer("<mark>", "", "</mark>", "").Replace(snippet))
}
