package page_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// TestSaveAllocations guards the path from an edit to the synced batch.
func TestSaveAllocations(t *testing.T) {
	const most = 52
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	pages, text, count := page.NewService(page.Config{Store: store}), strings.Repeat("A line of text.\n", 100), 0
	got := timing.FewestAllocs(50, func() {
		count++
		saved, err := pages.Save(t.Context(), page.Edit{Name: "Hot", Text: fmt.Append(nil, text, count), Mode: page.OnTop})
		if err != nil || saved.Unchanged {
			t.Fatalf("%+v, %v", saved, err)
		}
	})
	if got > most {
		t.Errorf("a save makes %.0f allocations, want at most %d", got, most)
	}
}
