package cluster

import (
	"context"
	"crypto/tls"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/internal/files"
	"github.com/erwik/erwik/cluster/internal/pull"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

// connections holds the pull connections and the linked neighbors.
type connections struct {
	mu        sync.Mutex
	pulls     map[storage.NodeID]*pullconn.Conn
	dialing   map[storage.NodeID]chan struct{}
	hinted    map[storage.NodeID]string    // see hintAddress
	joined    map[storage.NodeID]string    // address of the join
	reached   map[storage.NodeID]string    // address that worked last
	linked    map[storage.NodeID]time.Time // since when
	neighbors map[storage.NodeID]*neighbor
	limits    map[storage.NodeID]*peerLimits
	closed    bool
	pullAdded task.Signal
}

func (c *connections) init() {
	c.pulls = make(map[storage.NodeID]*pullconn.Conn)
	c.dialing = make(map[storage.NodeID]chan struct{})
	c.hinted = make(map[storage.NodeID]string)
	c.joined = make(map[storage.NodeID]string)
	c.reached = make(map[storage.NodeID]string)
	c.linked = make(map[storage.NodeID]time.Time)
	c.neighbors = make(map[storage.NodeID]*neighbor)
	c.limits = make(map[storage.NodeID]*peerLimits)
}

func (c *connections) closeAll() {
	c.mu.Lock()
	c.closed = true
	all := slices.Collect(maps.Values(c.pulls))
	c.mu.Unlock()
	for _, p := range all {
		p.Close(ErrClosed)
	}
}

// Up implements link.Handler, as Frame and Down do.
func (n *Node) Up(peer storage.NodeID, rtt time.Duration, remote string) {
	defer n.files.LinkUp(peer)
	n.health.up(peer)
	n.conns.mu.Lock()
	n.conns.linked[peer] = time.Now()
	n.conns.mu.Unlock()
	link, _ := n.hub.Info(peer)
	n.neighbor(peer).dialsBack.Store(link.Accepted)
	n.recheckLink(peer)
	info := mesh.LinkInfo{RTT: rtt, Address: remote, Handshake: link.Handshake}
	if began, up := n.hub.UpSince(peer); up { // a listener's share ends with the dialer's first message
		info.Handshake = time.Since(began)
	}
	n.put(func(c *mesh.Core, now mesh.Time) { c.LinkUp(now, peer, info) })
}

// Frame passes a neighbor's frame to the core.
func (n *Node) Frame(peer storage.NodeID, frame []byte) {
	g := n.conns.limitsOf(peer)
	took, first := g.frame()
	if !took {
		n.count("frame_flood")
		if first {
			n.blame(peer, mesh.DropFlood)
		}
		return
	}
	n.put(func(c *mesh.Core, now mesh.Time) {
		g.waiting.Add(-1)
		c.Receive(now, peer, frame)
	})
}

// Down reports a closed link to the core, and ends the streams with that neighbor.
func (n *Node) Down(peer storage.NodeID, reason error) {
	n.log.Debug("link down", "node", peer.Short(), "reason", reason)
	if reason != nil {
		n.health.failed(peer, "the link", reason)
	}
	n.conns.mu.Lock()
	age := time.Since(n.conns.linked[peer])
	delete(n.conns.linked, peer)
	pulls := n.conns.pulls[peer]
	n.conns.mu.Unlock()
	if pulls != nil {
		pulls.Close(reason)
	}
	n.files.LinkDown(peer, reason)
	if age > youngLink {
		n.closeStreams(peer)
	}
	n.put(func(c *mesh.Core, now mesh.Time) { c.LinkDown(now, peer) })
}

// linked returns the linked neighbors in order.
func (n *Node) linked() []storage.NodeID {
	n.conns.mu.Lock()
	defer n.conns.mu.Unlock()
	return slices.SortedFunc(maps.Keys(n.conns.linked), storage.NodeID.Compare)
}

func (n *Node) hasLinks() bool {
	n.conns.mu.Lock()
	defer n.conns.mu.Unlock()
	return len(n.conns.linked) > 0
}

// pullConn returns the pull connection to peer, and opens it if necessary.
func (n *Node) pullConn(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	for {
		if p := n.conns.pullWith(peer); p != nil {
			return p, nil
		}
		done, wait := n.conns.beginPullDial(peer)
		if wait == nil {
			return n.dialPull(ctx, peer, done)
		}
		select {
		case <-wait:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// beginPullDial notes that a pull connection with peer is being opened; call done afterwards. If one is being
// opened already, it returns a channel that is closed after that.
func (c *connections) beginPullDial(peer storage.NodeID) (done func(), wait <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if running := c.dialing[peer]; running != nil {
		return nil, running
	}
	ended := make(chan struct{})
	c.dialing[peer] = ended
	return sync.OnceFunc(func() {
		c.mu.Lock()
		delete(c.dialing, peer)
		c.mu.Unlock()
		close(ended)
	}), nil
}

func (c *connections) pullWith(peer storage.NodeID) *pullconn.Conn {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.pulls[peer]; p != nil && !p.Closed() { // its reader removes a closed one a moment later
		return p
	}
	return nil
}

// sharesPull reports whether both ends make do with one pull connection, because a handshake takes them long.
func (n *Node) sharesPull(peer storage.NodeID) bool { return n.pathTo(peer).LinkCost >= routing.Slow }

// untilPull returns a context that ends when there is a pull connection with peer. Call stop afterwards.
func (n *Node) untilPull(parent context.Context, peer storage.NodeID) (ctx context.Context, stop func()) {
	ctx, stop = context.WithCancel(parent)
	n.spawn(func() {
		defer stop()
		for ctx.Err() == nil {
			added := n.conns.pullAdded.Changed()
			if n.conns.pullWith(peer) != nil {
				return
			}
			task.Wait(ctx, 0, added)
		}
	})
	return ctx, stop
}

func (n *Node) dialPull(ctx context.Context, peer storage.NodeID, done func()) (*pullconn.Conn, error) {
	defer done()
	if p := n.conns.pullWith(peer); p != nil { // it has come just now
		return p, nil
	}
	if n.sharesPull(peer) {
		var stop func()
		ctx, stop = n.untilPull(ctx, peer)
		defer stop()
	}
	p, err := n.dialPeer(ctx, peer, protoPull)
	if err != nil {
		if theirs := n.conns.pullWith(peer); theirs != nil {
			return theirs, nil
		}
		return nil, err
	}
	if err := n.addPull(p); err != nil {
		return nil, err
	}
	n.spawn(func() { n.runPull(p) })
	return p, nil
}

// dialPeer connects to a known node.
func (n *Node) dialPeer(ctx context.Context, peer storage.NodeID, proto string) (*pullconn.Conn, error) {
	conn, err := n.openStream(ctx, peer, proto)
	if err != nil {
		return nil, err
	}
	return n.wrapPull(peer, conn, proto), nil
}

// wrapPull makes a connection of erwik-pull or erwik-file serve this node.
func (n *Node) wrapPull(peer storage.NodeID, conn *tls.Conn, proto string) *pullconn.Conn {
	cfg := pullconn.Config{Peer: peer, Files: proto == protoFile, Node: host{n}, Limiter: n.conns.limitsOf(peer), Handlers: n.handlers}
	if counted, ok := conn.NetConn().(*countedConn); ok {
		cfg.Received = counted.received.Load
	}
	return pullconn.New(conn, cfg)
}

// requestHandlers returns who responds to each request on such a connection.
func (n *Node) requestHandlers() map[byte]pullconn.Handler {
	commits := &pull.Server{Store: n.cfg.Store, Packer: &n.packer}
	pieces := files.NewServer(n.ctx, n.cfg.Store)
	pieces.Passed = n.files.Passed
	return map[byte]pullconn.Handler{
		pullconn.FrameRequest: commits.ServeSpans,
		pullconn.FrameLocate:  commits.ServeLocate,
		pullconn.FramePiece:   pieces.ServePiece,
		pullconn.FrameStories: n.serveStories,
		pullconn.FrameHeads:   n.serveHeads,
	}
}

// addPull uses p for requests of this node, unless it already has a connection for
// them.
func (n *Node) addPull(p *pullconn.Conn) error {
	n.conns.mu.Lock()
	defer n.conns.mu.Unlock()
	if n.conns.closed {
		p.Close(ErrClosed)
		return ErrClosed
	}
	if n.conns.pulls[p.Peer()] == nil {
		n.conns.pulls[p.Peer()] = p
		n.conns.pullAdded.Notify()
	}
	return nil
}

func (n *Node) runPull(p *pullconn.Conn) {
	stop := context.AfterFunc(n.ctx, func() { p.Close(ErrClosed) })
	defer stop()
	limits := n.conns.limitsOf(p.Peer())
	switch {
	case !limits.enter(p):
		n.count("pull_connections")
		n.blame(p.Peer(), mesh.DropPull)
		p.Close(errTooMany)
	case n.cfg.Store.Accepts(p.Peer()) && !n.cfg.Store.IsMember(p.Peer()): // banned after its handshake
		p.Close(errNotAdmitted)
	default:
		p.Run()
	}
	limits.leave(p)
	n.conns.mu.Lock()
	if n.conns.pulls[p.Peer()] == p {
		delete(n.conns.pulls, p.Peer())
	}
	n.conns.mu.Unlock()
	p.Close(nil)
}

// serve handles a connection of a mesh protocol until it ends. The keys of both ends
// are verified.
func (n *Node) serve(conn *tls.Conn, proto string) error {
	peer, err := peerKey(conn.ConnectionState())
	if err != nil {
		conn.Close()
		return err
	}
	n.sawOwn(conn.LocalAddr())
	return n.serveStream(peer, conn, proto)
}

func (n *Node) acceptPull(peer storage.NodeID, conn *tls.Conn) error {
	p := n.wrapPull(peer, conn, protoPull)
	if err := n.addPull(p); err != nil {
		return err
	}
	n.runPull(p)
	return nil
}

func (n *Node) acceptFilePull(peer storage.NodeID, conn *tls.Conn) error {
	p := n.wrapPull(peer, conn, protoFile)
	n.runPull(p)
	return nil
}
