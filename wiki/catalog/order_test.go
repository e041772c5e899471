package catalog_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

// TestOrder: folders list numbers by their values, and a list goes on after each entry.
func TestOrder(t *testing.T) {
	c, pages := newCatalog(t)
	want := []string{
		"1 Start", "02 Middle", "2 Middle", "10 End", "a 1", "a-1", "a0", "a00", "a1", "a01", "a1b2", "a1b10", "a2", "A2", "a10",
		"a123456789", "a999999999999999999", "a1000000000000000000", "ab", "b", "Version 1.9", "Version 1.10", "Version 1.10/2", "Version 1.10/10",
	}
	for _, name := range want {
		if _, err := pages.Save(t.Context(), page.Edit{Name: page.Name(name), Text: []byte("x\n")}); err != nil {
			t.Fatal(err)
		}
		apply(t, c, pages, page.Name(name))
	}
	list := func(folder string, limit int) (all []string) {
		for after := ""; ; {
			children, next := c.Children(folder, after, limit)
			for _, child := range children {
				all = append(all, child.Name)
			}
			if after = next; next == "" {
				return all
			}
		}
	}
	root := list("", 1000)
	want = slices.DeleteFunc(want, func(name string) bool { return strings.Contains(name, "/") })
	if !slices.Equal(root, want) {
		t.Errorf("order\n%q, want\n%q", root, want)
	}
	for _, limit := range []int{1, 2, 7} {
		if got := list("", limit); !slices.Equal(got, root) {
			t.Errorf("limit %d: %q", limit, got)
		}
	}
	if got := list("Version 1.10", 1); !slices.Equal(got, []string{"2", "10"}) {
		t.Errorf("in a folder: %q", got)
	}
}
