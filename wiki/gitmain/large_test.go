package gitmain

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// saveChunks saves a file that has one chunk so many times.
func (w *wiki) saveChunks(name page.FileName, count int) {
	w.t.Helper()
	upload, err := w.store.Upload(w.t.Context(), bytes.NewReader(make([]byte, storage.MaxChunk)), storage.MaxFile)
	if err != nil {
		w.t.Fatal(err)
	}
	defer upload.Release()
	m := *upload.Manifest()
	m.Size, m.Chunks = m.Size*int64(count), slices.Repeat(m.Chunks, count)
	if _, err := w.pages.SaveFile(w.t.Context(), page.FileEdit{Name: name, Manifest: &m, Mode: page.OnTop}); err != nil {
		w.t.Fatal(err)
	}
}

func TestFileCrossesTheLimitOfGit(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	for i, chunks := range []int{65, 1, 65, 2} {
		w.saveChunks("film.mp4", chunks)
		want := chunks % 65 * storage.MaxChunk
		if got := len(w.read(w.clone(string(rune('a'+i))), "film.mp4")); got != want {
			t.Errorf("with %d chunks, a clone has %d bytes, want %d", chunks, got, want)
		}
	}
}

func TestPushSparesLargeFiles(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Talk", "x\n")
	w.saveChunks("Talk/film.mp4", 65)
	a := w.clone("a")
	w.write(a, "Talk/film.mp4", "another one")
	if out, ok := w.push(a, "add"); ok || !strings.Contains(out, "above 64 MiB") {
		t.Errorf("got %q, want a refusal", out)
	}
	b := w.clone("b")
	w.git(b, "mv", "Talk.md", "Speech.md")
	if out, ok := w.push(b, "rename"); !ok || !strings.Contains(out, "for: Talk/film.mp4") {
		t.Errorf("got %q, want a warning about the film", out)
	}
	heads, err := w.store.Heads("Talk/film.mp4")
	if err != nil || len(heads) != 1 || heads[0].Generation != 1 {
		t.Fatalf("got the heads %v, %v; want the upload", heads, err)
	}
	if got, err := withoutLarge(w.store, heads); len(got) != 0 || err != nil {
		t.Errorf("a push would replace %v, %v; want nothing", got, err)
	}
}
