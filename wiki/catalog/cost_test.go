package catalog_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// newCatalog returns the catalog of an empty wiki.
func newCatalog(t testing.TB) (*catalog.Catalog, *page.Service) {
	t.Helper()
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := store.Close(); err != nil {
			t.Error(err)
		}
	})
	pages := page.NewService(page.Config{Store: store, Starter: starter.Page})
	return catalog.New(pages, markdown.New()), pages
}

// apply enters the current state of a page.
func apply(t testing.TB, c *catalog.Catalog, pages *page.Service, name page.Name) {
	t.Helper()
	p, err := pages.Page(t.Context(), name)
	if err == nil {
		err = c.Apply(t.Context(), p)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// newWiki returns the catalog of a wiki with n pages, and a function that saves a page. Each
// page has ten links, one of them to a missing page. Up to 5,000 pages link to Hub, which links
// to them.
func newWiki(t testing.TB, n int) (*catalog.Catalog, func(name, text string)) {
	t.Helper()
	c, pages := newCatalog(t)
	save := func(name, text string) {
		_, err := pages.Save(t.Context(), page.Edit{Name: page.Name(name), Text: []byte(text), Mode: page.OnTop})
		if err != nil {
			t.Fatal(err)
		}
		apply(t, c, pages, page.Name(name))
	}
	var hub strings.Builder
	for i := range n {
		var text strings.Builder
		for k := range 9 {
			fmt.Fprintf(&text, "See [[Page %d]].\n", (i*7+k*k*31)%n)
		}
		fmt.Fprintf(&text, "Write [[Missing %d]].\n", i/2)
		if i < 5000 {
			text.WriteString("Back to [[Hub]].\n")
			fmt.Fprintf(&hub, "- [[Page %d]]\n", i)
		}
		save(fmt.Sprintf("Folder %d/Page %d", i%100, i), text.String())
	}
	save("Hub", hub.String())
	c.Wanted(0, 1) // looks all links up
	return c, save
}

// views are lists of pages. Each returns its length.
func views(t testing.TB, c *catalog.Catalog) map[string]func() int {
	backlinks := func(name string) int {
		list, _, err := c.Backlinks(t.Context(), name, "", 100)
		if err != nil {
			t.Fatal(err)
		}
		return len(list)
	}
	return map[string]func() int{
		"wanted":        func() int { list, _ := c.Wanted(0, 100); return len(list) },
		"orphans":       func() int { list, _ := c.Orphans("", 100); return len(list) },
		"linked to hub": func() int { return backlinks("Hub") },
		"linked by hub": func() int { return backlinks("Folder 0/Page 0") },
	}
}

// BenchmarkViews is the time of a list right after an edit.
func BenchmarkViews(b *testing.B) {
	for _, n := range []int{5000, 20_000} {
		c, save := newWiki(b, n)
		edits := 0
		for name, view := range views(b, c) {
			b.Run(fmt.Sprintf("%s/%d", name, n), func(b *testing.B) {
				for b.Loop() {
					b.StopTimer()
					edits++
					save("Edited", fmt.Sprintf("Edit %d of [[Page %d]].", edits, edits%n))
					b.StartTimer()
					if view() == 0 {
						b.Fatal("the list is empty")
					}
				}
			})
		}
	}
}
