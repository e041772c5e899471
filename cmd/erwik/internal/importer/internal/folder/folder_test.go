package folder

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/docx"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/inventory/inventorytest"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/naming"
)

func TestMixedKindsLinkToOneAnother(t *testing.T) {
	id := strings.Repeat("a", 32)
	inv, _ := inventorytest.OfFiles(t, "", map[string]string{
		"Notes.md":           "[plan](Plan%20" + id + ".md)\n",
		"Plan " + id + ".md": "# Plan\n",
		"web.html":           `<title>Site</title><p><a href="Notes.md">notes</a></p>`,
	})
	names := naming.NewTable()
	source, err := Read(t.Context(), inv, names, docx.Options{})
	if err != nil {
		t.Fatal(err)
	}
	inventorytest.Want(t, inv, source.ReadPage, map[string]string{"Notes": "[plan](/Plan)", "Plan": "# Plan", "Site": "[[Notes|notes]]"})

	names.Keep("web.html", "web")
	source.AssignNames()
	if got := inv.NameOf("web.html"); got != "web" {
		t.Errorf("the page of an earlier import is named %q", got)
	}
}

func TestEmptyFolderIsAnError(t *testing.T) {
	inv, _ := inventorytest.OfFiles(t, "", nil)
	if _, err := Read(t.Context(), inv, naming.NewTable(), docx.Options{}); err == nil {
		t.Error("no error")
	}
}
