package mesh

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
)

// Sites is network/sites, with the speeds and waiting commits of this node's own links only.
func (c *Core) Sites() api.Sites {
	view := api.Sites{Sites: []api.Site{}, Lines: []api.Line{}}
	graph, costs := c.graph(), c.routes().Cost
	nodes := slices.DeleteFunc(c.shown(), func(n *node) bool { return costs[n.place] == routing.Far })
	sites, siteOf := c.groupSites(graph, nodes)
	if len(sites) == 1 && sites[0].Name == "" {
		return view
	}
	view.Sites = sites
	for i, a := range nodes {
		site := &view.Sites[siteOf[a.place]]
		site.Nodes = append(site.Nodes, c.nameOf(a))
		if a.stated.site == "" {
			site.Inferred = append(site.Inferred, c.nameOf(a))
		}
		for _, b := range nodes[:i] {
			cost := graph.Cost(a.place, b.place)
			if cost == routing.Far || siteOf[a.place] == siteOf[b.place] || cost < slowCost && !otherSite(a, b) {
				continue
			}
			from, to := a, b
			if costs[b.place] < costs[a.place] {
				from, to = b, a
			}
			line := api.Line{From: c.nameOf(from), To: c.nameOf(to), Cost: millis(cost)}
			if from == c.self() {
				c.describeOwnLine(&line, to)
			}
			view.Lines = append(view.Lines, line)
		}
	}
	return view
}

// groupSites divides each inferred site by what its nodes state. It returns the sites without their nodes, the own
// one first, and the site of each place. Nodes without a statement join those beside them if these all agree,
// or else this node if a fast path leads there.
func (c *Core) groupSites(graph *routing.Graph, nodes []*node) (sites []api.Site, siteOf []int) {
	type group struct {
		inferred int
		name     string
	}
	inferred, count := c.numberSites(graph, nodes)
	names := make([][]string, count)
	for _, n := range nodes {
		if i := inferred[n.place]; n.stated.site != "" && !slices.Contains(names[i], n.stated.site) {
			names[i] = append(names[i], n.stated.site)
		}
	}
	var groups []group
	siteOf = make([]int, len(c.table.nodes))
	for _, n := range append([]*node{c.self()}, nodes...) {
		g := group{inferred[n.place], n.stated.site}
		if len(names[g.inferred]) == 1 {
			g.name = names[g.inferred][0]
		} else if g.name == "" && g.inferred == 0 {
			g.name = c.self().stated.site
		}
		if !slices.Contains(groups, g) {
			groups = append(groups, g)
			sites = append(sites, api.Site{Name: g.name, Slow: g.inferred != 0})
		}
		siteOf[n.place] = slices.Index(groups, g)
	}
	return sites, siteOf
}

// numberSites returns the inferred site of each place. The own one is 0, and has the nodes that are only slow for a moment.
func (c *Core) numberSites(graph *routing.Graph, nodes []*node) (siteOf []int, count int) {
	siteOf, count = make([]int, len(c.table.nodes)), 1
	for _, n := range nodes {
		if siteOf[n.place] != 0 || !n.distance.distant || !c.behindLine(n) {
			continue
		}
		near := graph.From(n.place).Near
		for place := range near.All() {
			siteOf[place] = count
		}
		count++
	}
	return siteOf, count
}

func (c *Core) describeOwnLine(line *api.Line, to *node) {
	line.Speed = cmp.Or(to.link.gauge.in.Bytes, to.link.speed)
	if !to.link.listing.done {
		return
	}
	line.Out, line.In = c.backlog(to, c.lagBeyond(to)), c.backlog(to, c.lead(to))
}

// lagBeyond is lag without the commits that have come from the neighbor's side of the line.
func (c *Core) lagBeyond(n *node) (commits uint64) {
	for _, l := range c.vector.logs {
		if c.PathTo(l.id.Node).Next != n.id {
			commits += l.held - min(l.held, n.holding(l))
		}
	}
	return commits
}

func (c *Core) backlog(n *node, commits uint64) *api.Backlog {
	if commits == 0 {
		return &api.Backlog{}
	}
	return &api.Backlog{Commits: commits, Time: c.expected(n, commits).Seconds()}
}
