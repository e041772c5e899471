package doctor

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

// storeWithDamagedVideo has one file that needs two checks, and whose last chunk is damaged.
func storeWithDamagedVideo(t *testing.T) *storage.Store {
	dir := t.TempDir()
	store, err := storage.Open(storage.Config{Dir: dir, Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	upload, err := store.Upload(t.Context(), io.LimitReader(rand.NewChaCha8([32]byte{}), checkedBytes+storage.MaxChunk), storage.MaxFile)
	if err != nil {
		t.Fatal(err)
	}
	defer upload.Release()
	manifest := upload.Manifest()
	draft := storage.Draft{Kind: storage.KindFile, Path: "talk.mp4", Content: manifest.Encode(), Author: storage.Ident{Name: "Ann"}}
	if _, err := store.Save(t.Context(), draft); err != nil {
		t.Fatal(err)
	}
	last := manifest.Chunks[len(manifest.Chunks)-1].String()
	path := filepath.Join(dir, "chunks", last[:2], last)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, make([]byte, storage.MaxChunk), 0o600); err != nil {
		t.Fatal(err)
	}
	return store
}

func TestCheckContinuesInsideALargeFile(t *testing.T) {
	files := &Files{Store: storeWithDamagedVideo(t)}
	files.Check(t.Context())
	if got := files.Findings(""); len(got) != 0 {
		t.Fatalf("the first check has read beyond its budget: %+v", got)
	}
	files.Check(t.Context())
	got := files.Findings("")
	if len(got) != 1 || !strings.Contains(got[0].Text, "lost a revision of talk.mp4") || strings.Contains(got[0].Do, "erase") {
		t.Errorf("the second check finds %+v", got)
	}
}

// endsLater is a context that ends after it was asked so many times.
type endsLater struct {
	context.Context
	asks int
}

func (c *endsLater) Err() error {
	if c.asks--; c.asks < 0 {
		return context.DeadlineExceeded
	}
	return nil
}

func TestCheckEndsInsideAFileWithItsContext(t *testing.T) {
	files := &Files{Store: storeWithDamagedVideo(t)}
	files.Check(&endsLater{t.Context(), 5})
	if read := files.begun.chunks; read == 0 || read > 5 {
		t.Fatalf("it has read %d chunks", read)
	}
	files.Check(t.Context())
	if got := files.Findings(""); len(got) != 1 {
		t.Errorf("the next check finds %+v", got)
	}
}

func TestEraseAdviceIsBoundedAndQuoted(t *testing.T) {
	var lost []storage.Revision
	for i, name := range []string{"newest.png", "b.png", "a.png", "it's $HOME.png", "a.png"} {
		lost = append(lost, storage.Revision{Commit: &storage.Commit{Hash: storage.Hash{byte(i)}, Path: name}})
	}
	want := fmt.Sprintf("erwik erase revision %s 0300000000 --data DIR  and  erwik erase revision /-/files/a.png 0200000000 0400000000 --data DIR", `'/-/files/it'\''s $HOME.png'`)
	if got := eraseAdvice(lost); !strings.Contains(got, want) || strings.Contains(got, "newest.png") || !strings.HasSuffix(got, "the next") {
		t.Errorf("got %q", got)
	}
}
