package inventory_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestOnlyLinkedHiddenPicturesArrive(t *testing.T) {
	inv, files := inventorytest.OfFiles(t, "Old", map[string]string{
		"A.md":             "![](.img/used.png) [key](.aws/credentials)\n",
		"B.md":             "[[A]]\n",
		".img/used.png":    "1",
		".img/unused.png":  "2",
		".aws/credentials": "3",
	})
	for _, file := range files {
		inv.Add(file)
	}
	inventorytest.Want(t, inv, inv.ReadPage, map[string]string{
		"Old/A": "![](/Old/img/used.png)", "Old/B": "[[Old/A|A]]", "Old/img/used.png": "",
	})
}

func TestUnfitFilesAreReported(t *testing.T) {
	inv, files := inventorytest.OfFiles(t, "", map[string]string{"A.md": "text", "B.md": "a\x00b", "out/C.md": "text"})
	inv.Exclude(inventory.Exclusion{
		Matches: func(file string) bool { return strings.HasPrefix(file, "out/") },
		Reason:  "excluded", Warning: "some are excluded",
	})
	for _, file := range files {
		inv.Add(file)
	}
	inventorytest.Want(t, inv, inv.ReadPage, map[string]string{"A": "text"})
	if len(inv.Report.Refused) != 1 || !slices.Equal(inv.Warnings(), []string{"some are excluded"}) {
		t.Errorf("refused %v, warnings %q", inv.Report.Refused, inv.Warnings())
	}
}
