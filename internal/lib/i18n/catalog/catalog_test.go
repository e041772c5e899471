package catalog

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"testing"
)

func TestReadReturnsEachFile(t *testing.T) {
	names, err := fs.Glob(os.DirFS("."), "*/*.json")
	if err != nil || len(names) == 0 {
		t.Fatalf("found %d files: %v", len(names), err)
	}
	for _, name := range names {
		want, wantErr := os.ReadFile(name)
		got, err := Read(name)
		if err := errors.Join(err, wantErr); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: got %d bytes and %v, want the %d of the file", name, len(got), err, len(want))
		}
	}
	if _, err := Read("tlh/pages.json"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an unknown language: got %v, want %v", err, fs.ErrNotExist)
	}
}
