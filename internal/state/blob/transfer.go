package blob

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
)

// Stream names the protocol. A request is an operation and an ID, and its response is yes or no.
// Content is one gzip member, which follows the request of opPut, or the yes to opGet and opList.
const Stream = "erwik-blob"

const (
	opHas, opGet, opPut    = 'H', 'G', 'P'
	opList                 = 'L' // with noID; its content is a JSON array of IDs
	noID                ID = "0000000000000000000000000000000000000000000000000000000000000000"
	yes, no                = 'Y', 'N'
	// stallTime ends a transfer that makes no progress.
	stallTime = 2 * time.Minute
)

var errDeclined = errors.New("the node declined")

// Node identifies a member of the mesh.
type Node = storage.NodeID

// Peer is a reachable node that serves [Stream].
type Peer struct {
	Node Node
	Name string
	Run  uint64 // changes when it starts again
	Near bool   // a fast path leads there
	// OtherSite says that it crosses a line between stated sites, which may be metered.
	OtherSite bool
}

// Mesh leads to the stores of other nodes.
type Mesh interface {
	rpc.Mesh
	// Peers returns all but this node, the nearest first.
	Peers() []Peer
	// Away names the members that cannot be reached.
	Away() []string
	// Pace slows the writes to a node down while it lies behind a slow line, so that pages pass.
	Pace(node Node, stream io.Writer) io.Writer
}

// Replicate makes sure that another node has a blob of this node, if any is reachable.
func (s *Store) Replicate(ctx context.Context, id ID) error {
	peers := s.cfg.Mesh.Peers()
	return s.replicate(ctx, id, peers, peers)
}

// ReplicateNearby is Replicate for the nodes to which a fast path leads. It asks only those that are known to have
// the blob whether they still do, because each question takes three round trips.
func (s *Store) ReplicateNearby(ctx context.Context, id ID) error {
	near := nearOnes(s.cfg.Mesh.Peers())
	holders, _ := s.holdings.find(id, near, time.Time{})
	return s.replicate(ctx, id, holders, near)
}

// replicate gives a blob to one of the peers, unless one of those to ask has it.
func (s *Store) replicate(ctx context.Context, id ID, ask, peers []Peer) error {
	for _, peer := range ask {
		if s.exchange(ctx, peer.Node, opHas, id, nil, nil) == nil {
			s.holdings.add(peer, id)
			return nil
		}
	}
	return s.push(ctx, id, peers)
}

// push gives a blob to the first of the peers that takes it.
func (s *Store) push(ctx context.Context, id ID, peers []Peer) error {
	file, _, err := s.openLocal(id)
	if err != nil {
		return err
	}
	defer file.Close()
	for _, peer := range peers {
		if err = s.exchange(ctx, peer.Node, opPut, id, io.NewSectionReader(file, 0, MaxSize), nil); err == nil {
			s.holdings.add(peer, id)
			return nil
		}
		err = fmt.Errorf("copy blob %.12s to node %s: %w", id, peer.Name, err)
	}
	return err
}

// Gather fetches and verifies blobs, so that a backup of this node has them. It returns those that it cannot get.
func (s *Store) Gather(ctx context.Context, pins []Pin) (missing []Pin, err error) {
	has := map[ID]bool{}
	for id := range idsOf(pins) {
		if file, err := s.Get(ctx, id); err == nil {
			has[id] = true
			file.Close()
		}
	}
	missing = slices.DeleteFunc(slices.Clone(pins), func(pin Pin) bool { return has[pin.ID] })
	return missing, errors.Join(ctx.Err(), s.Sweep())
}

// exchange makes one request. content, if not nil, follows it, and take gets what follows the response.
func (s *Store) exchange(ctx context.Context, node Node, op byte, id ID, content io.Reader, take func(io.Reader) error) error {
	stream, err := rpc.Open(ctx, s.cfg.Mesh, node, Stream)
	if err != nil {
		return err
	}
	defer stream.Close()
	conn := progressConn{stream}
	if _, err = conn.Write(append([]byte{op}, id...)); err == nil && content != nil {
		err = s.send(node, conn, content)
	}
	var verdict [1]byte
	if err == nil {
		_, err = io.ReadFull(conn, verdict[:])
	}
	switch {
	case err != nil:
		return err
	case verdict[0] != yes:
		return errDeclined
	case take != nil:
		return receive(conn, take)
	}
	return nil
}

// Serve responds to one request of another node, which notices any failure, and closes the stream.
func (s *Store) Serve(from Node, stream net.Conn) {
	defer stream.Close()
	conn := progressConn{stream}
	var request [1 + 2*sha256.Size]byte
	if _, err := io.ReadFull(conn, request[:]); err != nil {
		return
	}
	op, id := request[0], ID(request[1:])
	if op == opList {
		s.serveList(from, conn)
		return
	}
	if op == opPut && s.accept(from, conn, id) == nil {
		conn.Write([]byte{yes})
		return
	}
	file, _, err := s.openLocal(id)
	if err != nil {
		conn.Write([]byte{no})
		return
	}
	defer file.Close()
	conn.Write([]byte{yes})
	if op == opGet {
		s.holdings.outdate(from)
		defer s.countIfFar(&s.farOut, from)()
		s.send(from, conn, file)
	}
}

// accept stores the content of opPut, and remembers that its sender has it too.
func (s *Store) accept(from Node, conn net.Conn, id ID) error {
	for _, peer := range s.cfg.Mesh.Peers() {
		if peer.Node == from {
			s.holdings.add(peer, id)
		}
	}
	return receive(conn, func(content io.Reader) error {
		_, err := s.put(content, id)
		return err
	})
}

// countIfFar counts a transfer with a node to which no fast path leads, until done is called.
func (s *Store) countIfFar(count *atomic.Int64, node Node) (done func()) {
	if !slices.ContainsFunc(s.cfg.Mesh.Peers(), func(p Peer) bool { return p.Node == node && !p.Near }) {
		return func() {}
	}
	count.Add(1)
	return func() { count.Add(-1) }
}

// send paces above conn, so that the pauses do not count as a stall.
func (s *Store) send(to Node, conn net.Conn, content io.Reader) error {
	buffer := bufio.NewWriter(s.cfg.Mesh.Pace(to, conn))
	zip, _ := gzip.NewWriterLevel(buffer, gzip.BestSpeed) // the level is valid
	_, err := io.Copy(zip, content)
	return cmp.Or(err, zip.Close(), buffer.Flush())
}

func receive(from io.Reader, take func(io.Reader) error) error {
	zip, err := gzip.NewReader(from)
	if err != nil {
		return err
	}
	zip.Multistream(false)
	return take(zip)
}

// progressConn fails when a single read or write stalls.
type progressConn struct{ net.Conn }

func (c progressConn) Read(p []byte) (int, error) {
	c.SetReadDeadline(time.Now().Add(stallTime))
	return c.Conn.Read(p)
}

func (c progressConn) Write(p []byte) (int, error) {
	c.SetWriteDeadline(time.Now().Add(stallTime))
	return c.Conn.Write(p)
}
