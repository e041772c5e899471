package cluster

import (
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/storage"
)

// Empty nodes that wait for a join may found a mesh with one another, although the wiki that they were
// meant to join is only down. They remember the addresses of Config.Join that they have not met since.

// unmetState, followed by an address, names the stored note that it was not met.
const unmetState = "unmet/"

// meetings holds what became of the addresses of Config.Join.
type meetings struct {
	mu    sync.Mutex
	met   []string // led to this node or to a member, in this run
	unmet []string
	// answered led only to nodes without a wiki; see surveying.
	answered []string
	// occupants holds the node that each address led to last, also in earlier runs.
	occupants map[string]storage.NodeID
}

func (n *Node) readUnmet() error {
	kept, err := n.cfg.Store.ReadState(unmetState)
	for _, s := range kept {
		address := strings.TrimPrefix(s.Name, unmetState)
		if slices.Contains(n.cfg.Join, address) {
			n.meetings.unmet = append(n.meetings.unmet, address)
		}
	}
	return err
}

// awaitsWiki reports whether this node is empty, and waits for its first join.
func (n *Node) awaitsWiki() bool { return !n.Joined() && n.cfg.Store.Stats().Commits == 0 }

// seeksWiki reports whether the wiki that this node was told to join may still be elsewhere.
func (n *Node) seeksWiki() bool { return n.awaitsWiki() || len(n.unmet()) > 0 }

// noteFounding takes the message of the other side of a join, before that join makes this node ready.
func (n *Node) noteFounding(theirs joinMessage) {
	if !theirs.Seeking || !n.awaitsWiki() {
		return
	}
	m := &n.meetings
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, address := range n.cfg.Join {
		if !slices.Contains(m.met, address) && !slices.Contains(m.unmet, address) {
			m.unmet = append(m.unmet, address)
			n.storeUnmet(address, []byte{1})
		}
	}
}

// meet notes that an address of Config.Join leads to this node or to a member.
func (n *Node) meet(address string) {
	m := &n.meetings
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.Contains(m.met, address) {
		m.met = append(m.met, address)
	}
	if i := slices.Index(m.unmet, address); i >= 0 {
		m.unmet = slices.Delete(m.unmet, i, i+1)
		n.storeUnmet(address, nil)
	}
}

func (n *Node) storeUnmet(address string, value []byte) {
	if err := n.cfg.Store.PutState(storage.State{Name: unmetState + address, Value: value}); err != nil {
		n.log.Warn("store whether a peer has answered", "address", address, "err", err)
	}
}

func (n *Node) unmet() []string {
	n.meetings.mu.Lock()
	defer n.meetings.mu.Unlock()
	return slices.Clone(n.meetings.unmet)
}

// unmetAmong leaves out the addresses that members advertise, because the next attempt to join them may be far off.
func (n *Node) unmetAmong(h *Health) []string {
	return slices.DeleteFunc(n.unmet(), func(address string) bool {
		advertises := func(p PeerHealth) bool { return slices.Contains(p.Addresses, address) }
		return slices.Contains(h.Addresses, address) || slices.ContainsFunc(h.Peers, advertises)
	})
}
