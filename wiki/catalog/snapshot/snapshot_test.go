package snapshot

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
)

var (
	first = &Entry{
		Name: "A", Head: storage.Hash{1}, Title: "Title", Aliases: []string{"Other"}, Tags: []string{"tag"},
		Links: []Link{{"B", "label", true, true, 7, 9}},
	}
	second = &Entry{Name: "B", Head: storage.Hash{2}}
	both   = []*Entry{first, second}
)

func program(sum string) func() ([]byte, error) {
	return func() ([]byte, error) { return []byte(sum), nil }
}

// written returns a snapshot with both entries.
func written(t *testing.T) *File {
	t.Helper()
	f := &File{Dir: filepath.Join(t.TempDir(), "catalog"), Program: program("one"), Log: slog.New(slog.DiscardHandler)}
	f.Disk = func() storage.Disk { return storage.Disk{} }
	if err := f.Write(slices.Values(both)); err != nil {
		t.Fatal(err)
	}
	return f
}

func wantBoth(t *testing.T, f *File) {
	t.Helper()
	if got := f.Read(); !reflect.DeepEqual(got, map[string]*Entry{"A": first, "B": second}) {
		t.Errorf("the snapshot has %v", got)
	}
}

func TestOnlyItsProgramReadsIt(t *testing.T) {
	f := written(t)
	wantBoth(t, f)
	f.Program = program("two")
	if got := f.Read(); got != nil {
		t.Errorf("another program reads %v", got)
	}
}

func TestDamageIsNoticed(t *testing.T) {
	content, err := encode(slices.Values(both), []byte("one"), maxBytes)
	if err != nil {
		t.Fatal(err)
	}
	for at := range content {
		flipped := bytes.Clone(content)
		flipped[at] ^= 1
		for _, damaged := range [][]byte{flipped, content[:at]} {
			if got, err := decode(damaged, []byte("one")); err == nil || got != nil {
				t.Fatalf("damage at byte %d: %v, %v", at, got, err)
			}
		}
	}
}

func TestWhatDoesNotFitIsLeftOut(t *testing.T) {
	whole, err := encode(slices.Values(both), nil, maxBytes)
	if err != nil {
		t.Fatal(err)
	}
	cut, err := encode(slices.Values(both), nil, len(whole)-1)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := decode(cut, nil); err != nil || !reflect.DeepEqual(got, map[string]*Entry{"A": first}) {
		t.Errorf("it has %v, %v", got, err)
	}
}

func TestAFullDiskKeepsTheOldOne(t *testing.T) {
	f := written(t)
	f.Disk = func() storage.Disk { return storage.Disk{Size: 1 << 30, Free: 40<<20 + 1000, Reserve: 40 << 20} }
	if err := f.Write(slices.Values(both[:1])); !errors.Is(err, storage.ErrDiskFull) {
		t.Errorf("near the reserve: %v", err)
	}
	wantBoth(t, f)
}

func TestASmallSnapshotNeedsNoSpareRoom(t *testing.T) {
	f := written(t)
	f.Disk = func() storage.Disk { return storage.Disk{Size: 1 << 30, Free: 50 << 20, Reserve: 40 << 20} }
	if err := f.Write(slices.Values(both)); err != nil {
		t.Error(err)
	}
}

func TestAFailedWriteLeavesNothing(t *testing.T) {
	f := written(t)
	path := filepath.Join(f.Dir, fileName)
	if err := errors.Join(os.Remove(path), os.MkdirAll(filepath.Join(path, "in the way"), 0o700)); err != nil {
		t.Fatal(err)
	}
	if err := f.Write(slices.Values(both)); err == nil {
		t.Error("no error")
	}
	if left, err := os.ReadDir(f.Dir); err != nil || len(left) != 1 {
		t.Errorf("the folder has %v, %v", left, err)
	}
}

func TestAReplacedProgramHasNoChecksum(t *testing.T) {
	path := filepath.Join(t.TempDir(), "erwik")
	install := func(content string) (os.FileInfo, []byte) {
		if err := errors.Join(os.WriteFile(path+".new", []byte(content), 0o700), os.Rename(path+".new", path)); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		sum, err := sumOf(path, info)
		if err != nil {
			t.Fatal(err)
		}
		return info, sum
	}
	started, old := install("one")
	if _, sum := install("two"); bytes.Equal(sum, old) {
		t.Error("two programs have one checksum")
	}
	if sum, err := sumOf(path, started); err == nil {
		t.Errorf("the old program takes the checksum %x of the new one", sum)
	}
}
