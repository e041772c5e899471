package lab

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// printRoutes prints the routing table of a node, below the command that shows it in another terminal.
func (l *lab) printRoutes(out io.Writer, name string) {
	n := l.get(name)
	if n == nil {
		return
	}
	topology := n.Member().Topology()
	links := topology.Links()
	fmt.Fprintf(out, "\nThe routing table of %s. In another terminal: erwik network routes --node http://%s\n", name, l.address(name))
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "  TO\tPATH\tCOST\tDIRECT LINK\tSTATE")
	for _, r := range topology.Routes() {
		path := words.OrDash(strings.Join(r.Path, " → "))
		direct := r.Cost // the node's own measurement, which the list of links has only rounded
		if len(r.Path) > 1 {
			direct = linkCost(links, name, r.To)
		}
		fmt.Fprintf(w, "  %s\t%s\t%s\t%s\t%s\n", r.To, path, shownCost(r.Cost), shownCost(direct), r.State)
	}
	w.Flush()
	fmt.Fprintln(out, "  A cost is how long a typical edit takes, as the nodes have measured their links.")
}

// linkCost returns the cost of a link in milliseconds, or 0 if it is not up. Of its two ends, the higher cost counts.
func linkCost(links []api.Link, a, b string) (cost float64) {
	for _, l := range links {
		if l.State == "up" && (l.From == a && l.To == b || l.From == b && l.To == a) {
			cost = max(cost, l.Cost)
		}
	}
	return cost
}

// shownCost formats the cost of a route or a link. Zero means that there is none.
func shownCost(ms float64) string {
	if ms == 0 {
		return words.OrDash("")
	}
	return shownTime(ms)
}

func shownTime(ms float64) string {
	if ms >= 1000 {
		return fmt.Sprintf("%.1f s", ms/1000)
	}
	return fmt.Sprintf("%.1f ms", ms)
}
