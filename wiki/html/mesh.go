package html

import (
	"context"
	"encoding/hex"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// meshEvents is the number of saves that the mesh page lists.
const meshEvents = 8

// maxNodeServices is how many services the page names for each node.
const maxNodeServices = 20

// slowCost is from which cost on a link is drawn as slow.
const slowCost = 500 // milliseconds

// siteTopology is a [server.Topology] that knows of slow lines.
type siteTopology interface {
	Sites(ctx context.Context) api.Sites
}

type meshNode struct {
	api.Node
	behind uint64 // commits that it still lacks, if it is a neighbor
}

// reached reports whether this node can reach n, or is it.
func (n meshNode) reached() bool { return n.State == "self" || n.State == "alive" }

// carried reports whether only sticks reach n.
func (n meshNode) carried() bool { return n.Carried != nil }

// NodesPage serves GET /-/nodes.
func (h *nodesHandler) NodesPage(w http.ResponseWriter, r *http.Request) error {
	if r.URL.Query().Get("part") == "state" {
		return h.nodesPart(w, r)
	}
	show := &web.Mesh{Chrome: h.layout.Chrome(r, h.lang.T("Nodes")), Self: h.nodeName, DataDir: h.dataDir(r)}
	digest := h.store.Stats().Digest
	show.Digest = hex.EncodeToString(digest[:6])
	if topology, ok := h.topology.(siteTopology); ok {
		show.Sites = topology.Sites(r.Context())
	}
	state, nodes := h.mesh.headerState()
	h.describeNodes(show, nodes)
	if state.copying && show.Class == "" { // not all is well yet
		show.State, show.Detail = state.words(h.lang), strings.TrimSpace(h.notices.stillCopying(""))
		show.Help = "/-/help/mesh#the-first-copy"
		if h.notices.awaitsWiki() {
			show.Help = "/-/help/troubleshooting#a-node-cannot-join"
		}
	}
	if backlog := h.nodeInfo.Backlog(); backlog != nil && backlog.Files > 0 {
		show.Backlog = backlog
		if h.principal.Reads != nil { // the size could be that of a hidden file
			show.Backlog = &api.Backlog{Files: backlog.Files}
		}
	}
	h.nodeServices(show)
	for _, f := range h.folders() {
		show.Folders = append(show.Folders, h.describeFolder(f, show.DataDir))
	}
	show.GitURL, show.GitProblem = server.GitURL(r), h.describeGit(h.git())
	h.meshLinks(show)
	if err := h.meshSaves(r, show); err != nil {
		return err
	}
	show.Draw()
	return h.layout.Respond(w, r, http.StatusOK, screens.Nodes(show))
}

// describeGit returns why clones of the wiki get no new edits, or "".
func (h *nodesHandler) describeGit(s server.GitStatus) string {
	switch {
	case s.Problem != "":
		return h.lang.T("This node does not serve git at the moment: %s. Pages are not affected.", h.words.explain(s.Problem))
	case s.Carried:
		return h.lang.T("Clones get the history as of the last stick, and pushes are refused here. Pages are not affected.")
	case s.Waits && s.Decisions > 0:
		return h.lang.T("Clones get no new edits at the moment, because most of these nodes can't be reached: %s. You can go on editing pages; git follows later.", strings.Join(s.Voters, ", "))
	}
	return ""
}

// describeFolder returns a folder for the list of those that this node keeps equal to the wiki.
// Its commands name the data directory.
func (h *nodesHandler) describeFolder(f folder.Status, data string) web.DiskFolder {
	show := web.DiskFolder{Name: f.Name, Below: f.Prefix, Files: h.lang.T("%d files", f.Files)}
	if !f.Changed.IsZero() {
		show.Time = new(web.At(f.Changed))
	}
	switch {
	case f.Missing:
		show.State = web.State{Class: "warn", Text: h.lang.T("Not there. Its pages are safe.")}
	case f.Gone > 0:
		show.State = web.State{Class: "warn", Text: h.lang.T("%d files vanished. Their pages are safe; run %s on this node.", f.Gone, "erwik doctor --data "+data)}
	case f.Waiting > 0:
		show.State = web.State{Text: h.lang.T("%d files to compare", f.Waiting)}
	case f.OneSide > 0:
		show.State = web.State{Class: "warn", Text: h.lang.T("%d files only on one side; run %s on this node.", f.OneSide, "erwik doctor --data "+data)}
	default:
		show.Text = h.lang.T("Equal to the wiki")
	}
	return show
}

// meshNodes returns all nodes, with the state of their links to this one.
func (m meshMonitor) meshNodes() []meshNode {
	nodes := api.Map(m.wiki.Topology.Nodes(), func(n api.Node) meshNode { return meshNode{Node: n} })
	for _, neighbor := range m.wiki.Topology.Neighbors() {
		i := slices.IndexFunc(nodes, func(n meshNode) bool { return n.ID == neighbor.ID })
		if i >= 0 {
			nodes[i].RTT, nodes[i].behind = neighbor.RTT, neighbor.Behind
		}
	}
	return nodes
}

// describeNodes fills the first sentence and the table of nodes.
func (h *nodesHandler) describeNodes(show *web.Mesh, nodes []meshNode) {
	var away, late, others, carried []string
	own := slices.IndexFunc(nodes, func(n meshNode) bool { return n.State == "self" })
	for _, n := range nodes {
		row := web.MeshNode{Name: n.Name, Address: n.Address}
		switch {
		case n.State == "self":
			row.Text = h.lang.T("This node")
		case n.carried():
			row.State = web.State{Class: "off", Text: h.describeCarried(n.Carried)}
			carried = append(carried, n.Name)
		case !n.reached():
			row.State = web.State{Class: "warn", Text: h.lang.T("Not reachable")}
			away = append(away, n.Name)
		case show.Sites.Of(n.Name).Slow:
			row.Text = h.lang.T("Behind a slow line")
		case n.behind > 0:
			row.State = web.State{Class: "warn", Text: h.lang.T("Still needs %d edits", n.behind)}
			late = append(late, n.Name)
		case show.Sites.Beyond(n.Name):
			row.Text = h.lang.T("At another site")
		default:
			row.Text = h.lang.T("In sync")
		}
		if n.reached() && n.State != "self" && n.RTT > 0 {
			row.RTT = h.words.took(n.RTT)
		}
		if n.Via != "" {
			row.Text = h.lang.T("%s, through %s", row.Text, n.Via)
		}
		if own >= 0 && !n.carried() && n.MergeRules != nodes[own].MergeRules {
			others = append(others, n.Name)
		}
		show.Nodes = append(show.Nodes, row)
	}
	if len(others) > 0 {
		show.OtherRules = h.words.people(others)
	}
	if len(away) > 0 {
		show.Help = "/-/help/troubleshooting#a-node-is-gone"
	}
	pages := h.lang.T("%d pages", h.catalog.Count(""))
	switch all := len(nodes) - len(carried); {
	case len(carried) > 0 && len(away)+len(late) == 0:
		show.Text, show.Detail = h.lang.T("All is well"), h.lang.T("Edits travel to and from %s on a stick.", h.words.people(carried))
	case all <= 1:
		show.Text, show.Detail = h.lang.T("This wiki runs on one machine"), h.lang.T("It holds %s. A second machine would keep a copy of each.", pages)
	case len(away) == all-1:
		show.State = web.State{Class: "warn", Text: h.lang.T("This node is on its own")}
		show.Detail = h.lang.T("%s can't be reached. Keep writing: your edits are safe here, and are merged when the others are back.", h.words.people(away))
	case len(away) > 0:
		show.State = web.State{Class: "warn", Text: h.lang.T("%s can't be reached", h.words.people(away))}
		show.Detail = h.lang.T("Keep writing. The other nodes work, and missing edits follow when the link is back.")
	case len(late) > 0:
		show.Text, show.Detail = h.lang.T("%s is catching up", h.words.people(late)), h.lang.T("All %d nodes answer. The last edits are on their way.", all)
	case len(show.Sites.Lines) > 0:
		show.Text = h.lang.T("All is well")
		show.Detail = h.lang.T("All %d nodes answer, at %d sites. Edits cross between them before files do.",
			all, len(show.Sites.Sites))
	default:
		show.Text, show.Detail = h.lang.T("All is well"), h.lang.T("All %d nodes answer, and each has all %s.", all, pages)
	}
}

// describeCarried says when a member was last carried, and what it lacks.
func (h *nodesHandler) describeCarried(c *api.Carried) string {
	parts := []string{h.lang.T("Last carried on %s", h.lang.Date(c.LastCarried()))}
	if c.Lacks > 0 {
		parts = append(parts, h.lang.T("Still needs %d edits", c.Lacks))
	}
	if c.MissingBytes > 0 {
		parts = append(parts, h.lang.T("Still needs %s of files", words.Size(uint64(c.MissingBytes))))
	}
	return strings.Join(parts, " · ")
}

// nodeServices adds the services that run on each node.
func (h *nodesHandler) nodeServices(show *web.Mesh) {
	if h.registry == nil {
		return
	}
	list, _ := h.registry.List()
	for _, s := range list {
		for i := range show.Nodes {
			if n := &show.Nodes[i]; slices.Contains(s.Nodes, n.Name) && len(n.Services) < maxNodeServices {
				n.Services = append(n.Services, s.Service)
			}
		}
	}
}

func (h *nodesHandler) meshLinks(show *web.Mesh) {
	for _, l := range h.topology.Links() {
		row := web.MeshLink{From: l.From, To: l.To, State: l.State, Cost: h.words.took(l.Cost), Millis: l.Cost}
		row.Rate = strings.Replace(l.Rate(), ".", h.lang.DecimalSign(), 1)
		if l.RTT > 0 {
			row.RTT = h.words.took(l.RTT)
		}
		if l.Cost >= slowCost {
			row.State = "slow"
		}
		show.Links = append(show.Links, row)
	}
}

func (h *nodesHandler) meshSaves(r *http.Request, show *web.Mesh) error {
	revisions, err := h.pages.Recent(0, meshEvents)
	if err != nil {
		return err
	}
	hashes := make([]storage.Hash, len(revisions))
	for i, c := range revisions {
		hashes[i] = c.Hash
	}
	stories := h.topology.Stories(r.Context(), hashes)
	for i, c := range revisions {
		e := web.MeshSave{Revision: h.words.Revision(c.Commit)}
		var saved time.Time
		for _, hop := range stories[i].Hops {
			if hop.PulledFrom == "" {
				saved = hop.At
			}
		}
		for _, hop := range stories[i].Hops {
			shown := web.MeshHop{Node: hop.Node, HeardFrom: hop.HeardFrom, PulledFrom: hop.PulledFrom, After: h.lang.T("a time that is not known here")}
			if took := hop.At.Sub(saved); !saved.IsZero() && took >= 0 {
				shown.After = h.words.took(server.Milliseconds(took))
			}
			e.Hops = append(e.Hops, shown)
		}
		var late []string
		for _, from := range slices.Sorted(maps.Keys(stories[i].Discarded)) {
			late = append(late, h.lang.T("%d of %s", stories[i].Discarded[from], from))
		}
		e.Late = strings.Join(late, ", ")
		show.Events = append(show.Events, e)
	}
	return nil
}
