package cluster

import (
	"context"
	"crypto/tls"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// host is a node as its parts see it. Each part declares the methods that it needs. They are not those of Node,
// whose exported methods are a promise.
type host struct{ n *Node }

func (h host) Spawn(fn func()) { h.n.spawn(fn) }

func (h host) Count(reason string, times int) { h.n.countN(reason, times) }

func (h host) Blame(peer storage.NodeID, reason mesh.Drop) { h.n.blame(peer, reason) }

// Heard keeps a slow link from being taken for dead while its frames wait behind a long response.
func (h host) Heard(peer storage.NodeID) {
	if h.n.conns.limitsOf(peer).moved() {
		h.n.put(func(c *mesh.Core, now mesh.Time) { c.Heard(now, peer) })
	}
}

func (h host) PullConn(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	return h.n.pullConn(ctx, peer)
}

func (h host) DialFiles(ctx context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	conn, err := h.n.dialPeer(ctx, peer, protoFile)
	if err != nil {
		return nil, err
	}
	h.n.spawn(func() { h.n.runPull(conn) })
	return conn, nil
}

func (h host) Pulling() bool { return h.n.pulls.Running() }

func (h host) UpdateMembers() { h.n.updateMembers() }

func (h host) PullProgress(id uint64, bytes int) {
	h.n.put(func(c *mesh.Core, now mesh.Time) { c.PullProgress(now, id, bytes) })
}

func (h host) PullDone(id uint64, bytes int, took time.Duration) {
	h.n.put(func(c *mesh.Core, now mesh.Time) { c.PullDone(now, id, bytes, took) })
}

func (h host) PullFailed(id uint64) {
	h.n.put(func(c *mesh.Core, now mesh.Time) { c.PullFailed(now, id) })
}

func (h host) Pulled(peer storage.NodeID, err error) { h.n.health.pulled(peer, err) }

func (h host) DialJoin(ctx context.Context, address string, want storage.NodeID) (*tls.Conn, storage.NodeID, error) {
	conn, err := h.n.dialTLS(ctx, address, protoJoin, want)
	if err != nil {
		return nil, storage.NodeID{}, err
	}
	peer, err := peerKey(conn.ConnectionState())
	if err != nil {
		conn.Close()
		return nil, storage.NodeID{}, err
	}
	return conn, peer, nil
}

func (h host) CheckCertificate(peer storage.NodeID, state tls.ConnectionState) error {
	return h.n.checkCertificate(peer, state)
}

func (h host) FoundAt(peer storage.NodeID, address string) { h.n.foundAt(peer, address) }

func (h host) SponsorChanged() {
	h.n.put(func(c *mesh.Core, now mesh.Time) {
		if err := h.n.setSelf(c, now); err != nil {
			h.n.log.Error("state the own sponsor", "err", err)
		}
	})
}

func (h host) WithCore(fn func(c *mesh.Core, now mesh.Time)) { h.n.do(fn) }

func (h host) ListChanged() <-chan struct{} { return h.n.ListChanged() }

func (h host) HasPathTo(peer storage.NodeID) bool { return !h.n.pathTo(peer).Next.IsZero() }

func (h host) IsCarried(peer storage.NodeID) bool { return h.n.IsCarried(peer) }

func (h host) AddressesOf(peer storage.NodeID) []string { return h.n.AddressesOf(peer) }

func (h host) RefusedJoin(address string, err error) { h.n.health.refusedJoin(address, err) }
