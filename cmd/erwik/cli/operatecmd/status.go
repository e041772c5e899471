package operatecmd

import (
	"context"
	"errors"
	"fmt"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

// folderState returns the words with which "erwik status" describes the synced folder s. If several states apply, it
// names the one that holds up the sync most.
func folderState(s api.Folder) string {
	switch {
	case s.Postponed:
		return "not synced before this node has caught up"
	case s.Missing:
		return "not there; its pages are kept"
	case s.Gone > 0:
		return "vanished: " + words.Count(s.Gone, "file") + "; see  erwik doctor"
	case s.Held != "":
		return "not synced; see  erwik doctor"
	case s.Conflicts > 0 && s.OneSide > 0:
		return "in conflict: " + words.Count(s.Conflicts, "file") + ", not synced: " + words.Count(s.OneSide, "file") + "; see  erwik doctor"
	case s.Conflicts > 0:
		return "in conflict: " + words.Count(s.Conflicts, "file") + "; see  erwik conflicts"
	case s.Waiting > 0:
		return "to be compared: " + words.Count(s.Waiting, "file")
	case s.OneSide > 0:
		return "not synced: " + words.Count(s.OneSide, "file") + "; see  erwik doctor"
	case s.Changed.IsZero():
		return "equal to the wiki"
	}
	return "equal to the wiki, last change " + cli.LocalTime(s.Changed)
}

// neighborState returns the words with which "erwik status" compares the neighbor n with the node whose status is s.
func neighborState(s *api.Status, n api.Neighbor) string {
	switch {
	case n.Behind > 0:
		return fmt.Sprintf("behind %s (%.1fs)", words.Count(n.Behind, "commit"), n.BehindFor)
	case s.Copying != nil && n.FileState == api.FilesAll:
		return "has all that is here"
	case s.Copying != nil:
		return "has all pages that are here; " + n.FileState.Describe()
	}
	return api.DescribeEqualPages(s.FileState, n.FileState)
}

func (a app) statusCommand() *cobra.Command {
	return a.AsClient(&cobra.Command{
		Use: "status", Short: "Show the state of the node; exit status 1 if it is not ready", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(c.Context(), cli.AnswerTime)
			defer cancel()
			s, raw, err := apiclient.Get[api.Status](ctx, a.API(), "status", nil)
			if err != nil {
				return err
			}
			if a.JSON {
				err = a.PrintJSON(raw)
			} else {
				ready := "ready"
				if !s.Ready {
					ready = "not ready: " + s.Reason
				}
				fmt.Fprintf(a.Stdout, "node %s  %s  %s\npages %d  commits %d  digest %s\n", s.Name, s.Version, ready, s.Pages, s.Commits, cli.Abbreviate(s.Digest))
				if s.Copying != nil {
					fmt.Fprintln(a.Stdout, cli.CopyLine(s.Copying))
				}
				if s.Backlog != nil {
					fmt.Fprintln(a.Stdout, "missing at this node:", s.Backlog.Describe())
				}
				if s.Shortage != nil {
					fmt.Fprintln(a.Stdout, s.Shortage.Describe()+"; readers get them through its neighbors")
				}
				if len(s.Neighbors) > 0 && !s.Copies.FilesEverywhere() {
					fmt.Fprintln(a.Stdout, s.Copies.Describe())
				}
				if s.Partial {
					fmt.Fprintln(a.Stdout, "pages that access rules hide from you are not counted")
				}
				if s.Staged > 0 {
					fmt.Fprintf(a.Stdout, "pending: %s with missing parents\n", words.Count(s.Staged, "commit"))
				}
				if s.Regressed {
					fmt.Fprintln(a.Stdout, "acknowledged saves are missing; see: erwik doctor")
				}
				w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
				for _, n := range s.Neighbors {
					fmt.Fprintf(w, "  %s\t%s\t%.1fms\t%s\n", n.Name, n.State, n.RTT, neighborState(&s, n))
				}
				for _, f := range s.Folders {
					fmt.Fprintf(w, "  folder %s\t%s\t%s\n", f.Name, words.Count(f.Files, "file"), folderState(f))
				}
				err = w.Flush()
			}
			if err == nil && !s.Ready {
				return cli.Silent(errors.New("not ready"))
			}
			return err
		},
	})
}
