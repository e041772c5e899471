package files

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

func openStore(t *testing.T, name string) *storage.Store {
	t.Helper()
	return openStoreOn(t, vfs.NewMem(), name)
}

func openStoreOn(t *testing.T, disk vfs.FS, name string) *storage.Store {
	t.Helper()
	s, err := storage.Open(storage.Config{Dir: "/data", FS: disk, Name: name})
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
	made, err := s.Save(t.Context(), storage.Draft{Kind: storage.KindFile, Path: manifest.Chunks[0].String() + ".bin", Content: manifest.Encode(), Author: storage.Ident{Name: "Ann"}})
	if err = errors.Join(err, u.Release()); err != nil {
		t.Fatal(err)
	}
	return storage.Record{Commit: made[0], Content: manifest.Encode()}, storage.MissingChunk{ID: manifest.Chunks[0], Size: len(data)}
}

func serve(t *testing.T, s *storage.Store) map[byte]pullconn.Handler {
	return map[byte]pullconn.Handler{pullconn.FramePiece: NewServer(t.Context(), s).ServePiece}
}

// TestWrongPieces: wrong answers of a neighbor are counted, and the chunk comes from
// another neighbor.
func TestWrongPieces(t *testing.T) {
	data := someBytes(5, splitPiece) // one request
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
			holder, n := openStore(t, "source"), newTestNode(t)
			commit, missing := saveChunk(t, holder, data)
			n.receive(t, holder, commit)
			n.addNeighbor(routing.Source{}, func() *pullconn.Conn { return n.DialRaw(t, true, c.answer) })
			n.start()
			if _, err := n.fetcher.Read(t.Context(), missing, 0); !errors.Is(err, errUnavailable) {
				t.Errorf("the reader got %v", err)
			}
			if err := errors.Join(n.failed()...); !errors.Is(err, c.err) {
				t.Errorf("got %v, want %v", err, c.err)
			}
			if c.count != "" && n.Counted(c.count) == 0 {
				t.Errorf("nothing is counted as %s", c.count)
			}
			if n.store.HasChunk(missing.ID) || n.store.PartSize(missing.ID) != 0 {
				t.Error("something is kept")
			}

			n.addNeighbor(routing.Source{}, func() *pullconn.Conn { return n.DialServer(t, true, serve(t, holder)) })
			if _, err := n.fetcher.Read(t.Context(), missing, 0); err != nil {
				t.Fatal(err)
			}
			got := make([]byte, len(data))
			_, _, err := n.store.ReadChunkAt(missing.ID, 0, got)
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
	call, err := askPiece(conn, chunk.ID, 1000, 9000)
	if err != nil {
		t.Fatal(err)
	}
	if got, size, err := awaitPiece(t.Context(), call, 9000); err != nil || size != 5000 || !bytes.Equal(got, data[1000:]) {
		t.Errorf("%d bytes of %d: %v", len(got), size, err)
	}
	if _, err := conn.Ask(pullconn.FrameLocate, nil); err != nil {
		t.Fatal(err)
	}
	<-conn.Done() // other frames close a connection for files
}

// TestPieceLengths: the length of pieces adapts to their time, within its limits.
func TestPieceLengths(t *testing.T) {
	now := time.Unix(0, 0)
	pass := func(w *window, pieces int, each time.Duration) {
		for range pieces {
			r := w.reserve(w.pieceLength())
			w.sending(now, &r)
			now = now.Add(each)
			w.arrived(now, r)
			w.release(r)
		}
	}
	w := newWindow(routing.Source{}, pipelinedRequests)
	if pass(&w, 100, 0); w.pieceLength() != pullconn.MaxPiece || w.size != maxWindow {
		t.Errorf("quick ones: %d of %d", w.pieceLength(), w.size)
	}
	if pass(&w, 20, 5*time.Second); w.size != minWindow {
		t.Errorf("long ones: %d", w.size)
	}
	w = newWindow(routing.Source{Slow: true}, sharedRequests)
	if pass(&w, 1, 0); w.pieceLength() != 2*minPiece {
		t.Errorf("slow and quick: %d", w.pieceLength())
	}
	pass(&w, 10, 0)
	if pass(&w, 1, 20*thinTime); w.pieceLength() != minPiece {
		t.Errorf("slow and long: %d", w.pieceLength())
	}
}
