package cluster

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// ServeCalls is [Node.HandleStream] for [StreamCalls].
func (n *Node) ServeCalls(serve func(net.Conn)) {
	_ = n.HandleStream(StreamCalls, func(_ storage.NodeID, conn net.Conn) { serve(conn) }) // the name is valid
}

// DialNode opens a connection to the services of another node: directly, or over the nodes on the
// fastest path. It sets its own deadline, which follows the cost of the link.
func (n *Node) DialNode(ctx context.Context, node storage.NodeID) (net.Conn, error) {
	return n.OpenStream(ctx, node, protoCall)
}

// routeHeader begins a routed stream: its destination, and how many nodes may still relay it.
func routeHeader(node storage.NodeID, hops byte) []byte { return append(node[:], hops) }

// openRouted opens a stream to the next node on the fastest path, which relays it if necessary.
func (n *Node) openRouted(ctx context.Context, node storage.NodeID, proto string, hops byte) (*tls.Conn, error) {
	next := nextHop(n.pathTo(node), node, hops)
	if next.IsZero() {
		return nil, fmt.Errorf("open %s to node %s: no path leads there", proto, node.Short())
	}
	conn, err := n.openDirect(ctx, next, proto)
	if err != nil {
		return nil, err
	}
	if proto == protoCall {
		probeWhileSilent(conn, n.pathTo(next).LinkCost)
	}
	if _, err := conn.Write(routeHeader(node, hops)); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// probeWhileSilent makes TCP notice soon that the far end has forgotten a stream. A relay that gives up closes with
// unread data, and so with a reset, which TCP sends only once. A short cut can swallow that, and spare the link.
// Other protocols have deadlines or pings, but a call waits for as long as its service may work.
func probeWhileSilent(conn *tls.Conn, cost time.Duration) {
	counted, ok := conn.NetConn().(*countedConn)
	if !ok || counted.segments.socket == nil {
		return
	}
	every := min(callKeepAlive+2*handshakeCosts*cost, meshKeepAlive)
	// If this fails, the rare probes of all streams remain.
	_ = counted.segments.socket.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: every, Interval: every})
}

// nextHop breaks routing loops. Each node knows the present cost only of its own links, so the neighbors of a busy
// node can each take another for the faster way. A stream that has used half of its hops takes any direct link.
func nextHop(path mesh.Path, node storage.NodeID, hops byte) storage.NodeID {
	if path.Linked && hops <= maxHops/2 {
		return node
	}
	return path.Next
}

// serveRouted reads the destination of a stream, and serves or relays it.
func (n *Node) serveRouted(conn *tls.Conn, proto string) error {
	var header [len(storage.NodeID{}) + 1]byte
	if err := readPreamble(conn, header[:]); err != nil {
		return err
	}
	switch node, hops := storage.NodeID(header[:]), header[len(header)-1]; {
	case node != n.self:
		return n.relay(conn, node, proto, hops)
	case proto == protoTunnel:
		return n.serveTunnel(conn)
	}
	return n.deliver(proto, storage.NodeID{}, conn)
}

// relay copies between conn and the next node until one of them closes.
func (n *Node) relay(conn net.Conn, node storage.NodeID, proto string, hops byte) error {
	defer conn.Close()
	defer n.relayed.Add(-1)
	if n.relayed.Add(1) > maxRelayed || hops == 0 || hops > maxHops {
		return fmt.Errorf("relay %s to node %s: too many connections or nodes on the way", proto, node.Short())
	}
	further, err := n.openRouted(n.ctx, node, proto, hops-1)
	if err != nil {
		return err
	}
	var copying sync.WaitGroup
	for _, way := range [][2]net.Conn{{conn, further}, {further, conn}} {
		copying.Go(func() {
			io.Copy(way[1], way[0])
			conn.Close() // the other direction ends, too
			further.Close()
		})
	}
	copying.Wait()
	return nil
}

// openTunnel runs a TLS handshake with node inside a routed stream, so that both ends prove their
// keys to each other and not merely to the relays.
func (n *Node) openTunnel(ctx context.Context, node storage.NodeID, proto string, cost time.Duration) (*tls.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, n.protocol(proto).openTime(cost))
	defer cancel()
	outer, err := n.openStream(ctx, node, protoTunnel)
	if err != nil {
		return nil, err
	}
	inner := tls.Client(outer, n.clientTLS(proto, node))
	if err := inner.HandshakeContext(ctx); err != nil {
		outer.Close()
		return nil, fmt.Errorf("open %s to node %s through relays: %w", proto, node.Short(), err)
	}
	return inner, nil
}

// serveTunnel is the other end of openTunnel.
func (n *Node) serveTunnel(outer net.Conn) error {
	ctx, cancel := context.WithTimeout(n.ctx, maxOpenTime)
	defer cancel()
	inner := tls.Server(outer, &tls.Config{MinVersion: tls.VersionTLS13, GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		for _, proto := range hello.SupportedProtos {
			if reach := n.protocol(proto).reach; reach == endToEnd || reach == linkOrTunnel {
				return n.serverTLS(proto), nil
			}
		}
		return nil, errors.New("cluster: this protocol does not run in tunnels")
	}})
	if err := inner.HandshakeContext(ctx); err != nil {
		return errors.Join(err, outer.Close())
	}
	return n.serve(inner, inner.ConnectionState().NegotiatedProtocol)
}
