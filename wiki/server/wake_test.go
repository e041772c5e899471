package server_test

import (
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// office is a server that gets commits and files only when the test hands them over.
type office struct {
	*server.Server
	store *storage.Store
}

func newOffice(t *testing.T, name string) office {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: name})
	check(t, err)
	t.Cleanup(func() { store.Close() })
	s, err := server.New(server.Config{Store: store})
	check(t, err)
	t.Cleanup(s.Close)
	return office{s, store}
}

// attach saves the file map.txt, and a page that links to it. It returns the file's only chunk.
func (o office) attach(t *testing.T, to page.Name, content string) storage.ChunkID {
	upload, err := o.store.Upload(t.Context(), strings.NewReader(content), 1<<20)
	check(t, err)
	defer upload.Release()
	_, err = o.Pages.SaveFile(t.Context(), page.FileEdit{Name: "map.txt", Manifest: upload.Manifest(), Author: "ann"})
	check(t, err)
	_, err = o.Pages.Save(t.Context(), page.Edit{Name: to, Text: []byte("[map](" + page.FilesFolder + "map.txt)\n"), Author: "ann"})
	check(t, err)
	return upload.Manifest().Chunks[0]
}

// receive takes the commits that another office has made, but not its files.
func (o office) receive(t *testing.T, from office) {
	var records []storage.Record
	check(t, from.store.Range([]storage.Span{{Log: from.store.OwnLog()}}, func(r storage.Record) bool {
		records = append(records, r)
		return true
	}))
	_, err := o.store.Receive(t.Context(), records)
	check(t, err)
}

func (o office) hasConflict(t *testing.T) bool {
	file, err := o.Pages.File("map.txt")
	check(t, err)
	return file.Conflict
}

// The arrival of a file's content is no change, so nothing but a timer can notice it.
func TestUploadsPartOnceTheirContentArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		north, south := newOffice(t, "north"), newOffice(t, "south")
		check(t, north.store.Admit(t.Context(), south.Node, "south"))
		check(t, south.store.Admit(t.Context(), north.Node, "north"))
		northChunk, southChunk := north.attach(t, "North", "hills"), south.attach(t, "South", "coast")
		north.receive(t, south)
		south.receive(t, north)
		timing.Pause(time.Minute)
		if !north.hasConflict(t) || !south.hasConflict(t) {
			t.Fatal("there is no conflict while the files are on their way")
		}

		_, err := north.store.PutMissingChunk(t.Context(), southChunk, []byte("coast"))
		check(t, err)
		_, err = south.store.PutMissingChunk(t.Context(), northChunk, []byte("hills"))
		check(t, err)
		timing.Pause(2 * time.Second)
		if north.hasConflict(t) && south.hasConflict(t) {
			t.Error("neither office has renamed its file")
		}
	})
}

func TestWorkForTabsRunsOnlyWhileOneIsOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t, "north")
		var runs atomic.Int64
		o.EveryWhileWatched(time.Second, func() { runs.Add(1) })
		wantRuns := func(when string, want int64) {
			t.Helper()
			timing.Pause(3500 * time.Millisecond)
			if got := runs.Swap(0); got != want {
				t.Errorf("%s: %d runs, want %d", when, got, want)
			}
		}
		wantRuns("before the first tab", 0)
		for range 2 {
			_, closeTab := server.SubscribeChanges(o.Server, httptest.NewRequest("GET", "/", nil))
			wantRuns("with a tab", 3)
			closeTab()
			wantRuns("after it has closed", 0)
		}
	})
}
