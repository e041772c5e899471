package meshcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
)

// Between two questions of --wait lies a pause of askShare times the duration of one, within these bounds. So they take
// little from the transfer that they wait for. The quickest of the last timedAsks counts, since a node may have hung.
const (
	askShare           = 5
	timedAsks          = 3
	minPause, maxPause = time.Second, 2 * time.Minute
)

func (a app) networkSafeToRemove() *cobra.Command {
	var wait time.Duration
	c := a.AsClientOf(credential.Doctor, &cobra.Command{
		Use: "safe-to-remove", Short: "Say whether this node's machine can be wiped; exit status 1 if not", Args: cobra.NoArgs,
		Long: `Ask the other nodes whether they have all that this one has: saves, files, objects, kept
messages and volumes. Synced folders must be in the wiki, and mail and webhooks delivered.
Run it at the node that is to leave, while that runs.

The exit status is 0 only if other nodes have read an intact copy of all of it. In a large wiki
that goes on after a no, and counts for an hour; --wait shows its progress. What is damaged
there is copied again.
A backup does not count, nor does a node that is away, nor a small one for files.
A yes names the nodes that it relies on, and does not cover later saves: stop the writers first.`,
		RunE: func(c *cobra.Command, _ []string) error {
			if wait < 0 {
				return cli.Usage(fmt.Errorf("--wait %s: want a duration such as 1h", wait))
			}
			verdict, raw, err := a.awaitLeaving(c.Context(), wait)
			if err != nil {
				return err
			}
			if err := a.Print(raw, "%s", describeLeaving(verdict)); err != nil {
				return err
			}
			if !verdict.Safe {
				return cli.Silent(errors.New("not safe to remove"))
			}
			return nil
		},
	})
	c.Flags().DurationVar(&wait, "wait", 0, "ask again until the answer is yes, for at most this `duration`")
	return c
}

// awaitLeaving asks until the answer is yes, or wait has passed. It lets the last question end. Once the node has
// answered, it may be away for a while, as in a restart.
func (a app) awaitLeaving(ctx context.Context, wait time.Duration) (api.Leaving, json.RawMessage, error) {
	progress := leavingProgress{bar: a.NewStageBar()}
	defer progress.bar.Finish()
	durations := make([]time.Duration, timedAsks)
	end := time.Now().Add(wait)
	for asked := 0; ; asked++ {
		began := time.Now()
		verdict, raw, err := apiclient.Get[api.Leaving](ctx, a.API(), "network/safe-to-remove", nil)
		p, isRefused := errors.AsType[*api.Problem](err)
		isAway := err != nil && asked > 0 && (!isRefused || p.Status >= http.StatusInternalServerError)
		if err != nil && !isAway || verdict.Safe || !time.Now().Before(end) {
			return verdict, raw, err
		}
		if asked == 0 && !a.JSON {
			fmt.Fprintln(a.Stderr, "waiting for:")
			printOnlyHere(a.Stderr, verdict, true)
		}
		progress.show(verdict.OnlyHere)
		durations[asked%timedAsks] = time.Since(began)
		pause := min(max(minPause, askShare*slices.Min(durations)), maxPause, time.Until(end))
		if !task.Sleep(ctx, pause) {
			return verdict, raw, ctx.Err()
		}
	}
}

// leavingProgress shows how much of the first kind of data that is only here has gone elsewhere.
type leavingProgress struct {
	bar  *cli.StageBar
	kind string
	most int // that has been left of that kind
}

func (p *leavingProgress) show(lines []api.OnlyHere) {
	if len(lines) == 0 {
		return
	}
	// Files take longest, and saves come and go meanwhile.
	line := lines[max(0, slices.IndexFunc(lines, func(l api.OnlyHere) bool { return l.Bytes > 0 }))]
	label, left := line.Kind, int(line.Count)
	if line.Bytes > 0 {
		label, left = line.Kind+", in MiB", int(line.Bytes>>20)
	}
	left = max(left, 1) // a full bar would vanish
	if label != p.kind || left > p.most {
		p.kind, p.most = label, left
		p.bar.Finish()
	}
	p.bar.Set("waiting for "+label, p.most-left, p.most)
}

func describeLeaving(v api.Leaving) string {
	var b strings.Builder
	if !v.Safe {
		fmt.Fprintf(&b, "no: do not wipe %s. It may have the only copy of:\n", v.Name)
		printOnlyHere(&b, v, false)
		printNotes(&b, v.Notes)
		return b.String()
	}
	others := strings.Join(v.ReliesOn, ", ")
	fmt.Fprintf(&b, "yes: %s can be removed without loss. This relies on %s.\n", v.Name, others)
	fmt.Fprintf(&b, "Keep %s: a yes there may rely on this node. Later saves are not covered.\n", others)
	fmt.Fprintf(&b, "Stop this node, and then run on another one:  erwik network forget %s --data DIR\n", words.Quote(v.Name))
	printNotes(&b, v.Notes)
	return b.String()
}

// printOnlyHere does not tell an operator who is waiting to wait.
func printOnlyHere(w io.Writer, v api.Leaving, isWaiting bool) {
	for _, line := range v.OnlyHere {
		fmt.Fprintf(w, "  %s: %s\n", line.Kind, line.Text)
		if !isWaiting || !line.Passes {
			fmt.Fprintf(w, "    do: %s\n", line.Do)
		}
	}
	for _, node := range v.Unheard {
		fmt.Fprintf(w, "no answer from %s: %s\n", node.Name, node.Why)
	}
}

func printNotes(w io.Writer, notes []api.Finding) {
	for _, note := range notes {
		fmt.Fprintf(w, "note: %s: %s\n", note.About, note.Text)
		if note.Do != "" {
			fmt.Fprintf(w, "    do: %s\n", note.Do)
		}
	}
}
