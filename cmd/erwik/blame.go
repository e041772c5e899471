package main

import (
	"encoding/json"
	"fmt"
	"net/url"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a *app) pageBlame() *cobra.Command {
	return a.client(&cobra.Command{
		Use: "blame PATH", Short: "Show who wrote each line of a page last", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			var lines []api.BlamedLine
			all, width := []json.RawMessage{}, 0
			err := apiclient.Each(c.Context(), a.api(), "blame/"+pagePath(args[0]), url.Values{}, func(l api.BlamedLine, raw json.RawMessage) error {
				l.Author = api.Byline(l.Author, l.Sender)
				lines, all, width = append(lines, l), append(all, raw), max(width, utf8.RuneCountInString(l.Author))
				return nil
			})
			if err != nil {
				return err
			}
			if a.json {
				return a.printJSON(api.ListOf(all, ""))
			}
			digits := len(fmt.Sprint(len(lines)))
			for _, l := range lines {
				when := "-" // the text comes with the program
				if l.Time != nil {
					when = localTime(*l.Time)
				}
				if _, err := fmt.Fprintf(a.stdout, "%-10s  %-*s  %-16s  %*d  %s\n", words.OrDash(shortHash(l.Commit)), width, l.Author, when, digits, l.Line, l.Text); err != nil {
					return err
				}
			}
			return nil
		},
	})
}
