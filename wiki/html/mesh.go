package html

import (
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/folder"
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

// NodesPage serves GET /-/nodes.
func (h *Handler) NodesPage(w http.ResponseWriter, r *http.Request) error {
	show := &web.Mesh{Chrome: h.Chrome(r, "Nodes"), Self: h.NodeName, DataDir: h.DataDir(r)}
	digest := h.Store.Stats().Digest
	show.Digest = hex.EncodeToString(digest[:6])
	if topology, ok := h.Topology.(siteTopology); ok {
		show.Sites = topology.Sites(r.Context())
	}
	h.describeNodes(show, h.meshNodes())
	h.nodeServices(show)
	for _, f := range h.Folders() {
		show.Folders = append(show.Folders, describeFolder(f, show.DataDir))
	}
	show.GitURL, show.GitProblem = server.GitURL(r), describeGit(h.Git())
	h.meshLinks(show)
	if err := h.meshSaves(r, show); err != nil {
		return err
	}
	show.Draw()
	return server.AnswerPage(w, r, http.StatusOK, h.Web, "nodes", show)
}

// describeGit returns why clones of the wiki get no new edits, or "".
func describeGit(s server.GitStatus) string {
	switch {
	case s.Problem != "":
		return "This node does not serve git at the moment: " + s.Problem + ". Pages are not affected."
	case s.Waits && s.Decisions > 0:
		return "Clones get no new edits at the moment, because most of these nodes can't be reached: " + strings.Join(s.Voters, ", ") + ". You can go on editing pages; git follows later."
	}
	return ""
}

// describeFolder returns a folder for the list of those that this node keeps equal to the wiki.
// Its commands name the data directory.
func describeFolder(f folder.Status, data string) web.DiskFolder {
	show := web.DiskFolder{Name: f.Name, Below: f.Prefix, Files: web.Plural(f.Files, "file")}
	if !f.Changed.IsZero() {
		show.Time = new(web.At(f.Changed))
	}
	switch {
	case f.Missing:
		show.State = web.State{Class: "warn", Text: "Not there. Its pages are safe."}
	case f.Gone > 0:
		show.State = web.State{Class: "warn", Text: web.Plural(f.Gone, "file") + " vanished. Their pages are safe; run erwik doctor --data " + data + " on this node."}
	case f.Waiting > 0:
		show.State = web.State{Text: web.Plural(f.Waiting, "file") + " to compare"}
	case f.OneSide > 0:
		show.State = web.State{Class: "warn", Text: web.Plural(f.OneSide, "file") + " only on one side; run erwik doctor --data " + data + " on this node."}
	default:
		show.Text = "Equal to the wiki"
	}
	return show
}

// meshNodes returns all nodes, with the state of their links to this one.
func (h *Handler) meshNodes() []meshNode {
	nodes := api.Map(h.Topology.Nodes(), func(n api.Node) meshNode { return meshNode{Node: n} })
	for _, m := range h.Topology.Neighbors() {
		i := slices.IndexFunc(nodes, func(n meshNode) bool { return n.ID == m.ID })
		if i >= 0 {
			nodes[i].RTT, nodes[i].behind = m.RTT, m.Behind
		}
	}
	return nodes
}

// describeNodes fills the first sentence and the table of nodes.
func (h *Handler) describeNodes(show *web.Mesh, nodes []meshNode) {
	var away, late, others []string
	own := slices.IndexFunc(nodes, func(n meshNode) bool { return n.State == "self" })
	for _, n := range nodes {
		row := web.MeshNode{Name: n.Name, Address: n.Address}
		switch {
		case n.State == "self":
			row.Text = "This node"
		case !n.reached():
			row.State = web.State{Class: "warn", Text: "Not reachable"}
			away = append(away, n.Name)
		case show.Sites.Beyond(n.Name):
			row.Text = "Behind a slow line"
		case n.behind > 0:
			row.State = web.State{Class: "warn", Text: fmt.Sprintf("Still needs %s", web.Plural(int(n.behind), "edit"))}
			late = append(late, n.Name)
		default:
			row.Text = "In sync"
		}
		if n.reached() && n.State != "self" && n.RTT > 0 {
			row.RTT = web.Took(n.RTT)
		}
		if n.Via != "" {
			row.Text += ", through " + n.Via
		}
		if own >= 0 && n.MergeRules != nodes[own].MergeRules {
			others = append(others, n.Name)
		}
		show.Nodes = append(show.Nodes, row)
	}
	if len(others) > 0 {
		show.OtherRules = people(others)
	}
	pages := web.Plural(h.Catalog.Count(""), "page")
	switch all := len(nodes); {
	case all <= 1:
		show.Text, show.Detail = "This wiki runs on one machine", "It holds "+pages+". A second machine would keep a copy of each."
	case len(away) == all-1:
		show.State = web.State{Class: "warn", Text: "This node is on its own"}
		show.Detail = people(away) + " can't be reached. Keep writing: your edits are safe here, and are merged when the others are back."
	case len(away) > 0:
		show.State = web.State{Class: "warn", Text: people(away) + " can't be reached"}
		show.Detail = "Keep writing. The other nodes work, and missing edits follow when the link is back."
	case len(late) > 0:
		show.Text, show.Detail = people(late)+" is catching up", "All "+strconv.Itoa(all)+" nodes answer. The last edits are on their way."
	case len(show.Sites.Lines) > 0:
		show.Text = "All is well"
		show.Detail = fmt.Sprintf("All %d nodes answer, at %d sites. Edits cross between them before files do.",
			all, len(show.Sites.Sites))
	default:
		show.Text, show.Detail = "All is well", fmt.Sprintf("All %d nodes answer, and each has all %s.", all, pages)
	}
}

// nodeServices adds the services that run on each node.
func (h *Handler) nodeServices(show *web.Mesh) {
	if h.Registry == nil {
		return
	}
	list, _ := h.Registry.List()
	for _, s := range list {
		for i := range show.Nodes {
			if n := &show.Nodes[i]; slices.Contains(s.Nodes, n.Name) && len(n.Services) < maxNodeServices {
				n.Services = append(n.Services, s.Service)
			}
		}
	}
}

func (h *Handler) meshLinks(show *web.Mesh) {
	for _, l := range h.Topology.Links() {
		row := web.MeshLink{From: l.From, To: l.To, State: l.State, Cost: web.Took(l.Cost), Millis: l.Cost}
		if l.Cost >= slowCost {
			row.State = "slow"
		}
		show.Links = append(show.Links, row)
	}
}

func (h *Handler) meshSaves(r *http.Request, show *web.Mesh) error {
	revisions, err := h.Pages.Recent(0, meshEvents)
	if err != nil {
		return err
	}
	hashes := make([]storage.Hash, len(revisions))
	for i, c := range revisions {
		hashes[i] = c.Hash
	}
	stories := h.Topology.Stories(r.Context(), hashes)
	for i, c := range revisions {
		e := web.MeshSave{Revision: h.Revision(c.Commit)}
		var saved time.Time
		for _, hop := range stories[i].Hops {
			if hop.PulledFrom == "" {
				saved = hop.At
			}
		}
		for _, hop := range stories[i].Hops {
			shown := web.MeshHop{Node: hop.Node, HeardFrom: hop.HeardFrom, PulledFrom: hop.PulledFrom, After: "a time that is not known here"}
			if took := hop.At.Sub(saved); !saved.IsZero() && took >= 0 {
				shown.After = web.Took(server.Milliseconds(took))
			}
			e.Hops = append(e.Hops, shown)
		}
		var late []string
		for _, from := range slices.Sorted(maps.Keys(stories[i].Discarded)) {
			late = append(late, fmt.Sprintf("%d of %s", stories[i].Discarded[from], from))
		}
		e.Late = strings.Join(late, ", ")
		show.Events = append(show.Events, e)
	}
	return nil
}
