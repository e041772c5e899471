package meshcmd

import (
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

// operatorCall builds the command "network VERB NODE", which is authenticated with the operator key. The request
// callback builds the POST body from the NODE argument, and the text callback formats the response. The about and long
// arguments are the command's short and long help.
func operatorCall[Request, Response any](a app, verb, about, long string, request func(node string) Request, text func(node string, r Response) string) *cobra.Command {
	return a.AsClientOf(credential.Operator, &cobra.Command{
		Use: verb + " NODE", Short: about, Args: cobra.ExactArgs(1), Long: long,
		RunE: func(c *cobra.Command, args []string) error {
			response, raw, err := apiclient.Send[Response](c.Context(), a.API(), http.MethodPost, "network/"+verb, request(args[0]))
			if err != nil {
				return err
			}
			return a.Print(raw, "%s", text(args[0], response))
		},
	})
}

func (a app) networkForget() *cobra.Command {
	text := func(node string, r api.NodeResponse) string {
		if r.Warning != "" {
			fmt.Fprintf(a.Stderr, "warning: %s: %s\n", node, r.Warning)
		}
		return "forgotten " + node + "\n"
	}
	return operatorCall(a, "forget", "Remove a node that will not come back", `Remove a node, by name or id, from the lists of all nodes. Its pages stay.
Before that, "erwik network safe-to-remove" at that node says whether anything would be lost.
Stop the node first: one that runs, or starts again, becomes a member again.
Jobs of flows that it has not done stay undone; see "erwik topic resend --orphans".
If several nodes have the same name, use the longer names of "erwik network nodes".
This needs the operator key, so run it on the machine of the node.`, nodeRequest, text)
}

func nodeRequest(node string) api.NodeRequest { return api.NodeRequest{Node: node} }

func doneText(done string) func(string, api.NodeResponse) string {
	return func(node string, _ api.NodeResponse) string { return done + " " + node + "\n" }
}

func printBans(w io.Writer, rows []api.Ban) {
	fmt.Fprintln(w, "NAME\tID\tBY\tAT\tCOUNTS")
	for _, b := range rows {
		counts := "yes"
		if b.Void != "" {
			counts = "no: " + b.Void
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", words.OrDash(b.Name), b.Node, b.By, cli.LocalTime(b.At), counts)
	}
}

func (a app) networkUnban() *cobra.Command {
	return operatorCall(a, "unban", "Take back the bans of a node", `Take back the bans of a node, by its id or the name that "erwik network bans" shows.

The node is a member again, and its hidden saves are shown. Run this on each node that
has issued a ban of it, with the operator key. A node that is closer to the founder of
the mesh can lift most bans too, but not that of a sponsor, nor one from a duel.

It also accepts a node that is a member again because the node that banned it is banned,
and admits one that is out only because the node that admitted it is banned.`, nodeRequest, doneText("no longer banned:"))
}
