package cluster

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/storage"
)

// The names of the streams that every release serves.
const (
	// StreamCalls follows the fastest path, and relays can read it. Its handler gets no node ID.
	StreamCalls  = protoCall
	StreamQuorum = protoQuorum
)

// StreamHandler takes over a stream that a member has opened, and must close it.
type StreamHandler func(from storage.NodeID, conn net.Conn)

// reach says how the streams of a protocol get to their node.
type reach int

const (
	noStream      reach = iota // the protocol dials for itself
	neighborsOnly              // never relayed: the data is stored and forwarded
	linkOrTunnel               // as endToEnd, but only for the mesh itself
	hopByHop                   // along the fastest path; relays see the bytes
	endToEnd                   // over the own link, or else in a tunnel that relays cannot read
)

// protocol describes one application protocol of the mesh's TLS connections.
type protocol struct {
	reach reach
	// minOpenTime is the deadline for opening a stream over a path without cost. It is short where
	// the caller can try another node.
	minOpenTime time.Duration
	// serve owns the connection. It may return before the connection ends.
	serve func(peer storage.NodeID, conn *tls.Conn) error
}

// protocols is the registry of a node's protocols, by their ALPN names.
type protocols struct {
	mu       sync.RWMutex
	byName   map[string]protocol
	handlers map[string]StreamHandler
}

func (n *Node) initProtocols() {
	routed := func(name string) func(storage.NodeID, *tls.Conn) error {
		return func(_ storage.NodeID, conn *tls.Conn) error { return n.serveRouted(conn, name) }
	}
	n.protocols.handlers = map[string]StreamHandler{protoGreeting: n.serveGreeting, protoLines: n.serveLines, protoWant: n.serveWant}
	n.protocols.byName = map[string]protocol{
		protoLink:   {serve: func(peer storage.NodeID, conn *tls.Conn) error { return n.hub.Accept(peer, conn) }},
		protoJoin:   {serve: func(peer storage.NodeID, conn *tls.Conn) error { return n.joiner.Serve(conn, peer) }},
		protoBack:   {serve: n.acceptDialBack},
		protoPull:   {neighborsOnly, handshakeTime, n.acceptPull},
		protoFile:   {linkOrTunnel, handshakeTime, n.acceptFilePull},
		protoTunnel: {hopByHop, handshakeTime, routed(protoTunnel)},
		protoCall:   {hopByHop, 2 * time.Second, routed(protoCall)},
		protoQuorum: n.featureProtocol(protoQuorum),

		protoGreeting: n.featureProtocol(protoGreeting),
		protoLines:    n.featureProtocol(protoLines),
		protoWant:     n.featureProtocol(protoWant),
	}
}

func (n *Node) featureProtocol(name string) protocol {
	return protocol{endToEnd, handshakeTime, func(peer storage.NodeID, conn *tls.Conn) error { return n.deliver(name, peer, conn) }}
}

// protocol returns the zero value for an unknown name.
func (n *Node) protocol(name string) protocol {
	n.protocols.mu.RLock()
	defer n.protocols.mu.RUnlock()
	return n.protocols.byName[name]
}

func (n *Node) speaks(name string) bool { return n.protocol(name).serve != nil }

// maxStreamName is the length of a protocol's name in bytes.
const maxStreamName = 32

// HandleStream registers a protocol, such as "erwik-broker", and replaces an earlier handler of it. Both
// ends of its streams prove their keys to each other, and relays can neither read nor need to know it.
func (n *Node) HandleStream(name string, handle StreamHandler) error {
	if !strings.HasPrefix(name, "erwik-") || len(name) > maxStreamName {
		return fmt.Errorf("stream %q: want erwik-NAME, with at most %d bytes", name, maxStreamName)
	}
	p := &n.protocols
	p.mu.Lock()
	defer p.mu.Unlock()
	if known, found := p.byName[name]; !found {
		p.byName[name] = n.featureProtocol(name)
	} else if known.reach != endToEnd && name != StreamCalls {
		return fmt.Errorf("stream %q: the mesh itself uses this name", name)
	}
	p.handlers[name] = handle
	return nil
}

// OpenStream connects to another node's handler of a protocol that this node has registered too: by a
// dial, a dial-back or relays. Its deadline follows the cost of the path. ctx bounds only the opening.
func (n *Node) OpenStream(ctx context.Context, node storage.NodeID, name string) (net.Conn, error) {
	if n.protocol(name).reach != endToEnd && name != StreamCalls {
		return nil, fmt.Errorf("stream %q is not registered", name)
	}
	conn, err := n.openStream(ctx, node, name)
	if err != nil {
		return nil, err
	}
	return conn, nil
}

// serveStream serves a connection that peer has opened, or has asked for.
func (n *Node) serveStream(peer storage.NodeID, conn *tls.Conn, name string) error {
	p := n.protocol(name)
	if p.reach != noStream {
		n.neighbor(peer).own(conn)
	}
	return p.serve(peer, conn)
}

// deliver passes a stream to the handler of its protocol.
func (n *Node) deliver(name string, from storage.NodeID, conn net.Conn) error {
	n.protocols.mu.RLock()
	handle := n.protocols.handlers[name]
	n.protocols.mu.RUnlock()
	if handle == nil {
		return errors.Join(fmt.Errorf("cluster: protocol %q is not served", name), conn.Close())
	}
	handle(from, conn)
	return nil
}
