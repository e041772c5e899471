package notion

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestExportLosesItsIDs(t *testing.T) {
	home, tasks, row := strings.Repeat("a", 32), strings.Repeat("b", 32), strings.Repeat("c", 32)
	below := "Home " + home + "/Tasks " + tasks
	inv, files := inventorytest.OfFiles(t, "", map[string]string{
		"Home " + home + ".md":          "# Home\n\n[next](https://www.notion.so/Paint-" + row + ")\n",
		below + ".csv":                  "Name,State\n",
		below + "_all.csv":              "Name,State\nPaint,open\n",
		below + "/Paint " + row + ".md": "# Paint\n\nState: open\n",
	})
	for _, file := range files {
		inv.Add(file)
	}
	export, err := Read(inv, inventory.NewNameTable(), func(string) string { return "" })
	if err != nil {
		t.Fatal(err)
	}
	names := export.Names()
	inv.Rename(names)
	export.Relink(names)
	inventorytest.Want(t, inv, export.ReadPage, map[string]string{
		"Home":             "[next](/Home/Tasks/Paint)",
		"Home/Tasks":       "```pages\nin: ./*\nshow: [State]\n```",
		"Home/Tasks/Paint": "---\nState: open\n---\n# Paint",
	})
	if export.Views().Files != 1 {
		t.Errorf("views: %+v", export.Views())
	}
}
