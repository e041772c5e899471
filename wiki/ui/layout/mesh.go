package layout

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	// MeshInterval is how long a cached state of the mesh is used, and how often open browser tabs may get a new one.
	MeshInterval = time.Second
	// nodesWait is the longest that one request for the cached state waits for a refresh.
	nodesWait = 100 * time.Millisecond
)

// Mesh observes the nodes of the mesh for the header of every screen, which says for example "3 of 3 nodes in sync". It
// also knows at which other nodes a browser could go on working.
type Mesh struct {
	wiki  *server.View
	cache *Cache
}

// Mesh returns the helper that reports which nodes are reachable and in sync. Its cached state is shared by all users.
func (l Layout) Mesh() Mesh {
	return Mesh{wiki: l.wiki, cache: l.cache}
}

// meshCache holds the last state of the mesh that was read, and when. At most one goroutine at a time reads a newer
// state, and asked is not nil while it does.
type meshCache struct {
	mu    sync.Mutex // guards all below
	last  MeshState
	nodes []MeshNode
	at    time.Time
	asked chan struct{} // closed when the answer is there; nil if none is awaited
}

// MeshNode is a node of the mesh, together with how far it lags behind the local node.
type MeshNode struct {
	api.Node
	Behind uint64 // commits that the node still lacks; known only for neighbors
}

// Reached reports whether n is the local node, or a node that the local node can reach over the network at present.
func (n MeshNode) Reached() bool { return n.State == "self" || n.State == "alive" }

// IsCarried reports whether n exchanges edits only through a medium that people carry, such as a USB stick, and not
// over the network.
func (n MeshNode) IsCarried() bool { return n.Carried != nil }

// nodes returns all nodes of the mesh, including the local one. For direct neighbors, it adds the round-trip time and
// the number of commits that they lack.
func (m Mesh) nodes() []MeshNode {
	nodes := api.Map(m.wiki.Mesh.Nodes(), func(n api.Node) MeshNode { return MeshNode{Node: n} })
	for _, neighbor := range m.wiki.Mesh.Neighbors() {
		i := slices.IndexFunc(nodes, func(n MeshNode) bool { return n.ID == neighbor.ID })
		if i >= 0 {
			nodes[i].RTT, nodes[i].Behind = neighbor.RTT, neighbor.Behind
		}
	}
	return nodes
}

// ReadState asks the mesh for its nodes, and returns their summary for the header and the nodes themselves. While the
// local node is copying the wiki, the summary has only the progress of the copy. The call can be slow, so page views
// use [Mesh.CachedState].
func (m Mesh) ReadState() (MeshState, []MeshNode) {
	nodes := m.nodes()
	state := MeshState{all: len(nodes)}
	if c := m.wiki.NodeInfo.Copying(); c != nil {
		return MeshState{Copying: true, waiting: c.Missing == 0, percent: int(c.Percent())}, nodes
	}
	for _, n := range nodes {
		if n.IsCarried() {
			state.all--
			state.Carried++
		}
		state.refused = state.refused || n.Refuses
		if n.Reached() {
			state.reached++
			if n.Behind == 0 {
				state.synced++
			}
			state.countFiles(n.FileState)
		}
	}
	return state, nodes
}

