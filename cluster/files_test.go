package cluster

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// saveFile saves a file with these bytes.
func saveFile(t testing.TB, s *storage.Store, path string, data []byte) *storage.Commit {
	t.Helper()
	u, err := s.Upload(t.Context(), bytes.NewReader(data), storage.MaxFile)
	if err != nil {
		t.Fatal(err)
	}
	made, err := s.Save(t.Context(), storage.Draft{Kind: storage.KindFile, Path: path, Content: u.Manifest().Encode(), Author: storage.Ident{Name: "Ann"}})
	if err = errors.Join(err, u.Release()); err != nil {
		t.Fatal(err)
	}
	return made[0]
}

func someBytes(seed byte, n int) []byte {
	b := make([]byte, n)
	x := uint32(seed) + 1
	for i := range b {
		x = x*1664525 + 1013904223
		b[i] = byte(x >> 24)
	}
	return b
}

// readFile reads a complete file.
func readFile(s *storage.Store, h storage.Hash) ([]byte, error) {
	text, err := s.Content(h)
	if err != nil {
		return nil, err
	}
	m, err := storage.ParseManifest(text)
	if err != nil {
		return nil, err
	}
	var all []byte
	for _, id := range m.Chunks {
		c, err := s.OpenChunk(id)
		if err != nil {
			return nil, err
		}
		b, err := io.ReadAll(io.NewSectionReader(c, 0, c.Size))
		if err = errors.Join(err, c.Close()); err != nil {
			return nil, err
		}
		all = append(all, b...)
	}
	return all, nil
}

func awaitFile(t testing.TB, n *Node, h storage.Hash, want []byte) {
	t.Helper()
	timing.Eventually(t, fmt.Sprintf("%s has the whole file", n.cfg.Name), func() error {
		got, err := readFile(n.cfg.Store, h)
		if err == nil && !bytes.Equal(got, want) {
			err = fmt.Errorf("it has %d other bytes", len(got))
		}
		if lacking := n.cfg.Store.Stats().Incomplete; err == nil && lacking != 0 {
			err = fmt.Errorf("%d files are said to be missing", lacking)
		}
		return err
	})
}

// TestFilesAreCopied: files reach a running node, and one that joins later.
func TestFilesAreCopied(t *testing.T) {
	t.Parallel()
	a := start(t, "a")
	b := start(t, "b", a.address())
	data := someBytes(1, 5<<20+123)
	c := saveFile(t, a.cfg.Store, "img/large.bin", data)
	empty := saveFile(t, a.cfg.Store, "empty", nil)
	awaitFile(t, b, c.Hash, data)
	awaitFile(t, b, empty.Hash, nil)
	late := start(t, "late", b.address())
	awaitFile(t, late, c.Hash, data)
	small := someBytes(2, 99)
	d := saveFile(t, late.cfg.Store, "small.bin", small)
	awaitFile(t, a, d.Hash, small)
	awaitFile(t, b, d.Hash, small)
	awaitEqual(t, a, b, late)
}

// TestFetchGoesOnWhereItEnded: stored pieces of a chunk are not fetched again.
func TestFetchGoesOnWhereItEnded(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		data := someBytes(3, 1<<20)
		c := saveFile(t, a.cfg.Store, "x.bin", data)
		id := storage.ChunkID{}
		text, _ := a.cfg.Store.Content(c.Hash)
		m, err := storage.ParseManifest(text)
		if err != nil {
			t.Fatal(err)
		}
		id = m.Chunks[0]
		// The first half is stored with one wrong byte. If it were fetched again, the
		// chunk would be correct at the first attempt.
		b := start(t, "b")
		half := bytes.Clone(data[:1<<19])
		half[7] ^= 1
		if err := b.cfg.Store.AddPart(t.Context(), id, 0, half); err != nil {
			t.Fatal(err)
		}
		b.spawn(func() { b.joiner.Run(a.address(), joinToken(b.cfg.Token)) })
		awaitFile(t, b, c.Hash, data)
		if b.Dropped()["file_bytes"] != 0 {
			t.Error("the neighbor was blamed for older damage")
		}
	})
}

