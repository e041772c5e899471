package cluster

import (
	"context"
	"io"
	"net"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
)

// Files travel from neighbor to neighbor. If a reader wants a chunk that none of them has yet, those that relay for this
// node are asked to fetch it first.

const (
	// protoWant has the ID of a chunk as its request, and how many nodes may pass that on (1). The response is the
	// byte 1 as soon as the node has the chunk; otherwise it closes the stream.
	protoWant   = "erwik-want"
	maxWantHops = 2
	wantTime    = time.Minute
)

// FetchChunk fetches a missing chunk before all others, and stores it even if the node fetches nothing ahead. It
// returns when the chunk has arrived, when no reachable neighbor has it or can get it, or when ctx ends.
func (n *Node) FetchChunk(ctx context.Context, m storage.MissingChunk) error {
	passed, err := n.ReadChunk(ctx, m, 0)
	if passed != nil {
		_, err = n.cfg.Store.PutMissingChunk(ctx, m.ID, passed)
	}
	return err
}

// ReadChunk is FetchChunk for a reader, who is going to want ahead further chunks of the file. If the node has no room
// for the chunk, it is not stored: passed then has its verified bytes, which must not be changed.
func (n *Node) ReadChunk(ctx context.Context, m storage.MissingChunk, ahead int) (passed []byte, err error) {
	return n.fetchThrough(ctx, m, ahead, n.self, maxWantHops+1)
}

// fetchThrough is ReadChunk with the help of up to hops relays in a row. The node asker is not asked back.
func (n *Node) fetchThrough(ctx context.Context, m storage.MissingChunk, ahead int, asker storage.NodeID, hops byte) ([]byte, error) {
	passed, err := n.files.Read(ctx, m, ahead)
	if err == nil || hops == 0 {
		return passed, err
	}
	for _, relay := range n.relays() {
		if ctx.Err() == nil && relay != asker && n.askToFetch(ctx, relay, m.ID, hops-1) {
			return n.files.Read(ctx, m, ahead)
		}
	}
	return nil, err
}

// relays returns the neighbors that lead to nodes without a link. A thin link cannot afford the handshake.
func (n *Node) relays() (relays []storage.NodeID) {
	for _, id := range n.Reachable() {
		path := n.pathTo(id)
		if !path.Linked && !path.Next.IsZero() && !slices.Contains(relays, path.Next) {
			relays = append(relays, path.Next)
		}
	}
	return slices.DeleteFunc(relays, func(id storage.NodeID) bool { return host{n}.source(id).Thin() })
}

// askToFetch reports whether a neighbor has got a chunk.
func (n *Node) askToFetch(ctx context.Context, relay storage.NodeID, id storage.ChunkID, hops byte) bool {
	conn, err := n.OpenStream(ctx, relay, protoWant)
	if err != nil {
		n.log.Debug("ask a relay for a chunk", "node", relay.Short(), "err", err)
		return false
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	conn.SetDeadline(time.Now().Add(wantTime))
	if _, err := conn.Write(append(id[:], hops)); err != nil {
		return false
	}
	_, err = io.ReadFull(conn, make([]byte, 1))
	return err == nil
}

func (n *Node) serveWant(from storage.NodeID, conn net.Conn) {
	defer conn.Close()
	wants := &n.conns.limitsOf(from).wants
	defer wants.Add(-1)
	if wants.Add(1) > maxWants {
		return
	}
	conn.SetDeadline(time.Now().Add(wantTime))
	var request [len(storage.ChunkID{}) + 1]byte
	if _, err := io.ReadFull(conn, request[:]); err != nil {
		return
	}
	id, hops := storage.ChunkID(request[:]), min(request[len(request)-1], maxWantHops)
	ctx, cancel := context.WithTimeout(n.ctx, wantTime)
	defer cancel()
	m, err := n.cfg.Store.FindMissingChunk(id)
	if err == nil {
		_, err = n.fetchThrough(ctx, m, 0, from, hops)
	}
	if err == nil || n.cfg.Store.HasChunk(id) {
		conn.Write([]byte{1}) // the other node notices a failure
	}
}
