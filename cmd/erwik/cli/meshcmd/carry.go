package meshcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/node"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/operate/carry/medium"
	"github.com/erwik/erwik/storage"
)

func (a app) carryCommand() *cobra.Command {
	var request api.CarryRequest
	var limit string
	c := a.AddNodeFlags(credential.Operator, &cobra.Command{
		Use: "carry FOLDER", Short: "Exchange changes with other nodes by a USB stick", Args: cobra.ExactArgs(1),
		Long: `Take in what a stick has, and leave on it what the other nodes lack: pages, files,
comments and accounts. It is the same command at both ends, every time. The stick is
encrypted, and losing it costs only time.

This needs the operator key, so run it on the machine of the node, with --data. It also
works while the node is stopped. A node that has no network joins with the stick and the
code of --invite: erwik serve --join-carried FOLDER.`,
		RunE: func(c *cobra.Command, args []string) error {
			if request.Max = words.ParseSize(limit); request.Max == 0 && c.Flags().Changed("max") {
				return cli.Usage(fmt.Errorf("--max %q: want a size such as 4GiB", limit))
			}
			ctx, stop := cli.UntilSignal(c.Context())
			defer stop()
			data := cli.DataOf(c)
			defer a.PreserveOwner(data, cli.ExistingNode)()
			var report api.CarryReport
			err := a.withCarrier(c, data, func(visit medium.Visit) (err error) {
				report, err = a.visitStick(ctx, args[0], request, visit)
				return err
			})
			if err != nil {
				return fmt.Errorf("carry: %w", err)
			}
			return a.printCarried(a.Stdout, report)
		},
	})
	c.Flags().StringVar(&limit, "max", "", "leave at most this much, such as 4GiB: commits first, then the newest files (default: what fits)")
	c.Flags().BoolVar(&request.All, "all", false, "assume that the other nodes have nothing")
	c.Flags().BoolVar(&request.Invite, "invite", false, "also write the whole wiki for a new node, and print its code")
	return c
}

// withCarrier gives the use callback a function that syncs the node with a USB stick, which is how nodes without a
// network link exchange edits. If the node is stopped, its data directory is opened in this process. If a running node
// has locked the directory, or the user has given only a URL, the sync goes through the node's API.
func (a app) withCarrier(c *cobra.Command, data string, use func(medium.Visit) error) error {
	isNamed := a.NodeIsNamed(c)
	if !isNamed || c.Flags().Changed("data") {
		if _, err := storage.ReadNodeID(data); err != nil {
			return err
		}
		err := node.Offline(node.Config{Data: data, Version: a.Version}, func(s *carry.Service) error { return use(s.Visit) })
		if !errors.Is(err, storage.ErrLocked) {
			return err
		}
	}
	if !isNamed {
		a.UseNodeOf(data)
	}
	if err := a.Authenticate(credential.Operator, c); err != nil {
		return err
	}
	return use(medium.Lend(a.API()))
}

// visitStick opens the USB stick mounted at dir, and calls visit to exchange edits between the stick and the node,
// showing a progress bar. If that fails after some data was received, the error says how much, and that the command is
// safe to repeat.
func (a app) visitStick(ctx context.Context, dir string, request api.CarryRequest, visit medium.Visit) (api.CarryReport, error) {
	folder, err := medium.Open(dir)
	if err != nil {
		return api.CarryReport{}, err
	}
	defer folder.Close()
	bar := a.NewStageBar()
	report, err := visit(ctx, folder, request, func(p api.CarryProgress) { bar.Set(p.Stage, p.Done, p.Total) })
	bar.Finish()
	if err != nil && report.Came != (api.CarryAmount{}) {
		err = fmt.Errorf("%w\n  Taken in before that: %s. It is safe to repeat the command", err, carriedAmount(report.Came))
	}
	return report, err
}

// printCarried prints the report r of syncing the node with a USB stick: as text to w, or as JSON to standard output.
// If the node has refused something on the stick, it returns the reasons as an error, so that the command fails.
func (a app) printCarried(w io.Writer, r api.CarryReport) (err error) {
	a.PrintWarnings(r.Warnings)
	if a.JSON {
		err = a.PrintJSON(r)
	} else {
		_, err = io.WriteString(w, carriedText(r))
	}
	if len(r.Refusals) > 0 {
		return errors.New(strings.Join(r.Refusals, "\n  "))
	}
	return err
}

func carriedText(r api.CarryReport) string {
	var text strings.Builder
	line := func(label, value string) { fmt.Fprintf(&text, "%-13s%s\n", label+":", value) }
	if r.NewStick {
		text.WriteString("This is a new stick. If you expected a delivery, check that it is mounted.\n")
	}
	if len(r.Admitted) > 0 {
		line("Admitted", words.List(r.Admitted))
	}
	line("Came", carriedAmount(r.Came)+listAfter(", from ", r.From))
	if r.Lacks != (api.CarryAmount{}) {
		line("Missing", carriedAmount(r.Lacks)+", at this node")
	}
	line("Went", fmt.Sprintf("%s%s (%s on the stick)", carriedAmount(r.Went), listAfter(", for ", r.For), words.Size(r.Bytes)))
	if r.Left != (api.CarryAmount{}) {
		line("Left here", carriedAmount(r.Left))
	}
	if r.Conflicts != nil && r.MergesToCheck != nil && *r.Conflicts+*r.MergesToCheck > 0 {
		line("To look at", fmt.Sprintf("%s, %s to check; see: erwik conflicts", words.Count(*r.Conflicts, "conflict"), words.Count(*r.MergesToCheck, "merge")))
	}
	line("Not carried", strings.Join(r.NotCarried, ", "))
	if i := r.Invitation; i != nil {
		line("Code", i.Code)
		fmt.Fprintf(&text, "\nWith the stick, this code opens the whole wiki, so keep the two apart. At the new place, run\n"+
			"  erwik serve --data DIR --join-carried FOLDER\nand bring the stick back here before %s.\n\n", i.Expires.Format(time.DateOnly))
	}
	return text.String() + "The stick is safe to remove.\n"
}

func listAfter(prefix string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	return prefix + words.List(names)
}

func carriedAmount(a api.CarryAmount) string {
	var parts []string
	if a.Commits > 0 {
		parts = append(parts, words.Count(a.Commits, "commit"))
	}
	if a.FileBytes > 0 {
		parts = append(parts, words.Size(a.FileBytes)+" of files")
	}
	if parts == nil {
		return "nothing new"
	}
	return strings.Join(parts, " and ")
}
