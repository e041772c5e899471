package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a *app) networkCommand() *cobra.Command {
	c := parent(&cobra.Command{Use: "network", Short: "Show nodes, links, routes and events of the mesh"})
	c.AddCommand(
		networkList(a, "nodes", "List all nodes of the mesh", printNodes),
		networkList(a, "links", "List all links and their costs", printLinks),
		networkList(a, "routes", "List the route to each node", printRoutes),
		networkList(a, "graph", "Draw the nodes and their links", printGraph),
		networkList(a, "sites", "List the sites, their slow lines, and what waits for those", printSites),
		networkList(a, "services", "List the instances of all services", printInstances),
		networkList(a, "pending", "List messages and pulls that wait, and why", printPending),
		networkList(a, "bans", "List banned nodes", printBans),
		a.networkEvents(), a.networkForget(), a.networkBan(), a.networkUnban(), a.networkRecover(),
	)
	return c
}

func networkList[List any](a *app, what, about string, show func(io.Writer, List)) *cobra.Command {
	return a.clientOf(credential.Network, &cobra.Command{
		Use: what, Short: about, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			list, raw, err := apiclient.Get[List](c.Context(), a.api(), "network/"+what, nil)
			if err != nil {
				return err
			}
			if a.json {
				return a.printJSON(raw)
			}
			w := tabwriter.NewWriter(a.stdout, 0, 0, 2, ' ', 0)
			show(w, list)
			return w.Flush()
		},
	})
}

func printNodes(w io.Writer, rows []api.Node) {
	fmt.Fprintln(w, "NAME\tID\tADDRESS\tSTATE\tRTT\tVIA\tVERSION")
	for _, n := range rows {
		rtt := "-"
		if n.RTT > 0 {
			rtt = fmt.Sprintf("%.1fms", n.RTT)
		}
		if n.Carried != nil {
			n.Version += "  " + n.Carried.Describe(time.Now())
		}
		if n.Backbone {
			n.Version += "  backbone"
		}
		fmt.Fprintf(w, "%s\t%.8s…\t%s\t%s\t%s\t%s\t%s\n", n.Name, n.ID, words.OrDash(n.Address), n.State, rtt, words.OrDash(n.Via), n.Version)
	}
}

func printLinks(w io.Writer, rows []api.Link) {
	fmt.Fprintln(w, "FROM\tTO\tSTATE\tCOST\tKNOWN FOR\tFROM WHOM\tROUND TRIP\tRATE")
	for _, l := range rows {
		rtt := ""
		if l.RTT > 0 {
			rtt = fmt.Sprintf("%.1fms", l.RTT)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%.0fms\t%s\t%s\t%s\t%s\n", l.From, l.To, l.State, l.Cost, api.Seconds(l.Age).Truncate(time.Second),
			words.OrDash(l.Via), words.OrDash(rtt), words.OrDash(l.Rate()))
	}
}

func printPending(w io.Writer, rows []api.Pending) {
	if len(rows) == 0 {
		fmt.Fprintln(w, "Nothing waits.")
		return
	}
	fmt.Fprintln(w, "FOR\tWHAT\tWHY IT WAITS")
	for _, p := range rows {
		fmt.Fprintf(w, "%s\t%s\t%s\n", words.OrDash(p.To), p.What, p.Reason)
	}
}

func printRoutes(w io.Writer, rows []api.Route) {
	fmt.Fprintln(w, "TO\tPATH\tCOST\tSTATE\tKNOWN FOR")
	for _, r := range rows {
		fmt.Fprintf(w, "%s\t%s\t%.0fms\t%s\t%s\n", r.To, words.OrDash(strings.Join(r.Path, " → ")), r.Cost, r.State, api.Seconds(r.Age).Truncate(time.Second))
	}
}

func printGraph(w io.Writer, graph api.Graph) {
	for _, n := range graph.Nodes {
		fmt.Fprintf(w, "%s\t%s\n", n.Name, n.State)
		for _, l := range graph.Links {
			if l.From == n.Name {
				fmt.Fprintf(w, "  └ %s\t%s\t%.0fms\n", l.To, l.State, l.Cost)
			}
		}
	}
}

func printSites(w io.Writer, sites api.Sites) {
	if len(sites.Sites) == 0 {
		fmt.Fprintln(w, "All reachable nodes are at one site.")
		return
	}
	fmt.Fprintln(w, "SITE\tNODES\tSOURCE")
	for i, site := range sites.Sites {
		where := "elsewhere"
		if i == 0 {
			where = "here"
		} else if site.Slow || site.Name == "" { // older nodes list only slow sites, and do not say so
			where = "behind a line"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", where, strings.Join(site.Nodes, ", "), site.Source())
	}
	if len(sites.Lines) == 0 {
		return
	}
	fmt.Fprintln(w, "\nLINE\tRATE\tWAITING")
	for _, l := range sites.Lines {
		fmt.Fprintf(w, "%s → %s\t%s\t%s\n", l.From, l.To, "-", l.Out.Describe()) // only the receiver measures
		fmt.Fprintf(w, "%s → %s\t%s\t%s\n", l.To, l.From, l.Rate(), l.In.Describe())
	}
}

func (a *app) networkEvents() *cobra.Command {
	format := ""
	c := a.client(&cobra.Command{
		Use: "events", Short: "Print events as they arrive, until Ctrl-C", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			query := url.Values{}
			if format != "" {
				query.Set("format", format)
			}
			response, err := a.api().Open(c.Context(), apiclient.Request{Path: "/-/api/v1/events", Query: query})
			if err != nil {
				return err
			}
			defer response.Body.Close()
			lines := bufio.NewScanner(response.Body)
			lines.Buffer(nil, 1<<20)
			for lines.Scan() {
				if data, found := strings.CutPrefix(lines.Text(), "data: "); found {
					fmt.Fprintln(a.stdout, data)
				} else if comment, found := strings.CutPrefix(lines.Text(), ": "); found && strings.Contains(comment, "dropped") {
					fmt.Fprintln(a.stderr, "erwik:", comment)
				}
			}
			if err := lines.Err(); err != nil {
				return fmt.Errorf("events of %s: %w", a.node, err)
			}
			return fmt.Errorf("events of %s: stream ended", a.node)
		},
	})
	c.Flags().StringVar(&format, "format", "", "output format: json or erlang")
	return c
}

