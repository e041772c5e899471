package importer

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
	"github.com/erwik/erwik/wiki/manifest"
)

func TestFolderThatChangedAfterItsExport(t *testing.T) {
	m := manifest.Manifest{Order: []api.FolderOrder{{Names: []string{"_same"}}}}
	const text = "See [[Edited]].\n"
	for name, gone := range map[string]bool{"_same": false, "Edited": false, "Lost": false, "Old": true, "Revived": true} {
		m.Entries = append(m.Entries, manifest.Entry{Path: name + ".md", Name: name, Kind: manifest.Page, SHA256: sumOf(text), Author: "ann", Gone: gone})
	}
	encoded, err := m.Encode()
	if err != nil {
		t.Fatal(err)
	}
	inv, files := inventorytest.OfFiles(t, "Team", map[string]string{
		manifest.File: string(encoded), "_same.md": "See [[Edited]].\r\n", "Edited.md": "new", "Old.md": text, "Revived.md": "new",
	})
	x, err := readExport(inv, files)
	if err != nil {
		t.Fatal(err)
	}
	x.Enter(files)
	inventorytest.Want(t, inv, x.ReadPage, map[string]string{"Team/_same": "[[Team/Edited|", "Team/Edited": "new", "Team/Revived": "new"})
	for _, p := range inv.Pages {
		item, err := x.ReadPage(t.Context(), p)
		if err != nil || (item.Author == "ann") != (p.File == "_same.md") {
			t.Errorf("%s has the author %q, %v", p.File, item.Author, err)
		}
	}
	if warnings := strings.Join(inv.Warnings(), ""); x.Gone().Files != 1 || !strings.Contains(warnings, `"Lost.md"`) || x.Order()[0].Folder != "Team" {
		t.Errorf("%v is gone, the order is %v, and the warnings are %s", x.Gone(), x.Order(), warnings)
	}
}

func TestExportFromDiskThatIgnoresCase(t *testing.T) {
	var m manifest.Manifest
	want := map[string]string{"Team/A": "one", "team/B": "two", "It": "three"}
	for name, text := range want {
		m.Entries = append(m.Entries, manifest.Entry{Path: name + ".md", Name: name, Kind: manifest.Page, SHA256: sumOf(text)})
	}
	encoded, err := m.Encode()
	if err != nil {
		t.Fatal(err)
	}
	inv, files := inventorytest.OfFiles(t, "", map[string]string{
		manifest.File: string(encoded), "Team/A.md": "one", "Team/B.md": "two", "IT.md": "three", "Team/a.md": "added",
	})
	x, err := readExport(inv, files)
	if err != nil {
		t.Fatal(err)
	}
	x.Enter(files)
	inventorytest.Want(t, inv, x.ReadPage, want)
	if len(inv.Warnings()) > 0 || x.Has("Team/a.md") {
		t.Errorf("warnings: %v; the added file is listed: %v", inv.Warnings(), x.Has("Team/a.md"))
	}
}
