package medium

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage/format"
)

func TestFolderTouchesOnlyItsOwnFiles(t *testing.T) {
	dir, outside := t.TempDir(), filepath.Join(t.TempDir(), "key")
	f, err := Open(filepath.Join(dir, Subfolder))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	name, link := NewName(format.NodeID{1}), NewName(format.NodeID{1})
	at := func(name string) string { return filepath.Join(dir, Subfolder, name) }
	err = errors.Join(
		f.Write(name, []byte("whole")), f.Sync(), os.WriteFile(outside, []byte("secret"), 0o600), os.Symlink(outside, at(link)),
		os.WriteFile(at(link+tempSuffix), nil, 0o600), os.WriteFile(at("._"+name), nil, 0o600), os.WriteFile(at("letter.tmp"), nil, 0o600),
	)
	if err != nil {
		t.Fatal(err)
	}
	if names, err := f.List(); err != nil || !slices.Equal(names, []string{name}) {
		t.Errorf("list: %q, %v", names, err)
	}
	if left, _ := filepath.Glob(at("*.tmp")); !slices.Equal(left, []string{at("letter.tmp")}) {
		t.Errorf("left: %q", left)
	}
	if start, err := f.Read(name, 3); string(start) != "who" {
		t.Errorf("read: %q, %v", start, err)
	}
	if data, err := f.Read(link, 10); err == nil {
		t.Errorf("a link leads to %q", data)
	}
	if f.Remove("letter.tmp") == nil || f.Write("../"+name, nil) == nil {
		t.Error("another name is accepted")
	}
}

func TestNames(t *testing.T) {
	name := NewName(format.NodeID{1})
	if !IsNamedBy(name, format.NodeID{1}) || IsNamedBy(name, format.NodeID{2}) || IsNamedBy("ab", format.NodeID{1}) {
		t.Errorf("%s has the wrong writer", name)
	}
}
