package meshcmd

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/cmd/erwik/cli/credential"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/words"
)

func (a app) networkCommand() *cobra.Command {
	c := cli.Parent(&cobra.Command{Use: "network", Short: "Show nodes, links, routes and events of the mesh"})
	c.AddCommand(
		networkList(a, "nodes", "List all nodes of the mesh", printNodes),
		networkList(a, "links", "List all links and their costs", printLinks),
		networkList(a, "routes", "List the route to each node", printRoutes),
		networkList(a, "graph", "Draw the nodes and their links", printGraph),
		networkList(a, "sites", "List the sites, their slow lines, and what waits for those", printSites),
		networkList(a, "services", "List the instances of all services", printInstances),
		a.networkPending(),
		networkList(a, "bans", "List banned nodes", printBans),
		a.networkEvents(), a.networkForget(), a.networkBan(), a.networkUnban(), a.networkRecover(), a.networkSafeToRemove(),
	)
	return c
}

// networkList returns the command "network WHAT", which fetches the list of that name from the node. The show callback
// writes the list as lines of tab-separated cells, which are then aligned. about is the command's line in the help.
func networkList[List any](a app, what, about string, show func(io.Writer, List)) *cobra.Command {
	return a.AsClientOf(credential.Network, &cobra.Command{
		Use: what, Short: about, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			list, raw, err := apiclient.Get[List](c.Context(), a.API(), "network/"+what, nil)
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(raw)
			}
			w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
			show(w, list)
			return w.Flush()
		},
	})
}

// networkPending adds to the list what it cannot show: no file waits for a node that is small.
func (a app) networkPending() *cobra.Command {
	c := networkList(a, "pending", "List messages, pulls and files that wait, and why", printPending)
	c.PostRunE = func(c *cobra.Command, _ []string) error {
		if a.JSON {
			return nil
		}
		nodes, _, err := apiclient.Get[[]api.Node](c.Context(), a.API(), "network/nodes", nil)
		if copies := api.CountCopies(nodes); len(nodes) > 1 && !copies.FilesEverywhere() {
			fmt.Fprintln(a.Stdout, copies.Describe())
		}
		return err
	}
	return c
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
		if n.Carried == nil && (n.FileState == api.FilesFetching || n.FileState == api.FilesSmall) {
			n.Version += "  " + string(n.FileState) + ": files are missing"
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
		} else if site.Slow {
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

func printInstances(w io.Writer, rows []api.InstanceStatus) {
	fmt.Fprintln(w, "SERVICE\tID\tNODE\tADDRESS\tSTATE")
	for _, i := range rows {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", i.Service, i.ID, words.OrDash(i.Node), i.Address, i.State)
	}
}
