package meshcmd

import (
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/cli"
	"github.com/erwik/erwik/cmd/erwik/internal/credential"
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

func (a app) networkBan() *cobra.Command {
	with := false
	request := func(node string) api.BanRequest { return api.BanRequest{Node: node, WithAdmitted: with} }
	c := operatorCall(a, "ban", "Ban a node from the mesh", `Ban a node, by name or id, from the mesh.

All nodes close their links with it, and refuse it even with a new join token. Its
saves that this node already has stay; later ones are not shown. Bans that the node
issued itself no longer count. The nodes that it admitted stay members, unless you add
--with-admitted. A node can't ban its own sponsor, through which it joined. This needs
the operator key, so run it on the machine of the node. "erwik network bans" lists all
bans, and "erwik network unban" takes them back.

A node that has not heard of the ban yet may merge or edit a later save, whose text then
stays. "erwik doctor" lists such pages, and so does this command if you repeat it.

The ban also revokes those of its erasures that wait here for "erwik erase confirm".`, request, func(node string, b api.Banned) string {
		if b.Warning != "" {
			fmt.Fprintf(a.Stderr, "warning: %s: %s\n", node, b.Warning)
		}
		text := "banned " + node + "\n"
		if len(b.Admitted) > 0 && b.WithAdmitted {
			text += "banned with it, because it admitted them: " + strings.Join(b.Admitted, ", ") + "\n"
		} else if len(b.Admitted) > 0 {
			text += "It admitted these nodes, which stay members: " + strings.Join(b.Admitted, ", ") + "\nTo ban them as well:  erwik network ban " + node + " --with-admitted\n"
		}
		return text
	})
	c.Flags().BoolVar(&with, "with-admitted", false, "also ban the nodes that it admitted, and those that they admitted")
	return c
}

func (a app) networkUnban() *cobra.Command {
	return operatorCall(a, "unban", "Take back the bans of a node", `Take back the bans of a node, by its id or the name that "erwik network bans" shows.

The node is a member again, and its hidden saves are shown. Run this on the node that
issued the ban, or on one that is closer to the founder of the mesh, because it needs
the operator key.`, nodeRequest, doneText("no longer banned:"))
}
