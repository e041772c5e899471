package cluster

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// peerLimits bounds what this node does for one neighbor: connections, answers and
// their rate.
type peerLimits struct {
	mu     sync.Mutex
	conns  map[*pullconn.Conn]bool
	served int
	until  time.Time // end of the current second
	begun  int       // answers in this second

	over    bool         // a frame was dropped in this second
	waiting atomic.Int32 // frames that wait for the core
	wants   atomic.Int32 // chunks that are being fetched for its readers
	movedAt time.Time    // when moved reported true last
}

var errTooMany = errors.New("cluster: too many pull connections")

// limitsOf returns the limits of a neighbor.
func (c *connections) limitsOf(peer storage.NodeID) *peerLimits {
	c.mu.Lock()
	defer c.mu.Unlock()
	g := c.limits[peer]
	if g == nil {
		g = &peerLimits{conns: make(map[*pullconn.Conn]bool)}
		c.limits[peer] = g
	}
	return g
}

// moved reports true at most once a second.
func (g *peerLimits) moved() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	if now.Sub(g.movedAt) < time.Second {
		return false
	}
	g.movedAt = now
	return true
}

// enter counts a new connection, unless there are too many.
func (g *peerLimits) enter(p *pullconn.Conn) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.conns) >= maxPullConns {
		return false
	}
	g.conns[p] = true
	return true
}

func (g *peerLimits) leave(p *pullconn.Conn) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.conns, p)
}

// Begin reserves an answer. End releases it.
func (g *peerLimits) Begin() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.served >= maxServed {
		return false
	}
	g.served++
	return true
}

func (g *peerLimits) End() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.served--
}

// Wait delays a neighbor that has sent too many requests in this second. It reports
// whether it did.
func (g *peerLimits) Wait(done <-chan struct{}) bool {
	g.mu.Lock()
	now := time.Now()
	g.second(now)
	g.begun++
	over, rest := g.begun > maxServedPerSecond, g.until.Sub(now)
	g.mu.Unlock()
	if !over {
		return false
	}
	select {
	case <-done:
	case <-time.After(rest):
	}
	return true
}

// second starts a new second if the last one is over. The caller holds mu.
func (g *peerLimits) second(now time.Time) {
	if now.After(g.until) {
		g.until, g.begun, g.over = now.Add(time.Second), 0, false
	}
}

// frame reports whether a frame is accepted, and whether it is the first refused one
// in this second. It never waits, because one goroutine reads the frames of several
// neighbors. The sender repeats refused frames.
func (g *peerLimits) frame() (took, first bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.second(time.Now())
	if g.waiting.Load() >= maxInboxFrom {
		first, g.over = !g.over, true
		return false, first
	}
	g.waiting.Add(1)
	return true, false
}

// peers returns the nodes with which there may be a connection of any kind.
func (c *connections) peers() []storage.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := slices.Collect(maps.Keys(c.limits))
	return slices.AppendSeq(all, maps.Keys(c.neighbors))
}

// closePeer closes the pull and file connections of a neighbor.
func (c *connections) closePeer(peer storage.NodeID, reason error) {
	g := c.limitsOf(peer)
	g.mu.Lock()
	all := slices.Collect(maps.Keys(g.conns))
	g.mu.Unlock()
	for _, p := range all {
		p.Close(reason)
	}
}

// blame reports a refused message of a neighbor to the core.
func (n *Node) blame(peer storage.NodeID, reason mesh.Drop) {
	n.put(func(c *mesh.Core, now mesh.Time) { c.Blame(now, peer, reason) })
}
