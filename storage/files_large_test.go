package storage

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/storage/format"
)

// Chunks that are written side by side keep their order, also if they repeat, and a break leaves none of them.
func TestLongUpload(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	data := randomBytes(3, (serialChunks+3)*MaxChunk)
	data = slices.Concat(data, data[len(data)-MaxChunk:], data[:MaxChunk+1])
	broken := io.MultiReader(bytes.NewReader(data), iotestErr{io.ErrUnexpectedEOF})
	if _, err := s.Upload(t.Context(), broken, MaxFile); !errors.Is(err, io.ErrUnexpectedEOF) || countChunks(t, s) != 0 {
		t.Fatalf("got %v and %d chunks, want an unexpected EOF and none", err, countChunks(t, s))
	}
	made, err := s.Save(t.Context(), upload(t, s, "film", string(data)))
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(readAll(t, s, made[0].Hash), data) {
		t.Error("the file has other bytes")
	}
	if got, want := countChunks(t, s), serialChunks+4; got != want {
		t.Errorf("got %d chunks, want %d", got, want)
	}
}

func TestReceivedLargeFileSparesGit(t *testing.T) {
	a, b := openTest(t, vfs.NewMem(), "a"), openTest(t, vfs.NewMem(), "b")
	if err := b.Admit(t.Context(), a.Node(), "a"); err != nil {
		t.Fatal(err)
	}
	small := upload(t, a, "photo", string(make([]byte, MaxChunk)))
	m, err := ParseManifest(small.Content)
	if err != nil {
		t.Fatal(err)
	}
	m.Size, m.Chunks = filesize.Max, slices.Repeat(m.Chunks, int(filesize.Max/MaxChunk))
	large := Draft{Kind: KindFile, Path: "film", Content: m.Encode(), Author: small.Author}
	made, err := a.Save(t.Context(), large, small)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.Receive(t.Context(), []Record{{Commit: made[0], Content: large.Content}, {Commit: made[1], Content: small.Content}}); err != nil {
		t.Fatal(err)
	}
	if got, err := b.Complete(Span{Log: made[0].Log, UpTo: 2}); got != 1 || err != nil {
		t.Errorf("the log is complete up to %d, %v; want 1, since git waits for the photo alone", got, err)
	}
	large.Kind, large.Path = KindPush, format.PushPath(Hash{1})
	if _, err := a.Save(t.Context(), large); !errors.Is(err, ErrInvalid) {
		t.Errorf("a push of 2 GiB: got %v, want ErrInvalid", err)
	}
}
