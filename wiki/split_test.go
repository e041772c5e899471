package wiki_test

import (
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestConflictsListAPageWithTwoNames(t *testing.T) {
	w := newWorld(t, nil)
	wantCount := func(want int) {
		t.Helper()
		if err := w.handler.Catalog.Await(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := w.handler.Conflicts(); got != want {
			t.Errorf("the count of conflicts is %d, want %d", got, want)
		}
	}
	first := hash(t, w.put("Plan", "one\n"))
	for _, name := range []string{"North", "South"} { // as two nodes do that are cut off
		by := storage.Ident{Name: name, Time: 1}
		_, err := w.store.Save(t.Context(),
			storage.Draft{Kind: storage.KindPage, Path: name + ".md", Content: []byte("one\n"), Author: by, From: &storage.Source{Path: "Plan.md", Commit: first}},
			storage.Draft{Kind: storage.KindDelete, Path: "Plan.md", Parents: []storage.Hash{first}, Author: by})
		if err != nil {
			t.Fatal(err)
		}
	}
	wantBody(t, w.get("/-/conflicts"), "Pages with several names", `href="/Plan"`, "North and South")
	wantBody(t, w.get("/Plan"), "moved to two places")
	wantBody(t, w.get(v1+"conflicts"), `"path":"Plan"`, `"versions":2`, `"names":["North","South"]`)
	wantCount(1)

	wantStatus(t, w.do("DELETE", v1+"pages/South?base=current", ""), 200)
	wantCount(0)
	wantBody(t, w.get(v1+"conflicts"), `"items":[]`)
	wantStatus(t, w.do("POST", v1+"restore", `{"path": "South"}`, "Content-Type", "application/json"), 200)
	wantCount(1)
}
