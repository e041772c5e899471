package doctor

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/operate/clock"
)

// This file has the findings about slow lines. A site behind one is no fault.

const (
	// lineTolerance is how long nothing may arrive over a line. Files wait for pages for up to ten minutes.
	lineTolerance = 15 * time.Minute
	// commitTolerance is how long the far end may store nothing: the largest page takes over an hour at 2,000 bit/s.
	commitTolerance = 2 * time.Hour
)

// siteFindings describes the sites and their lines. older names the nodes whose release floods a line.
func siteFindings(sites api.Sites, older []string) (all []api.Finding) {
	if len(sites.Sites) == 0 {
		return nil
	}
	lists := api.Map(sites.Sites, func(s api.Site) string { return words.List(s.Nodes) })
	text := fmt.Sprintf("here: %s; behind a slow line: %s", lists[0], strings.Join(lists[1:], "; behind another: "))
	all = append(all, advise(api.LevelOK, "sites", text, ""))
	for _, l := range sites.Lines {
		text := fmt.Sprintf("%s to %s, %s. Waiting for %[2]s: %[4]s. Waiting for %[1]s: %[5]s",
			l.From, l.To, l.Rate(), l.Out.Describe(), l.In.Describe())
		all = append(all, advise(api.LevelOK, "line", text, ""))
	}
	if len(older) > 0 {
		all = append(all, advise(api.LevelNote, "line",
			"these nodes run an older release, which floods a slow line with connection attempts: "+words.List(older),
			"upgrade them, those at the far site first; see docs/UPGRADING.md"))
	}
	return all
}

// olderNodes names the reachable nodes with release f1db717 or an earlier one, none of which has the clock capability.
func (n *Node) olderNodes() (names []string) {
	lacking, _, _ := n.Lacking(clock.Capability) // capabilityFindings reports a failure
	for _, node := range n.Member.Topology().Nodes() {
		if node.State == "alive" && slices.Contains(lacking, node.Name) {
			names = append(names, node.Name)
		}
	}
	return names
}

// allowForLines clears the stalls that a working line explains.
func allowForLines(h *cluster.Health, sites api.Sites) {
	moving := slices.ContainsFunc(sites.Lines, func(l api.Line) bool { return l.In != nil && l.In.FilesMoving })
	if moving || len(sites.Lines) > 0 && h.FilesStalled < lineTolerance {
		h.FilesStalled = 0
	}
	for i := range h.Peers {
		p := &h.Peers[i]
		if !sites.Beyond(p.Name) {
			continue
		}
		if api.Seconds(p.StalledIn) < lineTolerance {
			p.StalledIn = 0
		}
		if api.Seconds(p.StalledOut) < commitTolerance {
			p.StalledOut = 0
		}
	}
}

// describeBeyond is the report about a reachable node behind a line. It needs no link of its own.
func describeBeyond(r *api.NeighborReport, p *cluster.PeerHealth) {
	r.LastError, r.ErrorAge = "", 0
	r.Text = "reachable behind a slow line, via " + p.Via
	if p.Via == "" {
		r.Text = "reachable at the other end of a slow line; " + balance(r)
	}
}
