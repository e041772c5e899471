package gitmain

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestBlameNamesTheAuthor(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, hurried())
	saveAtOnce := func(prefix string, authors ...string) {
		var drafts []storage.Draft
		for i, name := range authors {
			drafts = append(drafts, storage.Draft{Kind: storage.KindPage, Path: fmt.Sprint(prefix, i, ".md"), Content: []byte("x\n"), Author: storage.Ident{Name: name}})
		}
		if _, err := w.main.cfg.Store.Save(t.Context(), drafts...); err != nil {
			t.Fatal(err)
		}
		w.awaitMain(fmt.Sprint(prefix, len(authors)-1), "x\n")
	}
	authors := []string{"ann", "bob", "ann", "ann"}
	saveAtOnce("P", authors...)
	saveAtOnce("Flood", strings.Fields(strings.Repeat("ann bob ", maxTurns))...)
	clone := w.clone("a")
	for i, name := range authors {
		if blame := w.git(clone, "blame", fmt.Sprint("P", i, ".md")); !strings.Contains(blame, "("+name+" ") {
			t.Errorf("page %d, by %s: %s", i, name, blame)
		}
	}
	if count := strings.TrimSpace(w.git(clone, "rev-list", "--count", "HEAD")); count != "4" {
		t.Errorf("%s commits, want three, and one for the flood", count)
	}
}
