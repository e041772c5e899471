package search

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/blevesearch/bleve/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// TestDamagedIndex: each damage of a file, and a new format, makes an empty index, which fills itself again
// from the first change on.
func TestDamagedIndex(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	pages := page.NewService(page.Config{Store: store})
	if _, err := pages.Save(t.Context(), page.Edit{Name: "Tyres", Text: []byte("A flat tyre.\n")}); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "search")
	found := func() (total int, position uint64) {
		t.Helper()
		x, err := Open(dir, pages, markdown.New(), slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := x.Close(); err != nil {
				t.Error(err)
			}
		}()
		position = x.Position()
		for c, err := range pages.Changes(t.Context(), position) {
			if err != nil {
				t.Fatal(err)
			}
			x.Add(c)
			break
		}
		timing.Until(t, "a result", func() bool {
			if _, total, err = resultsOf(x.Search(t.Context(), Query{Text: "tyre", Limit: 10})); err != nil {
				t.Fatal(err)
			}
			return total > 0
		})
		return total, position
	}
	if total, position := found(); total != 1 || position != 0 {
		t.Fatalf("new index: %d results after position %d", total, position)
	}
	files := 0
	for _, damage := range []string{"", "garbage", "\x00\x00\x00\x00"} {
		err := filepath.WalkDir(dir, func(name string, d os.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			files++
			return os.WriteFile(name, []byte(damage), 0o600)
		})
		if err != nil {
			t.Fatal(err)
		}
		if total, position := found(); total != 1 || position != 0 {
			t.Errorf("after %q: %d results after position %d", damage, total, position)
		}
	}
	if files < 6 {
		t.Errorf("only %d files were damaged", files)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	older, err := bleve.New(dir, bleve.NewIndexMapping())
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(older.SetInternal([]byte("format"), []byte("7")), older.SetInternal([]byte("position"), []byte("\x00\x00\x00\x00\x00\x00\x00\x01")), older.Close(), seal(dir))
	if err != nil {
		t.Fatal(err)
	}
	if total, position := found(); total != 1 || position != 0 {
		t.Errorf("index of an older version: %d results after position %d", total, position)
	}
}
