package importer

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/gittest"
	"github.com/erwik/erwik/wiki/importer/inventory/inventorytest"
)

func TestMain(m *testing.M) {
	gittest.Isolate()
	m.Run()
}

func TestPagesHaveTheirHistory(t *testing.T) {
	dir := inventorytest.Write(t, map[string]string{
		"A.md": "[[B]]\n", "B.md": "one\n", "c.txt": "file", ".recycle/Pay.md": "deleted",
		".config/mkdocs.yml": "docs_dir: ..\nnav: [B.md, A.md]",
	})
	git := func(args ...string) {
		t.Helper()
		args = append([]string{"-C", dir, "-c", "user.name=Ann", "-c", "user.email=ann@example.org"}, args...)
		if out, err := exec.Command("git", args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	git("init")
	git("add", ".")
	git("commit", "-m", "first")
	if err := os.WriteFile(filepath.Join(dir, "B.md"), []byte("two\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	git("commit", "-a", "-m", "second")

	inv := inventorytest.New(t, dir, "Old")
	read, err := readRepository(t.Context(), inv, sourceInput{Options: Options{Progress: func(string, int, int) {}}})
	if err != nil {
		t.Fatal(err)
	}
	order := fmt.Sprint(read.(Ordered).Order())
	if hidden := inv.Skipped()[0]; hidden.Files != 2 || order != "[{Old [B A]}]" {
		t.Errorf("skipped %v, and ordered %s", hidden, order)
	}
	inventorytest.Want(t, inv, inv.ReadPage, map[string]string{"Old/c.txt": ""})
	texts := map[string]string{}
	err = inv.History.Each(func(r api.ImportRevision) error {
		texts[r.Path] += r.Text
		return nil
	})
	if want := map[string]string{"Old/A": "[[Old/B|B]]\n", "Old/B": "one\ntwo\n"}; err != nil || !maps.Equal(texts, want) {
		t.Errorf("%q, %v", texts, err)
	}
}
