package importer

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestLinksGoBySlug(t *testing.T) {
	dir := inventorytest.Write(t, map[string]string{"site.json": `{
		"a": {"title": "A", "story": [{"type": "paragraph", "id": "1", "text": "See [[mill pond]]."}]},
		"mill-pond": {"title": "Mill Pond", "story": [{"type": "paragraph", "id": "1", "text": "Water."}]}}`})
	inv := inventorytest.New(t, filepath.Join(dir, "site.json"), "Old")
	if _, err := readFederated(t.Context(), inv, sourceInput{}); err != nil {
		t.Fatal(err)
	}
	tips := inv.History.Tips
	if len(tips) != 2 {
		t.Fatalf("%d pages", len(tips))
	}
	if tips[0].Path != "Old/A" || !strings.Contains(tips[0].Text, "[[Old/Mill Pond|mill pond]]") {
		t.Errorf("%+v", tips[0])
	}
}
