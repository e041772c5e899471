package html

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// Chrome returns the frame of a page below /-/.
func (h *Handler) Chrome(r *http.Request, title string) *web.Chrome { return h.frame(r, title, "") }

// frame returns the frame of a page. The menu is open as far as a wiki page.
func (h *Handler) frame(r *http.Request, title, open string) *web.Chrome {
	c := h.bareChrome(r, title)
	c.Pages, c.Tree = h.Catalog.Count(""), h.menu(open)
	h.surroundings().fill(c)
	return c
}

// bareChrome returns a frame without its [navigation] and [surroundings].
func (h *Handler) bareChrome(r *http.Request, title string) *web.Chrome {
	reader := h.reader(r)
	return &web.Chrome{Title: title, Me: reader.name, Account: reader.account, Team: h.Team, Node: h.NodeName, NoIndex: true}
}

// surroundings is what the frame of every page shows of the wiki and the mesh. Cached views compare it, so
// whatever else the frame comes to show belongs here, in [reader] or in [navigation].
type surroundings struct {
	nodes     web.State
	conflicts int
	services  bool
	credits   bool
	open      bool
}

func (h *Handler) surroundings() surroundings {
	return surroundings{h.nodes.get(h), h.Conflicts(), h.hasServices(), h.Credits != nil && h.Credits(), h.IsNewAndOpen()}
}

func (s surroundings) fill(c *web.Chrome) {
	c.Nodes, c.Conflicts, c.Services, c.Credits = s.nodes, s.conflicts, s.services, s.credits
	c.OpenWiki = s.open
}

// hasServices reports whether a program has registered, so that the menu needs the list.
func (h *Handler) hasServices() bool {
	if h.Services == nil {
		return false
	}
	return h.Services.Count() > 0
}

// pageChrome returns the frame of a wiki page.
func (h *Handler) pageChrome(r *http.Request, name page.Name, active string) *web.Chrome {
	c := h.frame(r, name.Title(), string(name))
	h.describePage(c, r, name, active)
	return c
}

// describePage fills in what a frame shows of its wiki page.
func (h *Handler) describePage(c *web.Chrome, r *http.Request, name page.Name, active string) {
	c.Page, c.URL, c.Active, c.NoIndex = string(name), server.PageURL(name), active, active != ""
	c.Locked = h.Principal.User != "" && !h.mayWrite(r, name)
	c.Closed = h.Readers.IsClosed(string(name)) && h.Principal.Reads.Has(string(name))
	if name == starter.Home && active == "" {
		c.Active = "home"
	}
	folder := ""
	for part := range strings.SplitSeq(name.Folder(), "/") {
		if part != "" {
			folder += part
			c.Folders = append(c.Folders, web.Link{URL: markdown.URL(folder), Text: part})
			folder += "/"
		}
	}
}

// Revision describes a commit for a list.
func (h *Handler) Revision(c *storage.Commit) web.Revision {
	r := web.Revision{
		Hash: c.Hash.String(), Short: c.Hash.String()[:10], Page: server.ShownPath(c.Path),
		Author: scoped.Byline(person(c.Author.Name), c), Unverified: h.Principal.Accounts && scoped.UserOf(c) == "", Node: c.Committer.Name, Summary: c.Message,
		Time: web.At(c.Author.When()), Deleted: c.Kind == storage.KindDelete, First: len(c.Parents) == 0,
	}
	if name, ok := page.FileOfPath(c.Path); ok {
		r.File, r.FileName = true, string(name)
	}
	r.PageURL = markdown.URL(r.Page)
	r.URL = r.PageURL + "?rev=" + r.Hash
	r.DiffURL = r.PageURL + "?diff=.." + r.Hash
	if c.From != nil {
		r.From = server.ShownPath(c.From.Path)
	}
	return r
}

const (
	nodesFor  = time.Second            // how long the state of the mesh counts
	nodesWait = 100 * time.Millisecond // how long a page waits for a newer one
)

// nodesState is the state of the mesh for the header. Asking for it could take long, so
// a page never waits for more than nodesWait.
type nodesState struct {
	mu    sync.Mutex // guards all below
	last  web.State
	nodes []meshNode
	at    time.Time
	asked chan struct{} // closed when the answer is there; nil if none is awaited
}

func (n *nodesState) get(h *Handler) web.State {
	n.mu.Lock()
	if time.Since(n.at) > nodesFor && n.asked == nil {
		asked := make(chan struct{})
		n.asked = asked
		h.Background(func() {
			state, nodes := h.headerState()
			n.mu.Lock()
			defer n.mu.Unlock()
			n.last, n.nodes, n.at, n.asked = state, nodes, time.Now(), nil
			close(asked)
		})
	}
	asked := n.asked
	n.mu.Unlock()
	if asked != nil {
		select {
		case <-asked:
		case <-time.After(nodesWait):
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.last
}

// sendNodes returns a function that sends the state of the mesh to open browsers, if it has
// changed or if a browser has come.
func (h *Handler) sendNodes() func() {
	var sent web.State
	joined := uint64(0)
	return func() {
		came := h.NodeEvents.Joined()
		if h.NodeEvents.Readers() == 0 {
			return
		}
		if state, _ := h.headerState(); state != sent || came != joined {
			h.NodeEvents.Publish(stateEvent(state))
			sent, joined = state, came
		}
	}
}

// stateEvent is the state of the mesh for open browsers.
type stateEvent web.State

func (stateEvent) Name() string { return "nodes" }

func (e stateEvent) JSON() []byte {
	text, _ := json.Marshal(map[string]string{"class": e.Class, "text": e.Text}) // cannot fail for texts
	return text
}

func (e stateEvent) Erlang() []byte { return fmt.Appendf(nil, "{nodes, %q}", e.Text) }

// headerState returns the nodes, and describes them in a few words.
func (h *Handler) headerState() (web.State, []meshNode) {
	nodes := h.meshNodes()
	if c := h.Copying(); c != nil {
		return copyState(c), nodes
	}
	reached, synced := 0, 0
	for _, n := range nodes {
		if n.reached() {
			reached++
			if n.behind == 0 {
				synced++
			}
		}
	}
	switch all := len(nodes); {
	case all == 0: // the mesh could not be read
		return web.State{Class: "off", Text: "Nodes"}, nil
	case all == 1:
		return web.State{Class: "off", Text: "1 node"}, nodes
	case reached == 1:
		return web.State{Class: "warn", Text: "On its own. Keep writing, your edits are safe here."}, nodes
	case reached < all:
		return web.State{Class: "warn", Text: fmt.Sprintf("%d of %d nodes in reach", reached, all)}, nodes
	case synced < all:
		return web.State{Class: "off", Text: web.Plural(all-synced, "node") + " catching up"}, nodes
	default:
		return web.State{Text: fmt.Sprintf("%d of %d nodes in sync", synced, all)}, nodes
	}
}
