package catalog_test

import (
	"math/rand/v2"
	"path"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
)

func catalogOf(t *testing.T, texts map[page.Name]string) (*catalog.Catalog, *page.Service) {
	t.Helper()
	c, pages := newCatalog(t)
	for name, text := range texts {
		if _, err := pages.Save(t.Context(), page.Edit{Name: name, Text: []byte(text)}); err != nil {
			t.Fatal(err)
		}
		apply(t, c, pages, name)
	}
	return c, pages
}

// wantChain fails unless each of some pages leads to those beside it.
func wantChain(t *testing.T, c *catalog.Catalog, first catalog.Arrangement, names []page.Name) {
	t.Helper()
	for i := 1; i < len(names); i++ {
		if _, next := c.Adjacent(names[i-1], first); next != names[i] {
			t.Errorf("%s leads on to %q, want %s, in %q", names[i-1], next, names[i], names)
		}
		if previous, _ := c.Adjacent(names[i], first); previous != names[i-1] {
			t.Errorf("%s leads back to %q, want %s, in %q", names[i], previous, names[i-1], names)
		}
	}
}

func TestReadingOrder(t *testing.T) {
	c, pages := catalogOf(t, map[page.Name]string{
		"Book": "x", "Book/Last": "# Appendix", "Book/Light": "---\nweight: 1\n---\n", "Book/Part/index": "x", "Book/Part/One": "x",
		"Book/Secret": "x", "Book/Secret/Open": "x", "Book/Zero": "x", "Book/Bare/Deep/Down": "x",
	})
	first := func(folder string) []string { return map[string][]string{"Book": {"Zero", "Gone"}}[folder] }
	want := []page.Name{
		"Book", "Book/Zero", "Book/Light", "Book/Last", "Book/Bare/Deep/Down", "Book/Part/index", "Book/Part/One", "Book/Secret", "Book/Secret/Open",
	}
	if got, total := c.Section("Book", first, 100); !slices.Equal(got, want) || total != len(want) {
		t.Errorf("%d pages: %q, want %q", total, got, want)
	}
	if got, total := c.Section("Book", first, 2); !slices.Equal(got, want[:2]) || total != len(want) {
		t.Errorf("the first two of %d pages: %q", total, got)
	}
	wantChain(t, c, first, want)

	reads := authz.NewScope(map[string]bool{"": true, "Book/Secret": false, "Book/Secret/Open": true})
	outsider, seen := c.Within(pages, reads, reads), slices.Delete(want, 7, 8)
	if got, total := outsider.Section("Book", first, 100); !slices.Equal(got, seen) || total != len(seen) {
		t.Errorf("an outsider gets %d pages: %q, want %q", total, got, seen)
	}
	wantChain(t, outsider, first, seen)
}

// TestEachPageComesOnce builds trees in which pages, folders and index pages share their names in all ways.
func TestEachPageComesOnce(t *testing.T) {
	segments := []string{"a", "b", "c", "index", "README"}
	first := func(folder string) []string { return segments[len(folder)%len(segments):][:1] }
	for seed := range uint64(10) {
		random, texts := rand.New(rand.NewPCG(seed, 0)), map[page.Name]string{}
		for range 20 {
			name := "top"
			for range random.IntN(4) {
				name = path.Join(name, segments[random.IntN(len(segments))])
			}
			texts[page.Name(name)] = []string{"x", "# Title", "---\nweight: 2\n---\n"}[random.IntN(3)]
		}
		c, _ := catalogOf(t, texts)
		names, total := c.Section("top", first, 100)
		distinct := slices.Compact(slices.Sorted(slices.Values(names)))
		if len(names) != len(texts) || len(distinct) != len(texts) || total != len(texts) {
			t.Errorf("seed %d: %d of %d pages: %q", seed, total, len(texts), names)
		}
		wantChain(t, c, first, names)
	}
}
