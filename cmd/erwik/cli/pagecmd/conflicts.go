package pagecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

func (a app) conflictsCommand() *cobra.Command {
	c := a.AsClient(&cobra.Command{
		Use: "conflicts", Short: "List pages in conflict, and warn of merges to check", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := a.listConflicts(c.Context()); err != nil {
				return err
			}
			return a.warnOfMerges(c.Context())
		},
	})
	c.AddCommand(a.acceptProposalsCommand())
	return c
}

func (a app) listConflicts(ctx context.Context) error {
	all := []json.RawMessage{}
	w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	err := apiclient.Each(ctx, a.API(), "conflicts", url.Values{}, func(p api.Conflict, raw json.RawMessage) error {
		all = append(all, raw)
		if a.JSON {
			return nil
		}
		what := fmt.Sprintf("%d versions", p.Versions)
		if len(p.Names) > 0 {
			what = "renamed to " + strings.Join(p.Names, " and ")
		}
		_, err := fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", p.Path, what, cli.LocalTime(p.Time), p.Author)
		return err
	})
	if err != nil {
		return err
	}
	if a.JSON {
		return a.PrintJSON(api.ListOf(all, ""))
	}
	if len(all) == 0 {
		fmt.Fprintln(a.Stderr, "no page is in conflict")
	}
	return w.Flush()
}

// warnOfMerges prints a warning for each automatic merge in the wiki that a person should still check.
func (a app) warnOfMerges(ctx context.Context) error {
	return apiclient.Each(ctx, a.API(), "merges", url.Values{}, func(m api.MergeToCheck, _ json.RawMessage) error {
		a.warnOfMerge(m.Path, m.Warnings)
		return nil
	})
}

func (a app) acceptProposalsCommand() *cobra.Command {
	var dryRun bool
	var by string
	c := a.AsClient(&cobra.Command{
		Use: "accept", Short: "Resolve the conflicts whose edits do not clash", Args: cobra.NoArgs,
		Long: `Where the versions of a page add, move or change different things, erwik proposes
a text that has all their changes. Where people wrote together, it proposes what
each version added. This command saves the proposal, for all such pages that you
may edit. Other conflicts stay. With --dry-run --json, it prints the proposed texts.`,
		RunE: func(c *cobra.Command, _ []string) error {
			if dryRun {
				return a.listProposals(c.Context())
			}
			return a.acceptProposals(c.Context(), by)
		},
	})
	c.Flags().BoolVar(&dryRun, "dry-run", false, "list the pages, and save nothing")
	c.Flags().StringVar(&by, "author", cli.Author(a.Getenv), "your name in the history (ERWIK_AUTHOR)")
	return c
}

const noProposal = "no page that you may edit has a proposal; for other conflicts, see: erwik conflicts"

func (a app) listProposals(ctx context.Context) error {
	var all []api.ProposedText
	err := apiclient.Each(ctx, a.API(), "proposals", url.Values{}, func(p api.ProposedText, _ json.RawMessage) error {
		all = append(all, p)
		return nil
	})
	if err != nil {
		return err
	}
	if a.JSON {
		return a.PrintJSON(api.ListOf(all, ""))
	}
	if len(all) == 0 {
		fmt.Fprintln(a.Stderr, noProposal)
	}
	for _, p := range all {
		fmt.Fprintln(a.Stdout, "would accept", p.Path)
	}
	return nil
}

// acceptProposals resolves each conflict for which the node proposes a merged text, by saving that text. The by
// argument is the author's name. acceptProposals sends one page at a time, so that it can say what was saved before an
// error. It fails if a proposal was not accepted, as when its page has changed meanwhile.
func (a app) acceptProposals(ctx context.Context, by string) error {
	var all []api.AcceptedProposal
	left := 0
	err := apiclient.Each(ctx, a.API(), "proposals", url.Values{}, func(p api.ProposedText, _ json.RawMessage) error {
		request := api.AcceptRequest{Pages: []api.SeenPage{{Path: p.Path, Heads: p.Heads}}, Author: by}
		results, _, err := apiclient.Send[api.List[api.AcceptedProposal]](ctx, a.API(), http.MethodPost, "proposals/accept", request)
		for _, result := range results.Items {
			all = append(all, result)
			if result.Outcome != api.ProposalAccepted {
				left++
			}
			if !a.JSON {
				fmt.Fprintln(a.Stdout, result.Outcome, result.Path)
			}
		}
		return err
	})
	if err != nil && len(all) == 0 {
		return err
	}
	if err == nil && left > 0 {
		err = fmt.Errorf("%d of %d proposals were not accepted; run the command again", left, len(all))
	}
	if a.JSON {
		return errors.Join(err, a.PrintJSON(api.ListOf(all, "")))
	}
	if len(all) == 0 {
		fmt.Fprintln(a.Stderr, noProposal)
	}
	return err
}
