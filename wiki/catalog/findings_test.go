package catalog_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog/snapshot"
)

func TestFindingsNameEscapedBars(t *testing.T) {
	const table = "| a |\n|---|\n"
	_, pages := newCatalog(t)
	file := &snapshot.File{
		Dir: t.TempDir(), Program: snapshot.Program(), Log: slog.New(slog.DiscardHandler),
		Disk:  func() storage.Disk { return storage.Disk{} },
		Omits: func([]byte) bool { return false },
	}
	wantEnding := func(want string) {
		t.Helper()
		c, _ := loaded(t, pages, file)
		if got := c.Findings(); len(got) != 1 || !strings.HasSuffix(got[0].Text, want) {
			t.Errorf("got %v, want one finding that ends with %q", got, want)
		}
		if err := c.SaveSnapshot(); err != nil {
			t.Fatal(err)
		}
	}
	mustSave(t, pages, "Norm", table+`| $\|x\|$ |`)
	mustSave(t, pages, "Doubled", table+`| $\\|x\\|$ |`)
	mustSave(t, pages, "Link", table+`| $x$ [[Norm\|y]] $z$ |`)
	mustSave(t, pages, "Prose", `$\|x\|$`)
	wantEnding(": Norm")

	for i := range 200 {
		mustSave(t, pages, fmt.Sprint("P", i), table+`| $\|x\|$ |`)
	}
	wantEnding("and 151 more pages")
	mustSave(t, pages, "Norm", table+`| $\Vert x\Vert$ |`)
	wantEnding("and 150 more pages") // the others come from the snapshot
}
