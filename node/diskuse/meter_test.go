package diskuse

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestEachFolderCountsOnce(t *testing.T) {
	dir := t.TempDir()
	for name, size := range map[string]int{"pebble": 1, "git": 2, "thumbnails": 4, "volumes": 8, "chunks": 16, "nightly": 32} {
		folder := filepath.Join(dir, name)
		if err := errors.Join(os.Mkdir(folder, 0o700), os.WriteFile(filepath.Join(folder, "file"), make([]byte, size), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	m := NewMeter(nil, dir, func() (string, int64) { return filepath.Join(dir, "nightly"), 32 })
	folders, err := m.countFolders()
	got := m.withBackups(&count{shares: folders})
	if want := []share{{"database", 1}, {"derived_data", 6}, {"other", 8}, {"backups", 32}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}
