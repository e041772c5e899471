package status

import (
	"context"
	"encoding/hex"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// meshEvents is the number of saves that the mesh page lists.
const meshEvents = 8

// maxNodeServices is how many services the page names for each node.
const maxNodeServices = 20

// slowCost is from which cost on a link is drawn as slow.
const slowCost = 500 // milliseconds

type Nodes struct {
	principal *route.Principal // the reader
	pages     *page.Service
	catalog   *catalog.Catalog
	store     server.Store
	nodeName  string
	nodeInfo  nodeinfo.Source
	topology  server.Topology
	registry  registry.Registry // nil without services, or if the reader may not see them
	dataDir   func(*http.Request) string
	folders   func() []folder.Status
	git       func() server.GitStatus
	lang      i18n.Language
	layout    layout.Layout
	words     layout.Words
	notices   layout.Notices
	mesh      layout.Mesh
}

func NewNodes(wiki *server.Server, frame layout.Layout) *Nodes {
	return &Nodes{
		principal: &wiki.Principal,
		pages:     wiki.Pages,
		catalog:   wiki.Catalog,
		store:     wiki.Store,
		nodeName:  wiki.NodeName,
		nodeInfo:  wiki.NodeInfo,
		topology:  wiki.Topology,
		registry:  wiki.Registry,
		dataDir:   wiki.DataDir,
		folders:   wiki.Folders,
		git:       wiki.Git,
		lang:      frame.Lang(),
		layout:    frame,
		words:     frame.Words(),
		notices:   frame.Notices(),
		mesh:      frame.Mesh(),
	}
}

// siteTopology is a [server.Topology] that knows of slow lines.
type siteTopology interface {
	Sites(ctx context.Context) api.Sites
}

// Page serves GET /-/nodes.
func (h *Nodes) Page(w http.ResponseWriter, r *http.Request) error {
	if r.URL.Query().Get("part") == "state" {
		return h.nodesPart(w, r)
	}
	show := &web.Mesh{Chrome: h.layout.Chrome(r, h.lang.T("Nodes")), Self: h.nodeName, DataDir: h.dataDir(r)}
	digest := h.store.Stats().Digest
	show.Digest = hex.EncodeToString(digest[:6])
	if topology, ok := h.topology.(siteTopology); ok {
		show.Sites = topology.Sites(r.Context())
	}
	state, nodes := h.mesh.ReadState()
	h.describeNodes(show, nodes)
	if state.Copying && show.Class == "" { // not all is well yet
		show.State, show.Detail = state.Words(h.lang), strings.TrimSpace(h.notices.StillCopying(""))
		show.Help = "/-/help/mesh#the-first-copy"
		if h.notices.AwaitsWiki() {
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

// nodesPart serves GET /-/nodes?part=state, the event "nodes" in the reader's language.
func (h *Nodes) nodesPart(w http.ResponseWriter, r *http.Request) error {
	state, _ := h.mesh.ReadState()
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	server.Answer(w, r, http.StatusOK, layout.StateJSON(state.Words(h.lang)))
	return nil
}

// describeGit returns why clones of the wiki get no new edits, or "".
func (h *Nodes) describeGit(s server.GitStatus) string {
	switch {
	case s.Problem != "":
		return h.lang.T("This node does not serve git at the moment: %s. Pages are not affected.", h.words.Explain(s.Problem))
	case s.Carried:
		return h.lang.T("Clones get the history as of the last stick, and pushes are refused here. Pages are not affected.")
	case s.Waits && s.Decisions > 0:
		return h.lang.T("Clones get no new edits at the moment, because most of these nodes can't be reached: %s. You can go on editing pages; git follows later.", strings.Join(s.Voters, ", "))
	}
	return ""
}

// describeFolder returns a folder for the list of those that this node keeps equal to the wiki.
// Its commands name the data directory.
func (h *Nodes) describeFolder(f folder.Status, data string) web.DiskFolder {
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

// describeNodes fills the first sentence and the table of nodes.
func (h *Nodes) describeNodes(show *web.Mesh, nodes []layout.MeshNode) {
	var away, late, others, carried []string
	own := slices.IndexFunc(nodes, func(n layout.MeshNode) bool { return n.State == "self" })
	for _, n := range nodes {
		row := web.MeshNode{Name: n.Name, Address: n.Address}
		switch {
		case n.State == "self":
			row.Text = h.lang.T("This node")
		case n.IsCarried():
			row.State = web.State{Class: "off", Text: h.describeCarried(n.Carried)}
			carried = append(carried, n.Name)
		case !n.Reached():
			row.State = web.State{Class: "warn", Text: h.lang.T("Not reachable")}
			away = append(away, n.Name)
		case show.Sites.Of(n.Name).Slow:
			row.Text = h.lang.T("Behind a slow line")
		case n.Behind > 0:
			row.State = web.State{Class: "warn", Text: h.lang.T("Still needs %d edits", n.Behind)}
			late = append(late, n.Name)
		case show.Sites.Beyond(n.Name):
			row.Text = h.lang.T("At another site")
		default:
			row.Text = h.lang.T("In sync")
		}
		if n.Reached() && n.State != "self" && n.RTT > 0 {
			row.RTT = h.words.Took(n.RTT)
		}
		if n.Via != "" {
			row.Text = h.lang.T("%s, through %s", row.Text, n.Via)
		}
		if own >= 0 && !n.IsCarried() && n.MergeRules != nodes[own].MergeRules {
			others = append(others, n.Name)
		}
		show.Nodes = append(show.Nodes, row)
	}
	if len(others) > 0 {
		show.OtherRules = h.words.People(others)
	}
	if len(away) > 0 {
		show.Help = "/-/help/troubleshooting#a-node-is-gone"
	}
	pages := h.lang.T("%d pages", h.catalog.Count(""))
	switch all := len(nodes) - len(carried); {
	case len(carried) > 0 && len(away)+len(late) == 0:
		show.Text, show.Detail = h.lang.T("All is well"), h.lang.T("Edits travel to and from %s on a stick.", h.words.People(carried))
	case all <= 1:
		show.Text, show.Detail = h.lang.T("This wiki runs on one machine"), h.lang.T("It holds %s. A second machine would keep a copy of each.", pages)
	case len(away) == all-1:
		show.State = web.State{Class: "warn", Text: h.lang.T("This node is on its own")}
		show.Detail = h.lang.T("%s can't be reached. Keep writing: your edits are safe here, and are merged when the others are back.", h.words.People(away))
	case len(away) > 0:
		show.State = web.State{Class: "warn", Text: h.lang.T("%s can't be reached", h.words.People(away))}
		show.Detail = h.lang.T("Keep writing. The other nodes work, and missing edits follow when the link is back.")
	case len(late) > 0:
		show.Text, show.Detail = h.lang.T("%s is catching up", h.words.People(late)), h.lang.T("All %d nodes answer. The last edits are on their way.", all)
	case len(show.Sites.Lines) > 0:
		show.Text = h.lang.T("All is well")
		show.Detail = h.lang.T("All %d nodes answer, at %d sites. Edits cross between them before files do.",
			all, len(show.Sites.Sites))
	default:
		show.Text, show.Detail = h.lang.T("All is well"), h.lang.T("All %d nodes answer, and each has all %s.", all, pages)
	}
}

// describeCarried says when a member was last carried, and what it lacks.
func (h *Nodes) describeCarried(c *api.Carried) string {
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
func (h *Nodes) nodeServices(show *web.Mesh) {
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

func (h *Nodes) meshLinks(show *web.Mesh) {
	for _, l := range h.topology.Links() {
		row := web.MeshLink{From: l.From, To: l.To, State: l.State, Cost: h.words.Took(l.Cost), Millis: l.Cost}
		row.Rate = strings.Replace(l.Rate(), ".", h.lang.DecimalSign(), 1)
		if l.RTT > 0 {
			row.RTT = h.words.Took(l.RTT)
		}
		if l.Cost >= slowCost {
			row.State = "slow"
		}
		show.Links = append(show.Links, row)
	}
}

func (h *Nodes) meshSaves(r *http.Request, show *web.Mesh) error {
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
				shown.After = h.words.Took(server.Milliseconds(took))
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
