package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/erwik/erwik/cluster/internal/join"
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
		b.spawn(func() { b.joiner.Run(a.address(), join.Token(b.cfg.Token)) })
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
