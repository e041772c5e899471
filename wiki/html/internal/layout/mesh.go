package layout

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	MeshInterval = time.Second            // how long the state of the mesh counts
	nodesWait    = 100 * time.Millisecond // how long a page waits for a newer one
)

type Mesh struct {
	wiki  *server.Server // as the reader may see and change it
	cache *Cache
}

func (l Layout) Mesh() Mesh {
	return Mesh{wiki: l.wiki, cache: l.cache}
}

// nodesState is the state of the mesh for the header. Asking for it could take long, so
// a page never waits for more than nodesWait.
type nodesState struct {
	mu    sync.Mutex // guards all below
	last  MeshState
	nodes []MeshNode
	at    time.Time
	asked chan struct{} // closed when the answer is there; nil if none is awaited
}

type MeshNode struct {
	api.Node
	Behind uint64 // commits that it still lacks, if it is a neighbor
}

// Reached reports whether this node can reach n, or is it.
func (n MeshNode) Reached() bool { return n.State == "self" || n.State == "alive" }

// IsCarried reports whether only sticks reach n.
func (n MeshNode) IsCarried() bool { return n.Carried != nil }

// meshNodes returns all nodes, with the state of their links to this one.
func (m Mesh) meshNodes() []MeshNode {
	nodes := api.Map(m.wiki.Topology.Nodes(), func(n api.Node) MeshNode { return MeshNode{Node: n} })
	for _, neighbor := range m.wiki.Topology.Neighbors() {
		i := slices.IndexFunc(nodes, func(n MeshNode) bool { return n.ID == neighbor.ID })
		if i >= 0 {
			nodes[i].RTT, nodes[i].Behind = neighbor.RTT, neighbor.Behind
		}
	}
	return nodes
}

// ReadState returns the nodes, and counts them for the header.
func (m Mesh) ReadState() (MeshState, []MeshNode) {
	nodes := m.meshNodes()
	state := MeshState{all: len(nodes)}
	if c := m.wiki.NodeInfo.Copying(); c != nil {
		return MeshState{Copying: true, waiting: c.Missing == 0, percent: int(c.Percent())}, nodes
	}
	for _, n := range nodes {
		if n.IsCarried() {
			state.all--
			state.Carried++
		}
		if n.Reached() {
			state.reached++
			if n.Behind == 0 {
				state.synced++
			}
		}
	}
	return state, nodes
}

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

// Publisher returns a function that sends the state of the mesh to open browsers, if it has
// changed or if a browser has come.
func (m Mesh) Publisher() func() {
	var sent MeshState
	joined := uint64(0)
	return func() {
		came := m.wiki.NodeEvents.Joined()
		if m.wiki.NodeEvents.Readers() == 0 {
			return
		}
		if state, _ := m.ReadState(); state != sent || came != joined {
			m.wiki.NodeEvents.Publish(state)
			sent, joined = state, came
		}
	}
}

// MeshState is the state of the mesh for the header of every page, and an event for open browsers.
type MeshState struct {
	all, reached, synced int
	Carried              int // not among all
	Copying, waiting     bool
	percent              int // of the copy
}

// Words describes it in a few words.
func (s MeshState) Words(lang i18n.Language) web.State {
	switch {
	case s.waiting:
		return web.State{Class: "warn", Text: lang.T("Waiting for the wiki")}
	case s.Copying:
		return web.State{Class: "warn", Text: lang.T("Copying the wiki: %d %%", s.percent)}
	case s.all == 0: // the mesh could not be read
		return web.State{Class: "off", Text: lang.T("Nodes")}
	case s.Carried > 0 && s.synced == s.all:
		return web.State{Text: lang.T("Nodes: %d here, %d by stick", s.all, s.Carried)}
	case s.all == 1:
		return web.State{Class: "off", Text: lang.T("1 node")}
	case s.reached == 1:
		return web.State{Class: "warn", Text: lang.T("On its own. Keep writing, your edits are safe here.")}
	case s.reached < s.all:
		return web.State{Class: "warn", Text: lang.T("%d of %d nodes in reach", s.reached, s.all)}
	case s.synced < s.all:
		return web.State{Class: "off", Text: lang.T("%d nodes catching up", s.all-s.synced)}
	}
	return web.State{Text: lang.T("%d of %d nodes in sync", s.synced, s.all)}
}

func (MeshState) Name() string { return "nodes" }

// JSON has the words in English. A page in another language asks for its own; see nodesPart.
func (s MeshState) JSON() []byte { return StateJSON(s.Words(i18n.English)) }

func (s MeshState) Erlang() []byte {
	return fmt.Appendf(nil, "{nodes, %q}", s.Words(i18n.English).Text)
}

func StateJSON(state web.State) []byte {
	text, _ := json.Marshal(map[string]string{"class": state.Class, "text": state.Text}) // cannot fail for texts
	return text
}
