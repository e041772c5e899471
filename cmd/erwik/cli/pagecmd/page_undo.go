package pagecmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) pageUndo() *cobra.Command {
	var request api.UndoRequest
	var since string
	c := a.AsClient(&cobra.Command{
		Use: "undo --by NAME --since TIME", Short: "Take back one author's edits, and keep everybody else's", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			if request.Since, err = parseSince(since); request.By == "" || err != nil {
				return cli.Usage(cmp.Or(err, errors.New("--by is missing")))
			}
			request.Confirm = a.Yes
			list, raw, err := apiclient.Send[api.List[api.Undone]](c.Context(), a.API(), http.MethodPost, "undo", request)
			if err != nil {
				return err
			}
			return a.printUndone(request, list.Items, raw)
		},
	})
	c.Flags().StringVar(&request.By, "by", "", "the author, as the history names them")
	c.Flags().StringVar(&since, "since", "", "a time such as 2026-03-01, \"2026-03-01 14:30\" or RFC 3339, or a duration such as 2h")
	cli.TakeDays(c.Flags(), "since")
	cli.ExplainYes(c, "also take back what gives text wider readers")
	c.Flags().BoolVar(&request.DryRun, "dry-run", false, "only print what would change")
	c.Flags().StringVar(&request.Author, "author", cli.Author(a.Getenv), "your name in the history (ERWIK_AUTHOR)")
	return c
}

// parseSince returns the moment that text, the value of --since, means. A duration such as "2h" counts back from now,
// and a date or time without a zone is local time.
func parseSince(text string) (time.Time, error) {
	if ago, err := time.ParseDuration(text); err == nil && ago > 0 {
		return time.Now().Add(-ago), nil
	}
	for _, layout := range []string{time.RFC3339, time.DateTime, "2006-01-02 15:04", "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly} {
		if t, err := time.ParseInLocation(layout, text, time.Local); err == nil {
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("--since %q: want a time such as 2026-03-01 or \"2026-03-01 14:30\", or a duration such as 2h", text)
}

func (a app) printUndone(request api.UndoRequest, all []api.Undone, raw json.RawMessage) error {
	var text strings.Builder
	for _, u := range all {
		a.warnOfMerge(u.Path, u.Warnings)
		if u.To != "" {
			fmt.Fprintf(&text, "%-9s  %s (back to %s)\n", "renamed", u.Path, u.To)
			continue
		}
		fmt.Fprintf(&text, "%-9s  %s (%s)\n", u.Outcome, u.Path, cmp.Or(u.Detail, words.Count(u.Edits, "edit")))
	}
	if len(all) == 0 {
		fmt.Fprintf(&text, "no edits by %s since %s\n", request.By, cli.LocalTime(request.Since))
	} else if request.DryRun {
		fmt.Fprintln(&text, "nothing was changed (--dry-run)")
	}
	if err := a.Print(raw, "%s", &text); err != nil {
		return err
	}
	return undoFailure(all)
}

// undoFailure returns an error if "page undo" has failed for some of the pages in all, and otherwise nil. The error
// says whether --yes would help, or whether those pages must be edited by hand.
func undoFailure(all []api.Undone) error {
	const leftAlone = "the failed pages were left alone; "
	asks := slices.ContainsFunc(all, func(u api.Undone) bool { return u.NeedsConfirm })
	stuck := slices.ContainsFunc(all, func(u api.Undone) bool { return u.Detail != "" && !u.NeedsConfirm })
	switch {
	case asks && stuck:
		return errors.New(leftAlone + "add --yes for those whose readers would change, and edit the others by hand")
	case asks:
		return errors.New(leftAlone + "to give their text wider readers, add --yes")
	case stuck:
		return errors.New(leftAlone + "edit them by hand")
	}
	return nil
}
