package status

import (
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
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// meshEvents is the number of saves that the mesh page lists.
const meshEvents = 8

// maxNodeServices is how many services the page names for each node.
const maxNodeServices = 20

// slowCost is the routing cost from which a link between two nodes is drawn as slow.
const slowCost = 500 // milliseconds

// Nodes serves the screen about the mesh to one reader.
type Nodes struct {
	layout.Kit
}

// NewNodes returns the screen about the mesh for the reader of frame.
func NewNodes(frame layout.Layout) *Nodes {
	return &Nodes{frame.Kit()}
}

// Page serves GET /-/nodes: a verdict on the mesh's health, the nodes and their links, the files still to fetch, the
// synchronized folders, the state of git, and how the last saves have travelled. With ?part=state, it sends only the
// header's summary, as JSON.
func (h *Nodes) Page(w http.ResponseWriter, r *http.Request) error {
	if r.URL.Query().Get("part") == "state" {
		return h.sendState(w, r)
	}
	show := &web.Mesh{Chrome: h.Layout.Chrome(r, h.Lang.T("Nodes")), Self: h.Wiki.NodeName, DataDir: h.Wiki.DataDir(r)}
	digest := h.Wiki.Store.Stats().Digest
	show.Digest = hex.EncodeToString(digest[:6])
	show.Sites = h.Wiki.Mesh.Sites(r.Context())
	state, nodes := h.Mesh.ReadState()
	h.describeNodes(show, nodes)
	if state.Copying && show.Class == "" { // not all is well yet
		show.State, show.Detail = state.Words(h.Lang), strings.TrimSpace(h.Notices.StillCopying(""))
		show.Help = "/-/help/mesh#the-first-copy"
		if h.Notices.AwaitsWiki() {
			show.Help = "/-/help/troubleshooting#a-node-cannot-join"
		}
	}
	if backlog := h.Wiki.NodeInfo.Backlog(); backlog != nil && backlog.Files > 0 {
		show.Backlog = backlog
		if h.Wiki.Principal.Reads != nil { // the size could be that of a hidden file
			show.Backlog = &api.Backlog{Files: backlog.Files}
		}
	}
	h.nodeServices(show)
	for _, f := range h.Wiki.Folders() {
		show.Folders = append(show.Folders, h.describeFolder(f, show.DataDir))
	}
	show.GitURL, show.GitProblem = server.GitURL(r), h.describeGit(h.Wiki.Git())
	h.meshLinks(show)
	if err := h.meshSaves(r, show); err != nil {
		return err
	}
	show.Draw()
	return h.Layout.Respond(w, r, http.StatusOK, screens.Nodes(show))
}

// sendState serves GET /-/nodes?part=state: the header's summary of the mesh as JSON, in the reader's language. The
// event "nodes" has the summary only in English, so tabs in other languages ask here when they get the event.
func (h *Nodes) sendState(w http.ResponseWriter, r *http.Request) error {
	state, _ := h.Mesh.ReadState()
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	server.Answer(w, r, http.StatusOK, layout.StateJSON(state.Words(h.Lang)))
	return nil
}

// describeGit returns a warning if, by the status s, git clones of the wiki do not get the newest edits: git has a
// problem on this node, its history arrives only by USB stick, or most of the nodes that agree on that history are
// unreachable. If git works normally, the result is "".
func (h *Nodes) describeGit(s server.GitStatus) string {
	switch {
	case s.Problem != "":
		return h.Lang.T("This node does not serve git at the moment: %s. Pages are not affected.", h.Words.Explain(s.Problem))
	case s.Carried:
		return h.Lang.T("Clones get the history as of the last stick, and pushes are refused here. Pages are not affected.")
	case s.Waits && s.Decisions > 0:
		return h.Lang.T("Clones get no new edits at the moment, because most of these nodes can't be reached: %s. You can go on editing pages; git follows later.", strings.Join(s.Voters, ", "))
	}
	return ""
}

// describeFolder returns the table row for f, a folder on disk that the node keeps in sync with the wiki. The row says
// whether the folder is missing, or has files that vanished or are not yet in sync. data is the node's data directory,
// for the erwik doctor command that some problems recommend.
func (h *Nodes) describeFolder(f folder.Status, data string) web.DiskFolder {
	show := web.DiskFolder{Name: f.Name, Below: f.Prefix, Files: h.Lang.T("%d files", f.Files)}
	if !f.Changed.IsZero() {
		show.Time = new(web.At(f.Changed))
	}
	switch {
	case f.Missing:
		show.State = web.State{Class: "warn", Text: h.Lang.T("Not there. Its pages are safe.")}
	case f.Gone > 0:
		show.State = web.State{Class: "warn", Text: h.Lang.T("%d files vanished. Their pages are safe; run %s on this node.", f.Gone, "erwik doctor --data "+data)}
	case f.Conflicts > 0:
		show.State = web.State{Class: "warn", Text: h.Lang.T("%d files in conflict", f.Conflicts)}
	case f.Waiting > 0:
		show.State = web.State{Text: h.Lang.T("%d files to compare", f.Waiting)}
	case f.OneSide > 0:
		show.State = web.State{Class: "warn", Text: h.Lang.T("%d files only on one side; run %s on this node.", f.OneSide, "erwik doctor --data "+data)}
	default:
		show.Text = h.Lang.T("Equal to the wiki")
	}
	return show
}

// describeNodes fills in the mesh status screen: a table row for each node, and the verdict at the top, such as "All is
// well". In the verdict, unreachable nodes take precedence over nodes that are catching up. A node behind a slow link
// is expected to lag, so it counts as a problem only if it is unreachable. A node that syncs by USB stick never does.
// The screen also names networked nodes whose merge rules differ from the local node's. show.Sites must already be set.
func (h *Nodes) describeNodes(show *web.Mesh, nodes []layout.MeshNode) {
	var away, refusing, late, others, carried []string
	var networked []api.Node
	own := slices.IndexFunc(nodes, func(n layout.MeshNode) bool { return n.State == "self" })
	for _, n := range nodes {
		row := web.MeshNode{Name: n.Name, Address: n.Address}
		switch {
		case n.State == "self":
			row.Text = h.Lang.T("This node")
		case n.IsCarried():
			row.State = web.State{Class: "off", Text: h.describeCarried(n.Carried)}
			carried = append(carried, n.Name)
		case n.Refuses:
			row.State = web.State{Class: "warn", Text: h.Lang.T("Refuses this node")}
			away, refusing = append(away, n.Name), append(refusing, n.Name)
		case !n.Reached():
			row.State = web.State{Class: "warn", Text: h.Lang.T("Not reachable")}
			away = append(away, n.Name)
		case show.Sites.Of(n.Name).Slow:
			row.Text = h.Lang.T("Behind a slow line")
		case n.Behind > 0:
			row.State = web.State{Class: "warn", Text: h.Lang.T("Still needs %d edits", n.Behind)}
			late = append(late, n.Name)
		case show.Sites.Beyond(n.Name):
			row.Text = h.Lang.T("At another site")
		case n.FileState != api.FilesAll || own >= 0 && nodes[own].FileState != api.FilesAll:
			row.Text = h.Lang.T("Has all pages")
		default:
			row.Text = h.Lang.T("In sync")
		}
		if n.Reached() && n.State != "self" && n.RTT > 0 {
			row.RTT = h.Words.Took(n.RTT)
		}
		if n.Via != "" {
			row.Text = h.Lang.T("%s, through %s", row.Text, n.Via)
		}
		if n.Reached() && len(nodes) > 1 && n.FileState != api.FilesAll {
			row.Text += " · " + h.describeFiles(n.FileState)
		}
		if !n.IsCarried() {
			networked = append(networked, n.Node)
		}
		if own >= 0 && !n.IsCarried() && n.MergeRules != nodes[own].MergeRules {
			others = append(others, n.Name)
		}
		show.Nodes = append(show.Nodes, row)
	}
	if len(others) > 0 {
		show.OtherRules = h.Words.People(others)
	}
	if len(away) > 0 {
		show.Help = "/-/help/troubleshooting#a-node-is-gone"
	}
	pages := h.Lang.T("%d pages", h.Wiki.Catalog.Count(""))
	copies := api.CountCopies(networked)
	switch all := len(networked); {
	case all > 1 && len(away)+len(late) == 0 && !copies.FilesEverywhere():
		h.describeCopies(show, copies)
	case len(carried) > 0 && len(away)+len(late) == 0:
		show.Text, show.Detail = h.Lang.T("All is well"), h.Lang.T("Edits travel to and from %s on a stick.", h.Words.People(carried))
	case all <= 1:
		show.Text, show.Detail = h.Lang.T("This wiki runs on one machine"), h.Lang.T("It holds %s. A second machine would keep a copy of each.", pages)
	case len(refusing) > 0:
		show.State = web.State{Class: "warn", Text: h.Lang.T("This node is refused by %s", h.Words.People(refusing))}
		show.Detail = h.Lang.T("It may have been banned. Edits made here do not arrive there. Ask an admin before you write on.")
		show.Help = "/-/help/security#a-node-is-stolen"
	case len(away) == all-1:
		show.State = web.State{Class: "warn", Text: h.Lang.T("This node is on its own")}
		show.Detail = h.Lang.T("%s can't be reached. Keep writing: your edits are safe here, and are merged when the others are back.", h.Words.People(away))
	case len(away) > 0:
		show.State = web.State{Class: "warn", Text: h.Lang.T("%s can't be reached", h.Words.People(away))}
		show.Detail = h.Lang.T("Keep writing. The other nodes work, and missing edits follow when the link is back.")
	case len(late) > 0:
		show.Text, show.Detail = h.Lang.T("%s is catching up", h.Words.People(late)), h.Lang.T("All %d nodes answer. The last edits are on their way.", all)
	case len(show.Sites.Lines) > 0:
		show.Text = h.Lang.T("All is well")
		show.Detail = h.Lang.T("All %d nodes answer, at %d sites. Edits cross between them before files do.",
			all, len(show.Sites.Sites))
	default:
		show.Text, show.Detail = h.Lang.T("All is well"), h.Lang.T("All %d nodes answer, and each has all %s.", all, pages)
	}
}

// describeFiles returns the words in the row of a node that is not known to have all files.
func (h *Nodes) describeFiles(state api.FileState) string {
	switch state {
	case api.FilesFetching:
		return h.Lang.T("Files are still missing")
	case api.FilesSmall:
		return h.Lang.T("Small node: files are missing")
	}
	return h.Lang.T("Files: not known")
}

// describeCopies sets the verdict of a mesh whose nodes all answer and have all pages, but may not all have the files.
func (h *Nodes) describeCopies(show *web.Mesh, c api.Copies) {
	show.Text = layout.DescribeCopies(h.Lang, c.Pages, c.Files, len(c.Unknown) > 0)
	switch {
	case len(c.Fetching) > 0:
		show.Detail = h.Lang.T("Files are still missing at %s. Keep all nodes running until they have arrived.", h.Words.People(c.Fetching))
	case len(c.Unknown) > 0:
		show.Detail = h.Lang.T("It is not known whether all files are at %s.", h.Words.People(c.Unknown))
	default:
		show.Detail = h.Lang.T("There is no room for all files at %s.", h.Words.People(c.Small))
	}
	if c.Files == 0 && len(c.Fetching)+len(c.Unknown) == 0 { // no node could rebuild the wiki
		show.Class, show.Help = "warn", "/-/help/mesh#a-small-node"
	}
}

// describeCarried returns the state of a node that gets its edits on a USB stick instead of over the network: the date
// of the last exchange in c, followed by the number of edits and the size of the files that the node still lacks, if
// any.
func (h *Nodes) describeCarried(c *api.Carried) string {
	parts := []string{h.Lang.T("Last carried on %s", h.Lang.Date(c.LastCarried()))}
	if c.Lacks > 0 {
		parts = append(parts, h.Lang.T("Still needs %d edits", c.Lacks))
	}
	if c.MissingBytes > 0 {
		parts = append(parts, h.Lang.T("Still needs %s of files", words.Size(uint64(c.MissingBytes))))
	}
	return strings.Join(parts, " · ")
}

// nodeServices adds to each row of show.Nodes the names of the services that have an instance on the node, at most
// maxNodeServices. It does nothing if the service registry is not available to the current user.
func (h *Nodes) nodeServices(show *web.Mesh) {
	if h.Wiki.Services == nil {
		return
	}
	list, _ := h.Wiki.Services.List()
	for _, s := range list {
		for i := range show.Nodes {
			if n := &show.Nodes[i]; slices.Contains(s.Nodes, n.Name) && len(n.Services) < maxNodeServices {
				n.Services = append(n.Services, s.Service)
			}
		}
	}
}

// meshLinks adds a row to the mesh status screen for each link between two nodes, with the link's routing cost, rate
// and round-trip time. A link that costs slowCost or more is marked as slow.
func (h *Nodes) meshLinks(show *web.Mesh) {
	for _, l := range h.Wiki.Mesh.Links() {
		row := web.MeshLink{From: l.From, To: l.To, State: l.State, Cost: h.Words.Took(l.Cost), Millis: l.Cost}
		row.Rate = strings.Replace(l.Rate(), ".", h.Lang.DecimalSign(), 1)
		if l.RTT > 0 {
			row.RTT = h.Words.Took(l.RTT)
		}
		if l.Cost >= slowCost {
			row.State = "slow"
		}
		show.Links = append(show.Links, row)
	}
}

// meshSaves adds to the mesh status screen the newest meshEvents commits that the reader may see, each with its way
// through the mesh: which node got it from which, how long after the save, and how many redundant announcements were
// discarded. A delay is shown as unknown if the time of the save is missing, or if differing clocks make the delay
// negative.
func (h *Nodes) meshSaves(r *http.Request, show *web.Mesh) error {
	revisions, err := h.Wiki.Pages.Recent(0, meshEvents)
	if err != nil {
		return err
	}
	hashes := make([]storage.Hash, len(revisions))
	for i, c := range revisions {
		hashes[i] = c.Hash
	}
	stories := h.Wiki.Mesh.Stories(r.Context(), hashes)
	for i, c := range revisions {
		e := web.MeshSave{Revision: h.Words.Revision(c.Commit)}
		var saved time.Time
		for _, hop := range stories[i].Hops {
			if hop.PulledFrom == "" {
				saved = hop.At
			}
		}
		for _, hop := range stories[i].Hops {
			shown := web.MeshHop{Node: hop.Node, HeardFrom: hop.HeardFrom, PulledFrom: hop.PulledFrom, After: h.Lang.T("a time that is not known here")}
			if took := hop.At.Sub(saved); !saved.IsZero() && took >= 0 {
				shown.After = h.Words.Took(server.Milliseconds(took))
			}
			e.Hops = append(e.Hops, shown)
		}
		e.Notices = api.Map(stories[i].Notices, h.describeNotice)
		var late []string
		for _, from := range slices.Sorted(maps.Keys(stories[i].Discarded)) {
			late = append(late, h.Lang.T("%d of %s", stories[i].Discarded[from], from))
		}
		e.Late = strings.Join(late, ", ")
		show.Events = append(show.Events, e)
	}
	return nil
}

// describeNotice returns the sentence about one notice of a commit, with its exclusion list.
func (h *Nodes) describeNotice(n api.CommitNotice) string {
	excluded := strings.Join(n.Exclude, ", ")
	if n.Discarded {
		return h.Lang.T("Late notice from %s to %s, discarded. Exclusion list: %s", n.From, n.To, excluded)
	}
	return h.Lang.T("Notice from %s to %s. Exclusion list: %s", n.From, n.To, excluded)
}
