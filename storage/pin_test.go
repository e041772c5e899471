package storage

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/table"
)

// TestPebbleFormatIsPinned: released versions can't open a database of a later format.
func TestPebbleFormatIsPinned(t *testing.T) {
	fs := vfs.NewMem()
	openTest(t, fs, "e1")
	db, err := table.Open("/data/git", fs, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, dir := range []string{"/data/pebble", "/data/git"} {
		if d, err := pebble.Peek(dir, fs); err != nil || d.FormatMajorVersion != 24 {
			t.Errorf("%s: %v, %v; want format 24", dir, d, err)
		}
	}
}
