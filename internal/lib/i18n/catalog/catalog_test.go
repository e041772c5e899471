package catalog

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path"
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

// If the tag changed package i18n, `make test` would compile half of the program a second time.
func TestTagLeavesImportersUnchanged(t *testing.T) {
	compiled := func(tags string) string {
		id, err := exec.Command("go", "list", "-export", "-tags="+tags, "-f", "{{.BuildID}}", "..").Output()
		if err != nil {
			t.Fatal(err)
		}
		return path.Base(string(id)) // the hash of the result follows that of the inputs
	}
	if got, want := compiled("catalogdir"), compiled(""); got != want {
		t.Errorf("with the tag, package i18n compiles to %q, want %q", got, want)
	}
}
