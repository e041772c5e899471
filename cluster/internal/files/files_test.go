package files

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

func openStore(t *testing.T, name string) *storage.Store {
	t.Helper()
	s, err := storage.Open(storage.Config{Dir: "/data", FS: vfs.NewMem(), Name: name})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func someBytes(seed byte, n int) []byte {
	b := make([]byte, n)
	rand.NewChaCha8([32]byte{seed}).Read(b)
	return b
}

// saveChunk saves a file of one chunk.
func saveChunk(t *testing.T, s *storage.Store, data []byte) (storage.Record, storage.MissingChunk) {
	t.Helper()
	u, err := s.Upload(t.Context(), bytes.NewReader(data), storage.MaxFile)
	if err != nil {
		t.Fatal(err)
	}
	manifest := u.Manifest()
	made, err := s.Save(t.Context(), storage.Draft{Kind: storage.KindFile, Path: "x.bin", Content: manifest.Encode(), Author: storage.Ident{Name: "Ann"}})
	if err = errors.Join(err, u.Release()); err != nil {
		t.Fatal(err)
	}
	return storage.Record{Commit: made[0], Content: manifest.Encode()}, storage.MissingChunk{ID: manifest.Chunks[0], Size: len(data)}
}

func serve(t *testing.T, s *storage.Store) map[byte]pullconn.Handler {
	return map[byte]pullconn.Handler{pullconn.FramePiece: NewServer(t.Context(), s).ServePiece}
}

// testNode has the neighbors that a test gives it.
type testNode struct {
	*pullconntest.Node
	store     *storage.Store
	neighbors []mesh.NeighborInfo
	conns     map[storage.NodeID]*pullconn.Conn
}

func newTestNode(t *testing.T) *testNode {
	store := openStore(t, "victim")
	return &testNode{Node: pullconntest.NewNode(t), store: store, conns: map[storage.NodeID]*pullconn.Conn{}}
}

func (n *testNode) Neighbors() []mesh.NeighborInfo { return n.neighbors }
func (n *testNode) Pulling() bool                  { return false }

func (n *testNode) PullConn(_ context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	return n.conns[peer], nil
}

func (n *testNode) DialFiles(_ context.Context, peer storage.NodeID) (*pullconn.Conn, error) {
	return n.conns[peer], nil
}

// receive stores a commit of another node.
func (n *testNode) receive(t *testing.T, from *storage.Store, commit storage.Record) {
	t.Helper()
	if err := n.store.Admit(t.Context(), from.Node(), from.Name()); err != nil {
		t.Fatal(err)
	}
	got, err := n.store.Receive(t.Context(), []storage.Record{commit})
	if err != nil || got.Accepted != 1 {
		t.Fatalf("%+v, %v", got, err)
	}
}

// TestWrongPieces: wrong answers of a neighbor are counted, and the chunk comes from
// another neighbor.
func TestWrongPieces(t *testing.T) {
	data := someBytes(5, 100_000)
	good := func(size int, b []byte) []byte {
		return append(binary.BigEndian.AppendUint32([]byte{pullconn.EndComplete}, uint32(size)), b...)
	}
	wrong := bytes.Clone(data)
	wrong[9] ^= 1
	for name, c := range map[string]struct {
		answer func(p pullconntest.Raw, id uint64)
		err    error
		count  string
	}{
		"other bytes":        {func(p pullconntest.Raw, id uint64) { p.Send(pullconn.FrameEnd, id, good(len(wrong), wrong)) }, errWrongBytes, "file_bytes"},
		"a chunk of no size": {func(p pullconntest.Raw, id uint64) { p.Send(pullconn.FrameEnd, id, good(0, wrong)) }, errWrongSize, ""},
		"a larger chunk":     {func(p pullconntest.Raw, id uint64) { p.Send(pullconn.FrameEnd, id, good(1<<30, wrong)) }, errWrongSize, ""},
		"more than asked for": {func(p pullconntest.Raw, id uint64) {
			p.Send(pullconn.FrameEnd, id, good(len(data), make([]byte, pullconn.MaxPiece)))
		}, errPiece, "file_piece"},
		"nothing":  {func(p pullconntest.Raw, id uint64) { p.Send(pullconn.FrameEnd, id, good(len(data), nil)) }, errPiece, "file_piece"},
		"not here": {func(p pullconntest.Raw, id uint64) { p.Send(pullconn.FrameEnd, id, []byte{endAbsent}) }, errAbsent, ""},
		"a frame of 4 GiB": {func(p pullconntest.Raw, id uint64) {
			p.Write([]byte{255, 255, 255, 255, pullconn.FrameEnd, 0, 0, 0, 0, 0, 0, 0, 1})
		}, pullconn.ErrClosed, "pull_frame"},
	} {
		t.Run(name, func(t *testing.T) {
			source, n := openStore(t, "source"), newTestNode(t)
			commit, missing := saveChunk(t, source, data)
			f := NewFetcher(t.Context(), n.store, n, slog.New(slog.DiscardHandler))
			liar := storage.NodeID{1}
			n.conns[liar] = n.DialRaw(t, true, c.answer)
			f.peer(liar).length[healthyQueue] = len(data)
			err := f.fetchChunk(t.Context(), healthyQueue, missing, liar)
			if !errors.Is(err, c.err) {
				t.Errorf("got %v, want %v", err, c.err)
			}
			if c.count != "" && n.Counted(c.count) == 0 {
				t.Errorf("nothing is counted as %s", c.count)
			}
			if n.store.HasChunk(missing.ID) || n.store.PartSize(missing.ID) != 0 {
				t.Error("something is kept")
			}
			f.record(healthyQueue, missing, liar, err)

			n.conns[source.Node()] = n.DialServer(t, true, serve(t, source))
			n.neighbors = []mesh.NeighborInfo{{ID: source.Node(), State: "up"}}
			n.receive(t, source, commit)
			f.Start(n.Spawn)
			if err := f.Fetch(t.Context(), missing); err != nil {
				t.Fatal(err)
			}
			got := make([]byte, len(data))
			_, _, err = n.store.ReadChunkAt(missing.ID, 0, got)
			if err != nil || !bytes.Equal(got, data) {
				t.Errorf("the chunk has other bytes: %v", err)
			}
			timing.Eventually(t, "no file is missing", func() error {
				if lacking := n.store.Stats().Incomplete; lacking != 0 {
					return fmt.Errorf("%d are", lacking)
				}
				return nil
			})
		})
	}
}

// TestBadPieceRequests: malformed requests are refused, and the connection stays
// open.
func TestBadPieceRequests(t *testing.T) {
	source, data := openStore(t, "source"), someBytes(6, 5000)
	_, chunk := saveChunk(t, source, data)
	handlers := serve(t, source)
	handlers[pullconn.FrameLocate] = func(*pullconn.Request) ([]byte, error) { return nil, nil }
	conn := pullconntest.NewNode(t).DialServer(t, true, handlers)
	for name, body := range map[string][]byte{
		"short": {1}, "of no length": make([]byte, pieceRequest),
		"far out":   append(append([]byte{}, chunk.ID[:]...), 255, 255, 255, 255, 0, 0, 0, 1),
		"too long":  append(append([]byte{}, chunk.ID[:]...), 0, 0, 0, 0, 255, 255, 255, 255),
		"elsewhere": append([]byte("../../../../../../../etc/passwd\x00"), 0, 0, 0, 0, 0, 0, 0, 9),
	} {
		asked, err := conn.Ask(pullconn.FramePiece, body)
		if err != nil {
			t.Fatal(err)
		}
		f, err := asked.Await(t.Context(), nil)
		asked.Forget()
		if err != nil || len(f.Body) == 0 || f.Body[0] == pullconn.EndComplete {
			t.Errorf("%s: %v, %q", name, err, f.Body)
		}
	}
	err := askPiece(t.Context(), conn, chunk.ID, 1000, 9000, func(got []byte, size int64) error {
		if size != 5000 || !bytes.Equal(got, data[1000:]) {
			t.Errorf("%d bytes of %d", len(got), size)
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
	if _, err := conn.Ask(pullconn.FrameLocate, nil); err != nil {
		t.Fatal(err)
	}
	<-conn.Done() // other frames close a connection for files
}

// TestPieceLengths: the length of pieces adapts to their time, within its limits.
func TestPieceLengths(t *testing.T) {
	length := pieceHealthy
	for range 20 {
		length = nextLength(healthyQueue, length, length, 0)
	}
	if length != pullconn.MaxPiece {
		t.Errorf("quick ones: %d", length)
	}
	for range 20 {
		length = nextLength(healthyQueue, length, length, 2*longPiece)
	}
	if length != minHealthy {
		t.Errorf("long ones: %d", length)
	}
	if got := nextLength(slowQueue, minSlow, minSlow, 0); got != 2*minSlow {
		t.Errorf("slow and quick: %d", got)
	}
	if got := nextLength(slowQueue, 4096, 4096, 20*slowPiece); got != minSlow {
		t.Errorf("slow and long: %d", got)
	}
}
