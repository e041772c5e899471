package folder_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/fsnotify/fsnotify"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// TestFileArrivesSlowly: a file is written once, when the node has all its chunks.
func TestFileArrivesSlowly(t *testing.T) {
	t.Parallel()
	other, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e2"})
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	s := share(t, nil)
	s.must(s.store.Admit(t.Context(), other.Node(), "e2"))
	data := bytes.Repeat([]byte("film"), storage.MaxChunk/2)
	upload, err := other.Upload(t.Context(), bytes.NewReader(data), storage.MaxFile)
	s.must(err)
	_, err = page.NewService(page.Config{Store: other}).SaveFile(t.Context(), page.FileEdit{Name: "film.bin", Manifest: upload.Manifest()})
	s.must(errors.Join(err, upload.Release()))
	s.write("a.md", "first\n")
	s.awaitPage("a", "first\n") // by now the node has made the temporary file with which it tests the file system
	watcher, err := fsnotify.NewBufferedWatcher(1000)
	s.must(err)
	defer watcher.Close()
	s.must(watcher.Add(s.dir))

	var records []storage.Record
	for log := range other.Vector() {
		s.must(other.Range([]storage.Span{{Log: log}}, func(r storage.Record) bool { records = append(records, r); return true }))
	}
	_, err = s.store.Receive(t.Context(), records)
	s.must(err)
	missing, err := s.store.MissingChunks(storage.MissingChunk{}, 10)
	s.must(err)
	for _, chunk := range missing {
		for i := range 10 { // the node looks for the chunk several times
			text := fmt.Sprintln("note", i)
			s.write("a.md", text)
			s.awaitPage("a", text)
		}
		b := make([]byte, chunk.Size)
		_, _, err := other.ReadChunkAt(chunk.ID, 0, b)
		s.must(errors.Join(err, s.store.AddPart(t.Context(), chunk.ID, 0, b), s.store.FinishPart(chunk.ID)))
	}
	s.awaitFile("film.bin", string(data))
	begun := 0
	for len(watcher.Events) > 0 {
		if e := <-watcher.Events; e.Has(fsnotify.Create) && strings.Contains(e.Name, ".erwik-") {
			begun++
		}
	}
	if begun != 1 {
		t.Errorf("the node began %d times to write the file", begun)
	}
}
