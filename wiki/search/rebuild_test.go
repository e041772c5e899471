package search

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// TestDamagedWhileOpen: an intact index survives a restart. One that is damaged under the reader is rebuilt, and
// never gives a wrong result.
func TestDamagedWhileOpen(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	check(err)
	defer store.Close()
	pages, dir := page.NewService(page.Config{Store: store}), filepath.Join(t.TempDir(), "search")
	_, err = pages.Save(t.Context(), page.Edit{Name: "Tyres", Text: []byte("A flat tyre.\n")})
	check(err)
	x, err := Open(dir, pages, markdown.New(), slog.New(slog.DiscardHandler))
	check(err)
	check(x.fill(x.bleve))
	timing.Until(t, "segment on disk", func() bool { return x.Position() > 0 && len(x.segments.verified) > 0 })
	check(x.Close())

	x, err = Open(dir, pages, markdown.New(), slog.New(slog.DiscardHandler))
	check(err)
	defer x.Close()
	if x.Position() == 0 {
		t.Fatal("the intact index was dropped")
	}
	for path, state := range x.segments.verified {
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		check(err)
		_, err = f.WriteAt([]byte("damage"), state.size/2)
		check(errors.Join(err, f.Close(), os.Chtimes(path, time.Time{}, state.modified.Add(time.Second))))
	}
	timing.Until(t, "rebuilt index", func() bool {
		_, total, err := resultsOf(x.Search(t.Context(), Query{Text: "tyre", Limit: 10}))
		if total != 1 && !errors.Is(err, ErrRebuilding) {
			t.Fatalf("%d results, %v", total, err)
		}
		return err == nil
	})
	_, err = os.Stat(datadir.Aside(dir))
	check(err)
}
