package search

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

func TestLargeBatchIsIndexedWhole(t *testing.T) {
	const pages = 5
	x := indexOf(t, nil)
	text := []byte("tyre\n\n    " + strings.Repeat("x", batchBytes/2/pages))
	b := newBatch()
	for i := range uint64(pages) {
		name := page.Name(fmt.Sprint("P", i))
		if _, err := x.pages.Save(t.Context(), page.Edit{Name: name, Text: text}); err != nil {
			t.Fatal(err)
		}
		p, err := x.pages.Page(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		b.add(page.Change{Page: p, Position: i + 1})
	}
	if err := x.apply(x.bleve, b); err != nil {
		t.Fatal(err)
	}
	if _, total, err := resultsOf(x.Search(t.Context(), Query{Text: "tyre", Limit: 1})); err != nil || total != pages || x.Position() != pages {
		t.Errorf("%d pages up to position %d, want %d: %v", total, x.Position(), pages, err)
	}
}

// TestSmallBatchAfterLongPageIsCheap: zapx would reserve the size of the long page for each of 101 pages.
func TestSmallBatchAfterLongPageIsCheap(t *testing.T) {
	x := indexOf(t, nil)
	allocatedFor := func(name, text string) uint64 {
		if _, err := x.pages.Save(t.Context(), page.Edit{Name: page.Name(name), Text: []byte(text)}); err != nil {
			t.Fatal(err)
		}
		p, err := x.pages.Page(t.Context(), page.Name(name))
		if err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if err := x.apply(x.bleve, &batch{pages: map[page.Name]page.Change{p.Name: {Page: p}}}); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	var inventory strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&inventory, "%07d ", i*7919%1000003)
	}
	const limit = 24 << 20
	for round := range 3 { // zapx keeps the last size in a pool, which may forget it
		allocatedFor(fmt.Sprint("Inventory ", round), inventory.String())
		if got := allocatedFor(fmt.Sprint("Note ", round), "short"); got > limit {
			t.Errorf("one word has allocated %d bytes, want at most %d", got, limit)
		}
	}
}
