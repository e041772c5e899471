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
	"io/fs"
	"net"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
)

// Stream names the protocol. A request is an operation and an ID, and its response is yes or no.
// Content is one gzip member, which follows the request of opPut, or the yes to opGet.
const Stream = "erwik-blob"

const (
	opHas, opGet, opPut = 'H', 'G', 'P'
	yes, no             = 'Y', 'N'
	// stallTime ends a transfer that makes no progress.
	stallTime = 2 * time.Minute
)

var errDeclined = errors.New("the node declined")

// Node identifies a member of the mesh.
type Node = storage.NodeID

// Mesh leads to the stores of other nodes.
type Mesh interface {
	// Peers returns the reachable nodes that serve [Stream], without this one, the nearest first.
	Peers() []Node
	OpenStream(ctx context.Context, node Node, name string) (net.Conn, error)
}

// Get opens a verified blob, which it first fetches if this node has no intact copy.
func (s *Store) Get(ctx context.Context, id ID) (*os.File, error) {
	if !id.Valid() {
		return nil, fmt.Errorf("%.80q is not the ID of a blob", id)
	}
	if file, err := s.openLocal(id); err == nil {
		return file, nil
	}
	failure := fmt.Errorf("%w %.12s", ErrMissing, id)
	for _, node := range s.cfg.Mesh.Peers() {
		if err := s.ask(ctx, node, opGet, id, nil); err == nil {
			return s.openLocal(id)
		} else if !errors.Is(err, errDeclined) {
			failure = fmt.Errorf("fetch blob %.12s: %w", id, err)
		}
	}
	return nil, failure
}

// Replicate makes sure that another node has a blob of this node, if any is reachable.
func (s *Store) Replicate(ctx context.Context, id ID) error {
	_, err := s.replicate(ctx, id, s.cfg.Mesh.Peers())
	return err
}

func (s *Store) replicate(ctx context.Context, id ID, peers []Node) (Node, error) {
	file, err := s.openLocal(id)
	if err != nil {
		return Node{}, err
	}
	defer file.Close()
	for _, op := range []byte{opHas, opPut} {
		for _, node := range peers {
			if err = s.ask(ctx, node, op, id, io.NewSectionReader(file, 0, MaxSize)); err == nil {
				return node, nil
			}
			err = fmt.Errorf("copy blob %.12s to node %s: %w", id, node.Short(), err)
		}
	}
	return Node{}, err
}

// Repair replicates this node's pinned blobs. It sends nothing while their known copies stay reachable.
func (s *Store) Repair(ctx context.Context) error {
	s.repairing.Lock()
	defer s.repairing.Unlock()
	ids, failure := s.cfg.Pinned()
	peers, copies := s.cfg.Mesh.Peers(), make(map[ID]Node)
	for _, id := range ids {
		if copies[id] = s.copies[id]; len(peers) == 0 || slices.Contains(peers, copies[id]) {
			continue
		}
		var err error
		if copies[id], err = s.replicate(ctx, id, peers); !errors.Is(err, fs.ErrNotExist) {
			failure = errors.Join(failure, err)
		}
	}
	s.copies = copies
	return failure
}

// Gather fetches all pinned blobs, so that a backup of this node has them. It counts those that it cannot get.
func (s *Store) Gather(ctx context.Context) (missing int, err error) {
	ids, err := s.cfg.Pinned()
	for _, id := range ids {
		if file, err := s.Get(ctx, id); err != nil {
			missing++
		} else {
			file.Close()
		}
	}
	return missing, errors.Join(err, s.Sweep())
}

func (s *Store) ask(ctx context.Context, node Node, op byte, id ID, content io.Reader) error {
	stream, err := s.cfg.Mesh.OpenStream(ctx, node, Stream)
	if err != nil {
		return err
	}
	defer stream.Close()
	defer context.AfterFunc(ctx, func() { stream.Close() })()
	conn := progressConn{stream}
	if _, err = conn.Write(append([]byte{op}, id...)); err == nil && op == opPut {
		err = send(conn, content)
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
	case op == opGet:
		return s.receive(conn, id)
	}
	return nil
}

// Serve responds to one request of another node, which notices any failure, and closes the stream.
func (s *Store) Serve(_ Node, stream net.Conn) {
	defer stream.Close()
	conn := progressConn{stream}
	var request [1 + 2*sha256.Size]byte
	if _, err := io.ReadFull(conn, request[:]); err != nil {
		return
	}
	op, id := request[0], ID(request[1:])
	if op == opPut && s.receive(conn, id) == nil {
		conn.Write([]byte{yes})
		return
	}
	file, err := s.openLocal(id)
	if err != nil {
		conn.Write([]byte{no})
		return
	}
	defer file.Close()
	if conn.Write([]byte{yes}); op == opGet {
		send(conn, file)
	}
}

func send(to io.Writer, content io.Reader) error {
	buffer := bufio.NewWriter(to)
	zip, _ := gzip.NewWriterLevel(buffer, gzip.BestSpeed) // the level is valid
	_, err := io.Copy(zip, content)
	return cmp.Or(err, zip.Close(), buffer.Flush())
}

func (s *Store) receive(from io.Reader, id ID) error {
	zip, err := gzip.NewReader(from)
	if err == nil {
		zip.Multistream(false)
		_, err = s.put(zip, id)
	}
	return err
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