// TestReaderGetsChunkFirst: FetchChunk returns when the chunk has arrived, or when no
// node has it.
func TestReaderGetsChunkFirst(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		b := start(t, "b", a.address())
		data := someBytes(4, 3<<20)
		c := saveFile(t, a.cfg.Store, "x.bin", data)
		timing.Eventually(t, "the commit comes", func() error { _, err := b.cfg.Store.Commit(c.Hash); return err })
		missing, err := b.cfg.Store.MissingChunks(storage.MissingChunk{}, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range missing {
			if err := b.FetchChunk(t.Context(), m); err != nil {
				t.Errorf("chunk %d: %v", m.Index, err)
			}
		}
		awaitFile(t, b, c.Hash, data)
		receiveOrphan(t, b.cfg.Store)
		missing, err = b.cfg.Store.MissingChunks(storage.MissingChunk{}, 10)
		if err != nil || len(missing) != 1 {
			t.Fatalf("%+v, %v", missing, err)
		}
		if err := b.FetchChunk(t.Context(), missing[0]); err == nil || errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a chunk that no node has: %v", err)
		}
	})
}

// receiveOrphan stores a file whose chunk no node has.
func receiveOrphan(t testing.TB, to *storage.Store) {
	t.Helper()
	from := openStore(t, "elsewhere")
	if err := to.Admit(t.Context(), from.Node(), "elsewhere"); err != nil {
		t.Fatal(err)
	}
	c := saveFile(t, from, "lost.bin", []byte("lost"))
	err := from.Range([]storage.Span{{Log: c.Log}}, func(r storage.Record) bool {
		got, err := to.Receive(t.Context(), []storage.Record{r})
		return err == nil && got.Accepted == 1
	})
	if err != nil {
		t.Fatal(err)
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
			inBubble(t, func(t *testing.T) {
				a, n := start(t, "a"), start(t, "victim")
				commit := saveFile(t, a.cfg.Store, "x.bin", data)
				peer := liarOf(t, n, protoFile, c.answer)
				n.files.mu.Lock()
				n.files.peer(peer).length[healthyQueue] = len(data)
				n.files.mu.Unlock()
				text, _ := a.cfg.Store.Content(commit.Hash)
				m, err := storage.ParseManifest(text)
				if err != nil {
					t.Fatal(err)
				}
				missing := storage.MissingChunk{ID: m.Chunks[0], Size: len(data)}
				err = n.files.fetchChunk(t.Context(), healthyQueue, missing, peer)
				if !errors.Is(err, c.err) {
					t.Errorf("got %v, want %v", err, c.err)
				}
				if c.count != "" && n.Dropped()[c.count] == 0 {
					t.Errorf("nothing is counted as %s: %v", c.count, n.Dropped())
				}
				if n.cfg.Store.HasChunk(m.Chunks[0]) || n.cfg.Store.PartSize(m.Chunks[0]) != 0 {
					t.Error("something is kept")
				}
				n.files.record(healthyQueue, missing, peer, err)
				n.spawn(func() { n.joiner.Run(a.address(), joinToken(n.cfg.Token)) })
				awaitFile(t, n, commit.Hash, data)
			})
		})
	}
}

// TestBadPieceRequests: malformed requests are refused, and the connection stays
// open.
func TestBadPieceRequests(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		a := start(t, "a")
		b := start(t, "b", a.address())
		timing.Eventually(t, "they are linked", func() error {
			if len(b.linked()) == 0 {
				return errors.New("not yet")
			}
			return nil
		})
		data := someBytes(6, 5000)
		c := saveFile(t, a.cfg.Store, "x.bin", data)
		text, _ := a.cfg.Store.Content(c.Hash)
		m, _ := storage.ParseManifest(text)
		conn, err := b.dialPeer(t.Context(), a.self, protoFile)
		if err != nil {
			t.Fatal(err)
		}
		b.spawn(func() { b.runPull(conn) })
		for name, body := range map[string][]byte{
			"short": {1}, "of no length": make([]byte, pieceRequest),
			"far out":   append(append([]byte{}, m.Chunks[0][:]...), 255, 255, 255, 255, 0, 0, 0, 1),
			"too long":  append(append([]byte{}, m.Chunks[0][:]...), 0, 0, 0, 0, 255, 255, 255, 255),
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
		err = askPiece(t.Context(), conn, m.Chunks[0], 1000, 9000, func(got []byte, size int64) error {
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
	})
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