// CachedState returns the summary of the mesh without letting a busy mesh hold up a page view. If the cached summary is
// older than [MeshInterval], CachedState starts one refresh in the background. While a refresh runs, each caller waits
// for at most nodesWait, and then settles for the old summary, which is zero before the first refresh has ended.
func (m Mesh) CachedState() MeshState {
	n := &m.cache.nodes
	n.mu.Lock()
	if time.Since(n.at) > MeshInterval && n.asked == nil {
		asked := make(chan struct{})
		n.asked = asked
		m.wiki.Background(func() {
			state, nodes := m.ReadState()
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

// Publisher returns a function that keeps the headers of open browser tabs current. Call the function regularly, from
// one goroutine. It publishes the state of the mesh as an event if the state has changed, or a browser has subscribed,
// since the last event.
func (m Mesh) Publisher() func() {
	var sent MeshState
	joined := uint64(0)
	return func() {
		came := m.wiki.NodeEvents.Joined()
		if state, _ := m.ReadState(); state != sent || came != joined {
			m.wiki.NodeEvents.Publish(state)
			sent, joined = state, came
		}
	}
}

// MeshState summarizes the mesh for the header of every screen: how many nodes exist, are reachable and are in sync, or
// else how far the local node has come in copying the wiki. It is comparable, and is also the [server.Event] that
// updates open browser tabs.
type MeshState struct {
	all     int  // nodes on the network, including the local node
	reached int  // nodes that are reachable
	synced  int  // reachable nodes that are not known to lack commits
	files   int  // reachable nodes that are known to have all files
	unsure  bool // it is not known of some reachable node whether it has them
	refused bool // some node that is out of reach has turned the local node away
	Carried int  // nodes that only a carried stick reaches; all does not count them
	Copying bool // the local node is copying the wiki; the counts are then 0
	waiting bool // the copy has yet to begin
	percent int  // how much of the copy is done
}

func (s *MeshState) countFiles(state api.FileState) {
	switch state {
	case api.FilesAll:
		s.files++
	case api.FilesFetching, api.FilesSmall:
	default:
		s.unsure = true
	}
}

// DescribeCopies returns such as "Pages on 2 nodes, files on 1", in the language lang. unsure means that further nodes
// may have the files.
func DescribeCopies(lang i18n.Language, pages, files int, unsure bool) string {
	if unsure {
		return lang.T("Pages on %d nodes, files on at least %d", pages, files)
	}
	return lang.T("Pages on %d nodes, files on %d", pages, files)
}

// Words returns the header's text for s in the language lang, such as "2 of 3 nodes in reach", with the CSS class that
// gives the text its color.
func (s MeshState) Words(lang i18n.Language) web.State {
	switch {
	case s.waiting:
		return web.State{Class: "warn", Text: lang.T("Waiting for the wiki")}
	case s.Copying:
		return web.State{Class: "warn", Text: lang.T("Copying the wiki: %d %%", s.percent)}
	case s.all == 0: // the mesh could not be read
		return web.State{Class: "off", Text: lang.T("Nodes")}
	case s.all > 1 && s.synced == s.all && s.files < s.all:
		return web.State{Class: "off", Text: DescribeCopies(lang, s.all, s.files, s.unsure)}
	case s.Carried > 0 && s.synced == s.all:
		return web.State{Text: lang.T("Nodes: %d here, %d by stick", s.all, s.Carried)}
	case s.all == 1:
		return web.State{Class: "off", Text: lang.T("1 node")}
	case s.reached == 1 && s.refused:
		return web.State{Class: "warn", Text: lang.T("Other nodes refuse this one. Your edits do not reach them.")}
	case s.reached == 1:
		return web.State{Class: "warn", Text: lang.T("On its own. Keep writing, your edits are safe here.")}
	case s.reached < s.all:
		return web.State{Class: "warn", Text: lang.T("%d of %d nodes in reach", s.reached, s.all)}
	case s.synced < s.all:
		return web.State{Class: "off", Text: lang.T("%d nodes catching up", s.all-s.synced)}
	}
	return web.State{Text: lang.T("%d of %d nodes in sync", s.synced, s.all)}
}

// Name returns "nodes", the name under which browsers receive the state as a [server.Event].
func (MeshState) Name() string { return "nodes" }

// JSON returns the body of the event that tells browsers the mesh's state; see [StateJSON]. All subscribers get the
// same body, so its text is English. A tab in another language then fetches its own text from /-/nodes?part=state.
func (s MeshState) JSON() []byte { return StateJSON(s.Words(i18n.English)) }

// Erlang implements [server.Event] for clients that request the event stream with ?format=erlang. It returns the page
// header's English status text as an Erlang tuple, such as {nodes, "3 of 3 nodes in sync"}.
func (s MeshState) Erlang() []byte {
	return fmt.Appendf(nil, "{nodes, %q}", s.Words(i18n.English).Text)
}

// StateJSON encodes state as the JSON object with the fields "class" and "text", from which the page's script updates
// the header.
func StateJSON(state web.State) []byte {
	text, _ := json.Marshal(map[string]string{"class": state.Class, "text": state.Text}) // cannot fail for texts
	return text
}

// Commit implements [server.Event].
func (MeshState) Commit() (storage.Hash, bool) { return storage.Hash{}, false }
