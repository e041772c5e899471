package blob

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net"
	"slices"
	"sync"
	"time"
)

// This file finds out which nodes have which blobs.

// maxListed bounds the IDs of one response. A full store of the smallest objects has a quarter of that.
const maxListed = 1 << 18

// holding is what is known about the blobs of another node.
type holding struct {
	run    uint64
	has    map[ID]bool
	listed time.Time // when it was last asked for all of them
	failed time.Time // when it last did not answer
}

// holdings is safe for concurrent use.
type holdings struct {
	mu     sync.Mutex
	byNode map[Node]*holding
}

// of forgets what a node had before its last start. The caller holds mu.
func (h *holdings) of(peer Peer) *holding {
	if h.byNode == nil {
		h.byNode = map[Node]*holding{}
	}
	known := h.byNode[peer.Node]
	if known == nil || known.run != peer.Run {
		known = &holding{run: peer.Run, has: map[ID]bool{}}
		h.byNode[peer.Node] = known
	}
	return known
}

func (h *holdings) add(peer Peer, id ID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if known := h.of(peer); len(known.has) < maxListed {
		known.has[id] = true
	}
}

func (h *holdings) remove(peer Peer, id ID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.of(peer).has, id)
}

// outdate notes that a node may have got a blob since it last answered.
func (h *holdings) outdate(node Node) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if known := h.byNode[node]; known != nil {
		known.listed = time.Time{}
	}
}

// answered stores the response to a question that was asked at a time.
func (h *holdings) answered(peer Peer, at time.Time, ids []ID, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	known := h.of(peer)
	if err != nil {
		known.failed = time.Now()
		return
	}
	known.has, known.listed, known.failed = make(map[ID]bool, len(ids)), at, time.Time{}
	for _, id := range ids {
		known.has[id] = true
	}
}

// asked returns when a node last answered, and when it last failed to.
func (h *holdings) asked(peer Peer) (listed, failed time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	known := h.of(peer)
	return known.listed, known.failed
}

// find sorts peers into those that have a blob, and those that have not been asked since a time.
func (h *holdings) find(id ID, peers []Peer, since time.Time) (holders, unasked []Peer) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, peer := range peers {
		switch known := h.of(peer); {
		case known.has[id]:
			holders = append(holders, peer)
		case known.listed.Before(since):
			unasked = append(unasked, peer)
		}
	}
	return holders, unasked
}

func (s *Store) serveList(to Node, conn net.Conn) {
	ids, err := s.local()
	if err != nil {
		return
	}
	text, _ := json.Marshal(ids) // cannot fail for texts
	conn.Write([]byte{yes})
	s.send(to, conn, bytes.NewReader(text))
}

// list asks a node which blobs it has. It reports whether the node has answered.
func (s *Store) list(ctx context.Context, peer Peer) bool {
	at := time.Now()
	var ids []ID
	err := s.exchange(ctx, peer.Node, opList, noID, nil, func(content io.Reader) error {
		return json.NewDecoder(io.LimitReader(content, int64(maxListed*(len(noID)+3)))).Decode(&ids)
	})
	s.holdings.answered(peer, at, ids, err)
	return err == nil
}

func nearOnes(peers []Peer) []Peer {
	return slices.DeleteFunc(slices.Clone(peers), func(p Peer) bool { return !p.Near })
}
