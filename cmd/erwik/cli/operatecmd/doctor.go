package operatecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/manual"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) doctorCommand() *cobra.Command {
	return a.AsClientOf(credential.Doctor, &cobra.Command{
		Use: "doctor", Short: "Find problems of the node and its mesh; exit status 1 if you must act", Args: cobra.NoArgs,
		Long: `Find problems of the node and its mesh, and show how to solve them. The node must be
running: doctor asks it, and does not check the files of a stopped node.

Each finding begins with ok, note or ACT. ACT means that you must do something; then
the exit status is 1. A node on another machine needs an admin's token, or its edit token.

The last line also says if some node does not have all files, or a synced folder has
conflicts. Before you wipe a machine, ask "erwik network safe-to-remove".`,
		RunE: func(c *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(c.Context(), cli.AnswerTime)
			defer cancel()
			r, raw, err := apiclient.Get[api.Report](ctx, a.API(), "doctor", nil)
			if err != nil {
				return noDiagnosis(c, err)
			}
			if a.JSON {
				err = a.PrintJSON(raw)
			} else {
				err = printReport(a.Stdout, &r)
			}
			if err == nil && !r.OK {
				return cli.Silent(errors.New("you must act"))
			}
			return err
		},
	})
}

// noDiagnosis returns the error to show when the request of "erwik doctor" has failed with err. If the node has
// answered, err is returned unchanged. To any other error it adds that nothing was checked, and how to start the node.
func noDiagnosis(c *cobra.Command, err error) error {
	_, isRefusal := errors.AsType[*api.Problem](err)
	_, isOutdated := errors.AsType[*apiclient.TooOldError](err)
	if isRefusal || isOutdated {
		return err
	}
	data := "DIR"
	if c.Flags().Changed("data") { // the default may be another directory, where serve would begin an empty wiki
		data = words.Quote(cli.DataOf(c))
	}
	return fmt.Errorf("%w\n  Nothing was checked, because only a running node can check its data\n"+
		"  Start it:  erwik serve --data %s  with its usual flags\n"+
		"  If it does not start:  erwik help troubleshooting.md#mend-a-damaged-node", err, data)
}

// printReport writes the doctor's report r to w: a line for each finding and each neighbor, with advice where there is
// some, and a last line that counts the problems on which the operator must act.
func printReport(w io.Writer, r *api.Report) error {
	var b strings.Builder
	fmt.Fprintf(&b, "node %s  %s\n", r.Name, r.Version)
	acts := 0
	line := func(f api.Finding, extra string) {
		level := f.Level
		if level == api.LevelAct {
			level = "ACT"
			acts++
		}
		fmt.Fprintf(&b, "%-4s  %s: %s\n", level, f.About, f.Text)
		if extra != "" {
			fmt.Fprintf(&b, "      last error: %s\n", extra)
		}
		if f.Do != "" {
			fmt.Fprintf(&b, "      do: %s\n", f.Do)
		}
		if f.Do != "" && f.Help != "" {
			fmt.Fprintf(&b, "      see: %s\n", manual.Command(f.Help))
		}
	}
	for _, f := range r.Findings {
		line(f, "")
	}
	for _, n := range r.Neighbors {
		extra := ""
		if n.LastError != "" {
			extra = fmt.Sprintf("%s (%s ago)", n.LastError, words.Duration(api.Seconds(n.ErrorAge)))
		}
		line(n.Finding, extra)
	}
	switch acts {
	case 0:
		fmt.Fprintln(&b, verdict(r.Copies, r.FolderConflicts))
	case 1:
		b.WriteString("1 problem: see ACT\n")
	default:
		fmt.Fprintf(&b, "%d problems: see ACT\n", acts)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// verdict is the last line of a report without problems. Operators wait for a plain "all is well" before they trust a
// new node, so that needs all pages and files everywhere.
func verdict(c api.Copies, folderConflicts int) string {
	switch {
	case len(c.Fetching) > 0:
		return "no problems, but files are still missing at " + words.List(c.Fetching) + ". " + c.Describe()
	case len(c.Copying) > 0:
		return "all is well so far, but the wiki is still being copied to " + words.List(c.Copying)
	case folderConflicts > 0:
		return "no problems, but in conflict in synced folders: " + words.Count(folderConflicts, "file")
	case !c.FilesEverywhere():
		return "all is well. " + c.Describe()
	}
	return "all is well"
}
