package operatecmd

import (
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestIncompleteFilesAreNamed(t *testing.T) {
	const why = " incomplete in the backup, because their content is missing at this node, or damaged"
	for want, b := range map[string]storage.Backup{
		"1 file" + why:                          {Incomplete: 1},
		"2 files" + why + ": a.png, b.png":      {Incomplete: 2, IncompleteFiles: []string{"a.png", "b.png"}},
		"3 files" + why + "; among them: a.png": {Incomplete: 3, IncompleteFiles: []string{"a.png"}},
	} {
		if got := lacks(b); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOneSubjectCoversItsMessages(t *testing.T) {
	item := storage.BackupItem{Kind: "kept message", Count: 6, Names: []string{"o.>"}, Why: "gone"}
	got := lacks(storage.Backup{Incomplete: 6, Inventory: &storage.Inventory{Lacks: []storage.BackupItem{item}}})
	if want := []string{"the backup lacks 6 kept messages (o.>): gone"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
