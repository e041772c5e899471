package catalog_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/catalog/snapshot"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

func mustSave(t *testing.T, pages *page.Service, name, text string) {
	t.Helper()
	_, err := pages.Save(t.Context(), page.Edit{Name: page.Name(name), Text: []byte(text), Mode: page.OnTop, Delete: text == ""})
	if err != nil {
		t.Fatal(err)
	}
}

// loaded starts a catalog, and returns the names of the saved pages that it has read.
func loaded(t *testing.T, pages *page.Service, file *snapshot.File) (c *catalog.Catalog, read []page.Name) {
	t.Helper()
	c = catalog.New(pages, markdown.New())
	c.Snapshot = file
	c.Watch = func(p *page.Page) {
		if !p.Starter {
			read = append(read, p.Name)
		}
	}
	if err := c.Load(t.Context()); err != nil {
		t.Fatal(err)
	}
	return c, read
}

// TestSnapshotCountsForEqualHeads: a start from a snapshot reads only the pages that differ, whether the store is
// newer or, as after a restore or a ban, older. It gives the same catalog as a start without one.
func TestSnapshotCountsForEqualHeads(t *testing.T) {
	const count = 250
	_, pages := newCatalog(t)
	for i := range count {
		text := fmt.Sprintf("---\naliases: Alias %d\n---\n# Title %d\n\n#tag%d [[Alias %d]] and [[label|Two]]\n", i, i, i%3, i+2)
		mustSave(t, pages, fmt.Sprint("a/P", i), text+"\nSee [words](../Other.md).\n\n- [ ] @ann reads it\n")
	}
	mustSave(t, pages, "a/Two", "always read")
	file := &snapshot.File{
		Dir: t.TempDir(), Program: snapshot.Program(), Log: slog.New(slog.DiscardHandler),
		Disk:  func() storage.Disk { return storage.Disk{} },
		Omits: func(text []byte) bool { return bytes.Contains(text, []byte("always")) },
	}
	start := func(pages *page.Service) (*catalog.Catalog, []page.Name) {
		t.Helper()
		c, read := loaded(t, pages, file)
		fresh, _ := loaded(t, pages, nil)
		if got, want := everything(t, c), everything(t, fresh); !reflect.DeepEqual(got, want) {
			t.Fatalf("from the snapshot:\n%v, not\n%v", got, want)
		}
		return c, read
	}
	c, _ := start(pages)
	if err := c.SaveSnapshot(); err != nil {
		t.Fatal(err)
	}

	mustSave(t, pages, "a/P1", "# Edited\n[[Other]]")
	mustSave(t, pages, "a/P2", "")
	mustSave(t, pages, "New", "[[P3]]")
	if _, read := start(pages); !slices.Equal(read, []page.Name{"New", "a/P1", "a/Two"}) {
		t.Errorf("the start has read %v", read)
	}

	_, others := newCatalog(t)
	mustSave(t, others, "a/P5", "# Of another time")
	if _, read := start(others); !slices.Equal(read, []page.Name{"a/P5"}) {
		t.Errorf("the start on another store has read %v", read)
	}
}

// everything adds names, titles, tags and tasks to [lists].
func everything(t *testing.T, c *catalog.Catalog) []any {
	children, _ := c.Children("a", "", 1000)
	tags, _ := c.Tags("", 1000)
	all := append(lists(t, c), children, tags, c.Tasks([]string{"ann"}))
	for _, child := range children {
		all = append(all, c.Heading(page.Name(child.Path)))
	}
	return all
}

func TestStartEntersOnlyLiveFiles(t *testing.T) {
	_, pages := newCatalog(t)
	empty := &storage.Manifest{SHA256: sha256.Sum256(nil)}
	for _, e := range []page.FileEdit{
		{Name: "a/kept.txt", Manifest: empty},
		{Name: "a/gone.txt", Manifest: empty},
		{Name: "a/gone.txt", Delete: true, Mode: page.OnTop},
	} {
		if _, err := pages.SaveFile(t.Context(), e); err != nil {
			t.Fatal(err)
		}
	}
	c, _ := loaded(t, pages, nil)
	for target, want := range map[string]string{"kept.txt": "a/kept.txt", "gone.txt": "gone.txt"} {
		if got, _, _ := c.LinksOf("Home").File(target, true); got != page.FilesFolder+want {
			t.Errorf("%s leads to %s, want %s", target, got, want)
		}
	}
}
