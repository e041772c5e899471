package build

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestParseRepository(t *testing.T) {
	for text, public := range map[string]string{
		"https://ann:secret@git.example/a.git#v1:cmd/api/": "https://git.example/a.git#v1:cmd/api",
		"git@git.example:team/a.git":                       "git@git.example:team/a.git",
		"FILE:/home/ann/a#:sub":                            "file:a#HEAD:sub",
		// These are refused.
		"/home/ann/a": "", "../a@b:c": "", "ext::sh": "", "--option": "", "https://git.example/a#--option": "", "https://git.example/a#:../b": "",
	} {
		if r, err := ParseRepository(text); (err != nil) != (public == "") || err == nil && r.Public() != public {
			t.Errorf("%s: %q, %v", text, r.Public(), err)
		}
	}
}

func FuzzParseRepository(f *testing.F) {
	f.Add("ssh://git.example/a#main:b")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := ParseRepository(text)
		if err == nil && (!fs.ValidPath(r.Dir) || r.Ref[0] == '-' || r.Local() != strings.HasPrefix(r.URL, "file:")) {
			t.Errorf("%q is accepted as %+v", text, r)
		}
	})
}

func TestDataWithinToolchainStaysHidden(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{"bin/cc": {}, "var/data/key": {}, "var/other": {}, "link": {Data: []byte("var"), Mode: fs.ModeSymlink}}); err != nil {
		t.Fatal(err)
	}
	if got := without(dir, dir+"/var/data"); !slices.Equal(got, []string{dir + "/bin", dir + "/var/other"}) {
		t.Errorf("readable: %v", got)
	}
}

func TestPatchesFitThisReleaseOfGo(t *testing.T) {
	goroot, err := query(t.Context(), "go", "env", "GOROOT")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range wasmPatches() {
		text, err := os.ReadFile(filepath.Join(goroot, "src", p.file))
		if count := strings.Count(string(text), p.old); count != 1 {
			t.Errorf("%s has %q %d times: %v", p.file, p.old, count, err)
		}
	}
}
