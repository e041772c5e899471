package website

import (
	"context"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestPagesAreNamedByTheirTitles(t *testing.T) {
	inv, files := inventorytest.OfFiles(t, "", map[string]string{
		"a_1.html": `<title>Plan</title><p><a href="b_2.html">file</a></p>`,
		"b_2.html": `<title>Budget</title><p><a href="https://old.example/pages/viewpage.action?pageId=1">server</a></p>`,
		"c_3.html": `<title>Twin</title><p>one</p>`,
		"d_4.html": `<title>Twin</title><p>two</p>`,
	})
	site := New(inv, inventory.NewNameTable(), files)
	for _, file := range files {
		if !site.Take(file) {
			t.Fatalf("%s is no web page", file)
		}
	}
	if err := site.AddPages(); err != nil {
		t.Fatal(err)
	}
	inv.Rename(site.Names(func(string) bool { return false }))
	read := func(_ context.Context, p inventory.Item) (api.ImportItem, error) {
		return site.Convert(t.Context(), p, func(string) string { return "" })
	}
	inventorytest.Want(t, inv, read, map[string]string{"Plan": "[[Budget|file]]", "Budget": "[[Plan|server]]", "c_3": "one", "d_4": "two"})
}
