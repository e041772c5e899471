// Package inventorytest helps to test the sources of an import. It makes inventories of files in temporary folders,
// which are released when the test ends.
package inventorytest

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/page"
)

// Write returns a new folder with the files, which are given by their paths.
func Write(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for file, content := range files {
		path := filepath.Join(dir, filepath.FromSlash(file))
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// New returns an empty inventory of the source at a path.
func New(t *testing.T, path string, into page.Name) *inventory.Inventory {
	inv := inventory.New(inventory.Config{Path: path, Into: into})
	t.Cleanup(func() { inv.Close() })
	return inv
}

// OfFiles returns an empty inventory that reads a new folder with the files, and their sorted paths.
func OfFiles(t *testing.T, into page.Name, files map[string]string) (*inventory.Inventory, []string) {
	t.Helper()
	dir := Write(t, files)
	tree, err := filetree.Open(dir, "")
	if err != nil {
		t.Fatal(err)
	}
	inv := New(t, dir, into)
	inv.UseTree(tree)
	return inv, slices.Sorted(maps.Keys(files))
}

// Want checks an inventory, and compares it with the wanted items: a part of each page's text, by its name, and ""
// for each attachment.
func Want(t *testing.T, inv *inventory.Inventory, read inventory.PageReader, want map[string]string) {
	t.Helper()
	if err := inv.Check(t.Context(), read); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, item := range inv.Items() {
		names = append(names, item.Name)
	}
	slices.Sort(names)
	if !slices.Equal(names, slices.Sorted(maps.Keys(want))) {
		t.Fatalf("the inventory has %q, and has refused %v", names, inv.Report.Refused)
	}
	for _, p := range inv.Pages {
		got, err := read(t.Context(), p)
		if err != nil || !strings.Contains(got.Text, want[p.Name]) {
			t.Errorf("%s lacks %q: %q, %v", p.Name, want[p.Name], got.Text, err)
		}
	}
}
