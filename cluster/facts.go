package cluster

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
)

// Set states a fact of this node that all nodes get, or takes it back if value is nil. It holds
// until the node stops.
func (n *Node) Set(kind replicated.Kind, key string, value []byte) (err error) {
	n.do(func(c *mesh.Core, now mesh.Time) { err = c.Set(now, kind, key, value) })
	return err
}

// List returns the facts of a kind from all nodes that can be reached, by owner and key. Inside
// the core, use [mesh.Core.List].
func (n *Node) List(kind replicated.Kind) (all []*replicated.Entry) {
	n.do(func(c *mesh.Core, _ mesh.Time) { all = c.List(kind) })
	return all
}

// ListHash is [mesh.Core.ListHash]. It costs far less than a List.
func (n *Node) ListHash() (sum uint64) {
	n.do(func(c *mesh.Core, _ mesh.Time) { sum = c.ListHash() })
	return sum
}

// Spread returns how many of all nodes have a commit.
func (n *Node) Spread(h storage.Hash) (s api.Spread) {
	at, err := n.locate(h)
	n.coreMu.Lock()
	defer n.coreMu.Unlock()
	if err != nil {
		_, s.Of = n.spread(storage.LogID{}, 0)
		return s
	}
	s.Have, s.Of = n.spread(at.Log, at.UpTo)
	s.Unknown = min(n.core.Untold(at.Log, at.UpTo), max(0, s.Of-s.Have))
	if s.Have >= s.Of && !n.anyCarried(n.core) { // the core has timed the network only
		s.Took = float64(n.core.SpreadTime(h).Microseconds()) / 1000
	}
	return s
}

// cachedPlaces is for how many commits a page view needs neither the database nor its write lock.
const cachedPlaces = 8192

// locate returns the place of a commit, which changes only when its log forks.
func (n *Node) locate(h storage.Hash) (at storage.Span, err error) {
	places := n.places.Load()
	at, found := places.Get(h)
	if !found {
		if at, err = n.cfg.Store.Locate(h); err == nil {
			places.Put(h, at, 1)
		}
	}
	return at, err
}

func (n *Node) forgetPlaces() { n.places.Store(lru.New[storage.Hash, storage.Span](cachedPlaces, nil)) }

// story returns how a commit reached this node, and how many late notices were discarded.
func (n *Node) story(h storage.Hash) (api.Story, bool) {
	c, err := n.cfg.Store.Commit(h)
	if err != nil {
		return api.Story{Hops: []api.Hop{}, Discarded: map[string]int{}}, false
	}
	name := n.cfg.PageName(c.Path)
	s := api.Story{Commit: h, Path: name, Page: name, Log: c.Log, Sequence: c.Sequence, Hops: []api.Hop{}, Discarded: map[string]int{}}
	n.do(func(core *mesh.Core, now mesh.Time) {
		route, found := core.Story(h)
		if !found {
			return
		}
		at := time.Now().Add(-now.Sub(route.At)).UTC()
		s.Hops = append(s.Hops, api.Hop{Node: core.NodeName(n.self), HeardFrom: route.HeardFrom, PulledFrom: route.PulledFrom, At: at})
		if route.Discarded != nil {
			s.Discarded = route.Discarded
		}
	})
	return s, true
}

// ErrSelf means that a node can't do this to itself.
var ErrSelf = errors.New("this is the node itself")

// named returns the nodes with an id or a name. Nodes with the same name also have
// longer names.
func (n *Node) named(c *mesh.Core, node string) (found []mesh.NodeInfo) {
	all := n.nodes(c)
	for _, info := range all {
		if info.Name == node || info.ID.String() == node {
			found = append(found, info)
		}
	}
	if len(found) > 0 {
		return found
	}
	for _, info := range all {
		if strings.HasPrefix(info.Name, node+"~") || abbreviates(node, info.ID) {
			found = append(found, info)
		}
	}
	return found
}

// abbreviates reports whether a text is a short ID, or more of that ID.
func abbreviates(text string, id storage.NodeID) bool {
	return len(text) >= len(id.Short()) && strings.HasPrefix(id.String(), text)
}

// membersByID also finds the members that no list has. Messages name those by their short IDs.
func (n *Node) membersByID(prefix string) (found []mesh.NodeInfo) {
	for _, id := range n.cfg.Store.Members() {
		if abbreviates(prefix, id) {
			found = append(found, mesh.NodeInfo{ID: id, Name: prefix})
		}
	}
	return found
}

// notOne returns the error for a name that does not mean exactly one node.
func notOne(node string, found []mesh.NodeInfo) error {
	if len(found) == 0 {
		return fmt.Errorf("node %q: unknown; see: erwik network nodes", node)
	}
	var names []string
	for _, info := range found[:min(len(found), 8)] {
		names = append(names, info.Name)
	}
	return fmt.Errorf("node %q: %d nodes have this name; use one of %s, or an id; see: erwik network nodes", node, len(found), strings.Join(names, ", "))
}

// Counters returns the totals of the mesh protocol since the start.
func (n *Node) Counters() (c mesh.Counters) {
	n.do(func(core *mesh.Core, _ mesh.Time) { c = core.Counters() })
	return c
}
