package storage

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestBackupNamesItsIncompleteFiles(t *testing.T) {
	fs := vfs.NewMem()
	s := openTest(t, fs, "e1")
	const lost = maxIncompleteNames + 2
	var want []string
	var hashes []Hash
	for i := range lost {
		path := fmt.Sprintf("closed/%d.bin", i)
		hashes = append(hashes, mustSave(t, s, upload(t, s, path, path))[0].Hash)
		want = append(want, path)
	}
	slices.Reverse(want)
	want = want[:maxIncompleteNames]
	if err := fs.RemoveAll("/data/chunks"); err != nil {
		t.Fatal(err)
	}
	check := func(when string) {
		t.Helper()
		file := backup(t, s)
		checked, err := CheckBackup(bytes.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		_, restored := restore(t, file, false)
		for _, got := range []Backup{checked, restored} {
			if got.Incomplete != lost || !slices.Equal(got.IncompleteFiles, want) {
				t.Errorf("%s: got %d and %q, want %d and %q", when, got.Incomplete, got.IncompleteFiles, lost, want)
			}
		}
	}
	check("found by the backup")
	for _, h := range hashes {
		if _, err := s.RecheckChunks(h); err != nil {
			t.Fatal(err)
		}
	}
	check("known before")
}
