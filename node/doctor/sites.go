package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// This file has the findings about slow lines. A site behind one is no fault.

const (
	// lineTolerance is how long nothing may arrive over a line. Files wait for pages for up to ten minutes.
	lineTolerance = 15 * time.Minute
	// commitTolerance is how long the far end may store nothing: the largest page takes over an hour at 2,000 bit/s.
	commitTolerance = 2 * time.Hour
)

// siteFindings describes the sites and their lines.
func siteFindings(sites api.Sites) (all []api.Finding) {
	if len(sites.Sites) == 0 {
		return nil
	}
	all = append(all, advise(api.LevelOK, "sites", describeSites(sites), ""))
	for _, l := range sites.Lines {
		text := fmt.Sprintf("%s to %s, %s. Waiting for %[2]s: %[4]s. Waiting for %[1]s: %[5]s",
			l.From, l.To, l.Rate(), l.Out.Describe(), l.In.Describe())
		all = append(all, advise(api.LevelOK, "line", text, ""))
	}
	return append(all, statementFindings(sites)...)
}

func hasSlowLine(sites api.Sites) bool {
	return slices.ContainsFunc(sites.Sites, func(s api.Site) bool { return s.Slow })
}

func describeSites(sites api.Sites) string {
	var parts []string
	for i, site := range sites.Sites {
		where := "at another site"
		switch {
		case i == 0:
			where = "here"
		case site.Slow && sites.Sites[i-1].Slow:
			where = "behind another"
		case site.Slow:
			where = "behind a slow line"
		}
		part := where + ": " + words.List(site.Nodes)
		if site.Name != "" {
			part += " (" + site.Source() + ")"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "; ")
}

// statementFindings names the nodes that should state a site, and the statements that seem to be wrong.
func statementFindings(sites api.Sites) (all []api.Finding) {
	var unstated []string
	for i, site := range sites.Sites {
		unstated = append(unstated, site.Inferred...)
		j := slices.IndexFunc(sites.Sites[:i], func(s api.Site) bool { return s.Name != "" && strings.EqualFold(s.Name, site.Name) })
		if j < 0 {
			continue
		}
		other := sites.Sites[j]
		text := fmt.Sprintf("a slow line lies between nodes that state the site %q: %s on one side, %s on the other",
			site.Name, words.List(other.Stated()), words.List(site.Stated()))
		if other.Name != site.Name {
			text = fmt.Sprintf("%q (%s) and %q (%s) count as two sites",
				other.Name, words.List(other.Stated()), site.Name, words.List(site.Stated()))
		}
		all = append(all, advise(api.LevelNote, "sites", text, "correct --mesh-site, so that each side of a line has one name of its own"))
	}
	if len(unstated) > 0 && len(sites.Sites) > 1 {
		all = append(all, advise(api.LevelNote, "sites",
			"edits can stall for minutes when a line slows down, because these nodes state no site: "+words.List(unstated),
			"start each with  --mesh-site NAME , with one name for each side of the line"))
	}
	return all
}

// voterFindings says if git depends on a smaller stated site than it could.
func voterFindings(sites api.Sites, leader string) []api.Finding {
	voting := sites.Of(leader)
	if !slices.Contains(voting.Stated(), leader) {
		return nil
	}
	largest := slices.MaxFunc(sites.Sites, func(a, b api.Site) int { return cmp.Compare(len(a.Stated()), len(b.Stated())) })
	if len(largest.Stated()) <= len(voting.Stated()) {
		return nil
	}
	return []api.Finding{advise(api.LevelNote, "git",
		fmt.Sprintf("%s leads at the site %q, although more nodes run at %q", leader, voting.Name, largest.Name),
		"the votes move by themselves across a quick line; if it has just become fast, restart one end of its link. "+
			"To move them across a slow one, see  erwik help git.md#voters-at-stated-sites")}
}

// allowForLines clears the stalls that a working line explains.
func allowForLines(h *cluster.Health, sites api.Sites) {
	moving := slices.ContainsFunc(sites.Lines, func(l api.Line) bool { return l.In != nil && l.In.FilesMoving })
	if moving || hasSlowLine(sites) && h.FilesStalled < lineTolerance {
		h.FilesStalled = 0
	}
	for i := range h.Peers {
		p := &h.Peers[i]
		if !sites.Of(p.Name).Slow {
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

// place says where another node stands.
type place int

const (
	atThisSite place = iota
	atOtherSite
	behindSlowLine
)

func placeOf(node string, sites api.Sites) place {
	switch site := sites.Of(node); {
	case site.Slow:
		return behindSlowLine
	case sites.Beyond(node) && site.Name != "" && sites.Sites[0].Name != "":
		return atOtherSite
	}
	return atThisSite
}

// describeBeyond is the report about a reachable node behind a line. It needs no link of its own.
func describeBeyond(r *api.NeighborReport, p *cluster.PeerHealth, own api.FileState) {
	r.LastError, r.ErrorAge = "", 0
	r.Text = "reachable behind a slow line, via " + p.Via
	if p.Via == "" {
		r.Text = "reachable at the other end of a slow line; " + balance(r, own)
	}
}
