package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a *app) conflictsCommand() *cobra.Command {
	return a.client(&cobra.Command{
		Use: "conflicts", Short: "List pages in conflict, and warn of merges to check", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := a.listConflicts(c.Context()); err != nil {
				return err
			}
			return a.warnOfMerges(c.Context())
		},
	})
}

func (a *app) listConflicts(ctx context.Context) error {
	all := []json.RawMessage{}
	w := tabwriter.NewWriter(a.stdout, 0, 0, 2, ' ', 0)
	err := apiclient.Each(ctx, a.api(""), "conflicts", url.Values{}, func(p api.Conflict, raw json.RawMessage) error {
		all = append(all, raw)
		if a.json {
			return nil
		}
		_, err := fmt.Fprintf(w, "%s\t%d versions\t%s\t%s\n", p.Path, p.Versions, localTime(p.Time), p.Author)
		return err
	})
	if err != nil {
		return err
	}
	if a.json {
		return a.printJSON(api.ListOf(all, ""))
	}
	if len(all) == 0 {
		fmt.Fprintln(a.stderr, "no page is in conflict")
	}
	return w.Flush()
}

func (a *app) warnOfMerges(ctx context.Context) error {
	err := apiclient.Each(ctx, a.api(""), "merges", url.Values{}, func(m api.MergeToCheck, _ json.RawMessage) error {
		a.warnOfMerge(m.Path, m.Warnings)
		return nil
	})
	if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status == http.StatusNotFound {
		return nil // an older node checks no merges
	}
	return err
}
