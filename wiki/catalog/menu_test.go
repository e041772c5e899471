package catalog_test

import (
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

func TestMenusAndLinksGoByTheTitlesThatAReaderSees(t *testing.T) {
	c, pages := newCatalog(t)
	save := func(name page.Name, text string) {
		t.Helper()
		old, err := pages.Page(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := pages.Save(t.Context(), page.Edit{Name: name, Text: []byte(text), Base: old.Heads}); err != nil {
			t.Fatal(err)
		}
		apply(t, c, pages, name)
	}
	wantMenu := func(c *catalog.Catalog, want ...string) {
		t.Helper()
		for _, limit := range []int{1, 2, 100} {
			var got []string
			for from := ""; len(got) == 0 || from != ""; {
				var children []catalog.Child
				children, from = c.Arranged("f", nil, from, limit)
				for _, child := range children {
					got = append(got, child.Name)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%d at a time: %q, want %q", limit, got, want)
			}
		}
	}
	for name, text := range map[page.Name]string{
		"f/a": "# Zebra", "f/a/open": "x", "f/b": "---\ntitle: Step 10\n---\n", "f/c": "# Step 9", "f/d": "# Step 9", "f/m/x": "x",
		"f/01-intro": "# Why", "f/02-setup": "# How", "f/w": "---\nweight: 1\n---\n# Year", "f/z": "# Äpfel", "g/a": "# Zebra",
	} {
		save(name, text)
	}
	wantMenu(c, "w", "01-intro", "02-setup", "z", "m", "c", "d", "b", "a")
	save("f/z", "No title.")
	wantMenu(c, "w", "01-intro", "02-setup", "m", "c", "d", "b", "z", "a")
	if children, _ := c.Children("f", "02-setup", 1); children[0].Name != "a" {
		t.Errorf("the order of names has changed: %v", children)
	}

	reads := authz.NewScope(map[string]bool{"": true, "f/a": false, "f/a/open": true})
	outsider := c.Within(pages, reads, reads)
	wantMenu(outsider, "w", "01-intro", "02-setup", "a", "m", "c", "d", "b", "z")
	link := markdown.Reference{Target: "Zebra", Wiki: true}
	for view, want := range map[*catalog.Catalog]string{c: "f/a", outsider: "g/a"} {
		if got, _ := link.Find(view.LinksOf("f/b")); got != want {
			t.Errorf("[[Zebra]] leads to %q, want %q", got, want)
		}
	}
}
