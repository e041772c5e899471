package catalog_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// TestGraphFollowsEdits: after random edits, the lists are those of a catalog that has just
// read all pages.
func TestGraphFollowsEdits(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(all ...string) string { return all[random.IntN(len(all))] }
	c, pages := newCatalog(t)
	if err := c.Load(t.Context()); err != nil {
		t.Fatal(err)
	}
	name := func() string { return pick("", "a/", "a/b/", "c/") + pick("One", "one", "Two", "Three#3") }
	for edit := range testsize.Pick(t, 200, 2000) {
		e := page.Edit{Name: page.Name(name()), Mode: page.OnTop, Delete: random.IntN(3) == 0}
		var text strings.Builder
		fmt.Fprintf(&text, "---\naliases: %s\n---\n%d\n", pick("", "Two", "Other"), edit)
		for range random.IntN(4) {
			fmt.Fprintf(&text, pick("[[%s]]\n", "[x](<%s.md>)\n"), strings.ReplaceAll(pick(name(), "Other", "Two#Part"), "#", pick("#", "%23")))
		}
		e.Text = []byte(text.String())
		if _, err := pages.Save(t.Context(), e); err != nil {
			continue // nothing to delete
		}
		apply(t, c, pages, e.Name)
		if random.IntN(10) > 0 {
			continue
		}
		fresh := catalog.New(pages, markdown.New())
		if err := fresh.Load(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got, want := lists(t, c), lists(t, fresh); !reflect.DeepEqual(got, want) {
			t.Fatalf("after edit %d:\n%v, not\n%v", edit, got, want)
		}
	}
}

// lists returns all wanted pages and orphans, and the backlinks of two names.
func lists(t *testing.T, c *catalog.Catalog) (all []any) {
	wanted, _ := c.Wanted(0, 1000)
	orphans, _ := c.Orphans("", 1000)
	all = append(all, wanted, orphans)
	for _, name := range []string{"a/Two", "Other"} {
		links, _, err := c.Backlinks(t.Context(), name, "", 1000)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, links)
	}
	return all
}
