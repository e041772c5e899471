package html

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	nodesFor  = time.Second            // how long the state of the mesh counts
	nodesWait = 100 * time.Millisecond // how long a page waits for a newer one
)

// nodesState is the state of the mesh for the header. Asking for it could take long, so
// a page never waits for more than nodesWait.
type nodesState struct {
	mu    sync.Mutex // guards all below
	last  meshState
	nodes []meshNode
	at    time.Time
	asked chan struct{} // closed when the answer is there; nil if none is awaited
}

func (m meshMonitor) cachedState() meshState {
	n := &m.cache.nodes
	n.mu.Lock()
	if time.Since(n.at) > nodesFor && n.asked == nil {
		asked := make(chan struct{})
		n.asked = asked
		m.wiki.Background(func() {
			state, nodes := m.headerState()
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
func (m meshMonitor) sendNodes() func() {
	var sent meshState
	joined := uint64(0)
	return func() {
		came := m.wiki.NodeEvents.Joined()
		if m.wiki.NodeEvents.Readers() == 0 {
			return
		}
		if state, _ := m.headerState(); state != sent || came != joined {
			m.wiki.NodeEvents.Publish(state)
			sent, joined = state, came
		}
	}
}

// headerState returns the nodes, and counts them for the header.
func (m meshMonitor) headerState() (meshState, []meshNode) {
	nodes := m.meshNodes()
	state := meshState{all: len(nodes)}
	if c := m.wiki.NodeInfo.Copying(); c != nil {
		return meshState{copying: true, waiting: c.Missing == 0, percent: int(c.Percent())}, nodes
	}
	for _, n := range nodes {
		if n.carried() {
			state.all--
			state.carried++
		}
		if n.reached() {
			state.reached++
			if n.behind == 0 {
				state.synced++
			}
		}
	}
	return state, nodes
}

// meshState is the state of the mesh for the header of every page, and an event for open browsers.
type meshState struct {
	all, reached, synced int
	carried              int // not among all
	copying, waiting     bool
	percent              int // of the copy
}

// words describes it in a few words.
func (s meshState) words(lang i18n.Language) web.State {
	switch {
	case s.waiting:
		return web.State{Class: "warn", Text: lang.T("Waiting for the wiki")}
	case s.copying:
		return web.State{Class: "warn", Text: lang.T("Copying the wiki: %d %%", s.percent)}
	case s.all == 0: // the mesh could not be read
		return web.State{Class: "off", Text: lang.T("Nodes")}
	case s.carried > 0 && s.synced == s.all:
		return web.State{Text: lang.T("Nodes: %d here, %d by stick", s.all, s.carried)}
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

func (meshState) Name() string { return "nodes" }

// JSON has the words in English. A page in another language asks for its own; see nodesPart.
func (s meshState) JSON() []byte { return stateJSON(s.words(i18n.English)) }

func stateJSON(state web.State) []byte {
	text, _ := json.Marshal(map[string]string{"class": state.Class, "text": state.Text}) // cannot fail for texts
	return text
}

// nodesPart serves GET /-/nodes?part=state, the event "nodes" in the reader's language.
func (h *nodesHandler) nodesPart(w http.ResponseWriter, r *http.Request) error {
	state, _ := h.mesh.headerState()
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	server.Answer(w, r, http.StatusOK, stateJSON(state.words(h.lang)))
	return nil
}

func (s meshState) Erlang() []byte {
	return fmt.Appendf(nil, "{nodes, %q}", s.words(i18n.English).Text)
}
