package cluster

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/storage"
)

// A node that cannot dial a neighbor asks it, by a signal on their link, to open the connection.
// A signal is its type, the key of the request, and a text. Unknown types are ignored.
const (
	signalDialBack = 1 // the text is the protocol
	signalFailed   = 2 // the text is the reason

	dialBackKeySize = 16
)

// dialBackID names a request for a dial-back.
type dialBackID struct {
	peer storage.NodeID
	key  [dialBackKeySize]byte
}

func (id dialBackID) signal(kind byte, text string) []byte {
	return slices.Concat([]byte{kind}, id.key[:], []byte(text[:min(len(text), maxTrouble)]))
}

type dialBackResult struct {
	conn *tls.Conn
	err  error
}

// dialBacks holds the open requests of this node. maxOpening bounds them.
type dialBacks struct {
	mu      sync.Mutex
	waiting map[dialBackID]chan dialBackResult
}

// begin opens a request. The caller must resolve it, or receive its result.
func (b *dialBacks) begin(peer storage.NodeID) (dialBackID, <-chan dialBackResult) {
	id, result := dialBackID{peer: peer}, make(chan dialBackResult, 1)
	rand.Read(id.key[:])
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.waiting == nil {
		b.waiting = make(map[dialBackID]chan dialBackResult)
	}
	b.waiting[id] = result
	return id, result
}

// resolve ends a request, and reports whether it was still open.
func (b *dialBacks) resolve(id dialBackID, result dialBackResult) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	waiter, open := b.waiting[id]
	if open {
		delete(b.waiting, id)
		waiter <- result
	}
	return open
}

// expects reports whether a request to peer is open.
func (b *dialBacks) expects(peer storage.NodeID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id := range b.waiting {
		if id.peer == peer {
			return true
		}
	}
	return false
}

// requestDialBack asks a neighbor to connect to this node and to serve proto on that connection.
func (n *Node) requestDialBack(ctx context.Context, peer storage.NodeID, proto string) (*tls.Conn, error) {
	id, result := n.dialBacks.begin(peer)
	defer context.AfterFunc(ctx, func() { n.dialBacks.resolve(id, dialBackResult{err: ctx.Err()}) })()
	if err := n.hub.Signal(peer, id.signal(signalDialBack, proto)); err != nil {
		n.dialBacks.resolve(id, dialBackResult{err: err})
	}
	r := <-result
	if r.err != nil {
		return nil, fmt.Errorf("request dial-back: %w", r.err)
	}
	return r.conn, nil
}

// acceptDialBack gives a connection to the request that it answers.
func (n *Node) acceptDialBack(peer storage.NodeID, conn *tls.Conn) error {
	id := dialBackID{peer: peer}
	if err := readPreamble(conn, id.key[:]); err != nil {
		return err
	}
	if !n.dialBacks.resolve(id, dialBackResult{conn: conn}) {
		return conn.Close()
	}
	return nil
}

// readPreamble reads the first bytes of a connection, or closes it.
func readPreamble(conn *tls.Conn, preamble []byte) error {
	conn.SetReadDeadline(time.Now().Add(handshakeTime))
	if _, err := io.ReadFull(conn, preamble); err != nil {
		return errors.Join(err, conn.Close())
	}
	return conn.SetReadDeadline(time.Time{})
}

// Signal implements link.Handler.
func (n *Node) Signal(peer storage.NodeID, message []byte) {
	if len(message) < 1+dialBackKeySize || len(message) > 1+dialBackKeySize+maxTrouble {
		n.count("signal")
		return
	}
	id, text := dialBackID{peer, [dialBackKeySize]byte(message[1:])}, string(message[1+dialBackKeySize:])
	switch message[0] {
	case signalFailed:
		n.dialBacks.resolve(id, dialBackResult{err: fmt.Errorf("the node reports %q", text)})
	case signalDialBack:
		n.serveDialBack(id, text)
	}
}

// serveDialBack starts to connect to the neighbor that asked for it, or tells it why not.
func (n *Node) serveDialBack(id dialBackID, proto string) {
	refuse := func(err error) {
		_ = n.hub.Signal(id.peer, id.signal(signalFailed, err.Error())) // without it, the request times out
	}
	if n.protocol(proto).reach == noStream {
		refuse(errors.New("unknown protocol"))
		return
	}
	nb := n.neighbor(id.peer)
	select {
	case nb.dialing <- struct{}{}:
	default:
		n.count("dial_back_flood")
		refuse(errors.New("too many dial-backs at once"))
		return
	}
	n.spawn(func() {
		if proto == protoPull && n.sharesPull(id.peer) {
			done, running := n.conns.beginPullDial(id.peer)
			if running != nil { // the neighbor will use the connection that this node is opening
				<-nb.dialing
				return
			}
			defer done()
			ctx, stop := n.untilPull(nb.ctx, id.peer)
			defer stop()
			context.AfterFunc(ctx, done)
		}
		conn, err := n.dialBack(nb.ctx, id.peer, protoBack, id.key[:])
		<-nb.dialing
		if err != nil {
			refuse(err)
		} else if err := n.serveStream(id.peer, conn, proto); err != nil {
			n.log.Debug("dial-back", "node", id.peer.Short(), "err", err)
		}
	})
}

// dialBack connects to a neighbor and sends a preamble. As the port does, it serves only members:
// a link may stand before the admission arrives.
func (n *Node) dialBack(ctx context.Context, peer storage.NodeID, proto string, preamble []byte) (*tls.Conn, error) {
	if !n.awaitAdmission(peer) {
		return nil, errNotAdmitted
	}
	conn, err := n.dialAny(ctx, peer, n.AddressesOf(peer), proto, func() {})
	if err != nil {
		return nil, err
	}
	if _, err := conn.Write(preamble); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}