// operatorCall is a command that calls network/VERB with the operator key.
func operatorCall[Request, Response any](a *app, verb, about, long string, request func(node string) Request, text func(node string, r Response) string) *cobra.Command {
	return a.clientOf(credential.Operator, &cobra.Command{
		Use: verb + " NODE", Short: about, Args: cobra.ExactArgs(1), Long: long,
		RunE: func(c *cobra.Command, args []string) error {
			response, raw, err := apiclient.Send[Response](c.Context(), a.api(), http.MethodPost, "network/"+verb, request(args[0]))
			if err != nil {
				return err
			}
			return a.print(raw, "%s", text(args[0], response))
		},
	})
}

func (a *app) networkForget() *cobra.Command {
	text := func(node string, r api.NodeResponse) string {
		if r.Warning != "" {
			fmt.Fprintf(a.stderr, "warning: %s: %s\n", node, r.Warning)
		}
		return "forgotten " + node + "\n"
	}
	return operatorCall(a, "forget", "Remove a node that will not come back", `Remove a node, by name or id, from the lists of all nodes. Its pages stay.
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
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", words.OrDash(b.Name), b.Node, b.By, localTime(b.At), counts)
	}
}

func (a *app) networkBan() *cobra.Command {
	with := false
	request := func(node string) api.BanRequest { return api.BanRequest{Node: node, WithAdmitted: with} }
	c := operatorCall(a, "ban", "Ban a node from the mesh", `Ban a node, by name or id, from the mesh.

All nodes close their links with it, and refuse it even with a new join token. Its
saves that this node already has stay; later ones are not shown. Bans that the node
issued itself no longer count. The nodes that it admitted stay members, unless you add
--with-admitted. A node can't ban its own sponsor, through which it joined. This needs
the operator key, so run it on the machine of the node. "erwik network bans" lists all
bans, and "erwik network unban" takes them back.

The ban also revokes those of its erasures that wait here for "erwik erase confirm".`, request, func(node string, b api.Banned) string {
		if b.Warning != "" {
			fmt.Fprintf(a.stderr, "warning: %s: %s\n", node, b.Warning)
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

func (a *app) networkUnban() *cobra.Command {
	return operatorCall(a, "unban", "Take back the bans of a node", `Take back the bans of a node, by its id or the name that "erwik network bans" shows.

The node is a member again, and its hidden saves are shown. Run this on the node that
issued the ban, or on one that is closer to the founder of the mesh, because it needs
the operator key.`, nodeRequest, doneText("no longer banned:"))
}

// answerTime bounds the wait of status and doctor, so that scripts notice a hanging
// node.
const answerTime = 20 * time.Second

func (a *app) statusCommand() *cobra.Command {
	return a.client(&cobra.Command{
		Use: "status", Short: "Show the state of the node; exit status 1 if it is not ready", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(c.Context(), answerTime)
			defer cancel()
			s, raw, err := apiclient.Get[api.Status](ctx, a.api(), "status", nil)
			if err != nil {
				return err
			}
			if a.json {
				err = a.printJSON(raw)
			} else {
				ready := "ready"
				if !s.Ready {
					ready = "not ready: " + s.Reason
				}
				fmt.Fprintf(a.stdout, "node %s  %s  %s\npages %d  commits %d  digest %s\n", s.Name, s.Version, ready, s.Pages, s.Commits, short(s.Digest))
				if s.Copying != nil {
					fmt.Fprintln(a.stdout, copyLine(s.Copying))
				}
				if s.Backlog != nil {
					fmt.Fprintln(a.stdout, "to fetch:", s.Backlog.Describe())
				}
				if s.Partial {
					fmt.Fprintln(a.stdout, "pages that access rules hide from you are not counted")
				}
				if s.Staged > 0 {
					fmt.Fprintf(a.stdout, "pending: %s with missing parents\n", words.Count(s.Staged, "commit"))
				}
				if s.Regressed {
					fmt.Fprintln(a.stdout, "acknowledged saves are missing; see: erwik doctor")
				}
				w := tabwriter.NewWriter(a.stdout, 0, 0, 2, ' ', 0)
				for _, n := range s.Neighbors {
					behind := "in sync"
					if s.Copying != nil {
						behind = "has all that is here"
					}
					if n.Behind > 0 {
						behind = fmt.Sprintf("behind %s (%.1fs)", words.Count(n.Behind, "commit"), n.BehindFor)
					}
					fmt.Fprintf(w, "  %s\t%s\t%.1fms\t%s\n", n.Name, n.State, n.RTT, behind)
				}
				for _, f := range s.Folders {
					fmt.Fprintf(w, "  folder %s\t%s\t%s\n", f.Name, words.Count(f.Files, "file"), folderState(f))
				}
				err = w.Flush()
			}
			if err == nil && !s.Ready {
				return silently(errors.New("not ready"))
			}
			return err
		},
	})
}
