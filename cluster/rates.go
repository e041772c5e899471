package cluster

import (
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// Until it is testWait old, a slow link holds a response of more than untestedBytes back for its rate test.
const (
	testWait      = 15 * time.Second
	untestedBytes = 16 << 10
)

// Between returns the round trip of the link between two nodes, and whether it has the bandwidth for bulk traffic in
// both directions. The round trip is 0 unless both have stated it.
func (t Topology) Between(a, b storage.NodeID) (roundTrip time.Duration, wide bool) {
	t.node.do(func(c *mesh.Core, _ mesh.Time) { roundTrip, wide = c.Between(a, b) })
	return roundTrip, wide
}

// RoundTripTo returns the round trip of the fastest path to another node. It reports false if no path leads there.
func (t Topology) RoundTripTo(node storage.NodeID) (roundTrip time.Duration, reachable bool) {
	t.node.do(func(c *mesh.Core, _ mesh.Time) { roundTrip, reachable = c.RoundTripTo(node) })
	return roundTrip, reachable
}

// Backlog returns what this node has yet to fetch, or nil. Its time is 0 while that cannot be told.
func (t Topology) Backlog() *api.Backlog {
	b := t.node.files.Backlog()
	if t.node.Copying() != nil { // otherwise commits are missing only for a moment
		commits := readCore(t.node, (*mesh.Core).Backlog)
		b.Commits = commits.Commits
		if b.Files == 0 || b.Time > 0 {
			b.Time += commits.Time
		}
	}
	if b.Commits == 0 && b.Files == 0 {
		return nil
	}
	return &b
}

func (h host) Sources() []routing.Source { return readCore(h.n, (*mesh.Core).Sources) }

// source returns the zero value for a node without a link.
func (h host) source(peer storage.NodeID) routing.Source {
	for _, link := range h.Sources() {
		if link.Node == peer {
			return link
		}
	}
	return routing.Source{}
}

func (h host) RoundTrip(peer storage.NodeID) time.Duration { return h.source(peer).RoundTrip }

func (h host) NoteRate(peer storage.NodeID, sample bandwidth.Rate) {
	h.n.put(func(c *mesh.Core, now mesh.Time) { c.NoteRate(now, peer, sample) })
}

// Thin waits for the rate test of a new link. A satellite must not be taken for thin: once its send buffer has been
// narrowed, the kernel no longer lets that grow.
func (h host) Thin(peer storage.NodeID, bytes int) bool {
	for {
		link := h.source(peer)
		if !link.Slow || link.Out.IsWide() {
			return false
		}
		began, _ := h.n.hub.UpSince(peer)
		if !link.Testing || time.Since(began) > testWait {
			return true
		}
		if bytes <= untestedBytes || !task.Sleep(h.n.ctx, mesh.TickEvery) {
			return false
		}
	}
}
