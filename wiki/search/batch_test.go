package search

import (
	"fmt"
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
	if _, total, err := x.Search(t.Context(), "tyre", 0, 1); err != nil || total != pages || x.Position() != pages {
		t.Errorf("%d pages up to position %d, want %d: %v", total, x.Position(), pages, err)
	}
}
