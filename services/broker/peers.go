package broker

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/pace"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	maxStreams    = 512 // that one peer has opened
	minRoutePause = 100 * time.Millisecond
	maxRoutePause = 2 * time.Second
)

// Mesh connects the nodes.
type Mesh interface {
	// Brokers returns the paths to the other reachable nodes that have a fact of Config.Facts, the nearest first.
	Brokers() []Path
	// Replicating reports whether commits wait to cross a slow link.
	Replicating() bool
	// Pacer returns what paces all bulk streams of the node.
	Pacer() *pace.Pacer
	CountedMembers() []storage.NodeID
	NameOf(node storage.NodeID) string
	Handle(protocol string, serve func(from storage.NodeID, conn net.Conn)) error
	OpenFastStream(ctx context.Context, node storage.NodeID, protocol string) (net.Conn, error)
}

// Path is the way to another broker.
type Path struct {
	Node      storage.NodeID
	Cost      time.Duration // of sending 1 KiB
	Slow      bool
	Rate      int64 // bytes a second that a slow path is known to carry; 0: unknown
	Neighbor  bool  // a fast link leads there
	Detour    bool  // it goes around a slow link
	OtherSite bool  // it crosses a line between stated sites, which may be metered, or slow down
}

// peer is another broker, for as long as its streams can stay as they are.
type peer struct {
	id      storage.NodeID
	path    atomic.Pointer[Path]
	ctx     context.Context
	cancel  context.CancelFunc
	streams slots
	route   atomic.Pointer[net.Conn] // the one that it has opened last
}

// bulkPath is a [pace.Path].
func (p *peer) bulkPath() (cost time.Duration, slow bool) {
	path := p.path.Load()
	return bandwidth.Rate{Bytes: path.Rate}.Correct(path.Cost, path.Slow)
}

// slow reports whether the path lacks bandwidth. One that is merely long does not.
func (p *peer) slow() bool {
	_, slow := p.bulkPath()
	return slow
}

func (p *peer) far() bool {
	path := p.path.Load()
	return path.Slow || path.OtherSite
}

// peers implements retain.Mesh.
type peers struct {
	Mesh
	pacer      *pace.Pacer
	refreshing sync.Mutex
	view       atomic.Pointer[peerView]
}

type peerView struct {
	byID           map[storage.NodeID]*peer
	all, neighbors []storage.NodeID
}

func newPeers(mesh Mesh) *peers {
	ps := &peers{Mesh: mesh, pacer: mesh.Pacer()}
	ps.view.Store(&peerView{})
	return ps
}

func (ps *peers) Peers() []storage.NodeID     { return ps.view.Load().all }
func (ps *peers) Neighbors() []storage.NodeID { return ps.view.Load().neighbors }

func (ps *peers) Dial(ctx context.Context, node storage.NodeID, protocol string) (*jsonline.Conn, error) {
	p := ps.view.Load().byID[node]
	if p == nil {
		return nil, errors.New("it is unreachable")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	conn, err := ps.open(ctx, p, protocol)
	if err != nil {
		return nil, err
	}
	return jsonline.New(newPacedConn(ps.pacer, p, conn)), nil
}

func (ps *peers) open(ctx context.Context, p *peer, protocol string) (net.Conn, error) {
	open := func() (net.Conn, error) { return ps.OpenFastStream(ctx, p.id, protocol) }
	if p.slow() {
		return ps.pacer.Open(ctx, open)
	}
	return open()
}

func lower(a, b storage.NodeID) bool { return slices.Compare(a[:], b[:]) < 0 }

// refreshPeers opens routes to new peers, and closes all streams of lost ones: a dead route would swallow its share
// of each queue group's messages.
func (b *Broker) refreshPeers() {
	b.peers.refreshing.Lock()
	defer b.peers.refreshing.Unlock()
	old, view := b.peers.view.Load(), &peerView{byID: map[storage.NodeID]*peer{}}
	for _, path := range b.cfg.Mesh.Brokers() {
		p := old.byID[path.Node]
		if p == nil || p.path.Load().Detour != path.Detour {
			p = &peer{id: path.Node, streams: make(slots, maxStreams)}
			p.ctx, p.cancel = context.WithCancel(b.ctx)
		}
		p.path.Store(&path)
		if view.byID[p.id], view.all = p, append(view.all, p.id); path.Neighbor {
			view.neighbors = append(view.neighbors, p.id)
		}
	}
	b.peers.view.Store(view)
	for id, p := range old.byID {
		if view.byID[id] != p {
			p.cancel()
		}
	}
	for id, p := range view.byID {
		if old.byID[id] != p && lower(b.cfg.Store.Node(), id) {
			b.tasks.Go(func(context.Context) { b.keepRoute(p) })
		}
	}
}

// keepRoute opens the route to a peer whenever it is wanted, and again when it ends.
func (b *Broker) keepRoute(p *peer) {
	for failures := 1; b.awaitRoute(p); failures++ {
		begun := time.Now()
		err := b.carryRoute(p)
		b.cfg.Logger.Debug("a route of the broker has ended", "node", p.id.Short(), "err", err)
		backoff := task.Backoff{First: minRoutePause, Max: maxRoutePause}
		if p.slow() {
			backoff = task.Backoff{First: minFarPause, Max: maxFarPause}
		}
		if time.Since(begun) > backoff.Max {
			failures = 1
		}
		for ended := time.Now(); time.Since(ended) < backoff.After(failures); {
			if !task.Sleep(p.ctx, min(backoff.After(failures), maxRoutePause)) || !p.slow() {
				break
			}
		}
	}
}

func (b *Broker) carryRoute(p *peer) error {
	ctx, stop := b.whileWanted(p)
	defer stop()
	conn, err := b.peers.Dial(ctx, p.id, routeStream)
	if err != nil {
		return err
	}
	return b.bus.Join(ctx, conn, p.slow)
}

func (b *Broker) serveRoute(p *peer, conn net.Conn) {
	if old := p.route.Swap(&conn); old != nil {
		(*old).Close()
	}
	b.bus.Join(p.ctx, conn, p.slow) // the other end logs, and dials again
}

// handle serves the streams of a protocol that peers open.
func (b *Broker) handle(protocol string, serve func(*peer, net.Conn)) error {
	return b.cfg.Mesh.Handle(protocol, func(from storage.NodeID, conn net.Conn) {
		started := b.tasks.Go(func(context.Context) {
			defer conn.Close()
			b.refreshPeers()
			if p := b.peers.view.Load().byID[from]; p != nil && p.streams.acquire("streams") == nil {
				defer p.streams.release()
				paced := newPacedConn(b.peers.pacer, p, conn)
				defer paced.Close()
				serve(p, paced)
			}
		})
		if !started {
			conn.Close()
		}
	})
}
