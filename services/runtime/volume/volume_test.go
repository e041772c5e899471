package volume

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func must(t *testing.T, all ...error) {
	t.Helper()
	if err := errors.Join(all...); err != nil {
		t.Fatal(err)
	}
}

func describe(t *testing.T, dir string) (text string) {
	must(t, filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		if target, notLink := os.Readlink(name); notLink == nil {
			text += fmt.Sprintln(name[len(dir):], target)
		} else if err == nil {
			content, _ := os.ReadFile(name)
			text += fmt.Sprintln(name[len(dir):], info.Mode(), info.ModTime(), string(content))
		}
		return err
	}))
	return text
}

func TestCopyIsFaithful(t *testing.T) {
	from, to := In(t.TempDir()), In(t.TempDir())
	must(t, from.Create("shop"), os.CopyFS(from.Path("shop"), fstest.MapFS{
		"数据.db": {Data: []byte("rows")}, ".git/HEAD": {}, "cache/CACHEDIR.TAG": {}, "empty": {Mode: fs.ModeDir},
		"link": {Data: []byte("/nowhere"), Mode: fs.ModeSymlink},
	}), os.Chmod(from.Path("shop/cache"), 0o500), os.Chmod(from.Path("shop/数据.db"), 0o640))
	var archive bytes.Buffer
	must(t, from.Pack(t.Context(), "shop", &archive))
	restore := func(content []byte) error {
		must(t, os.MkdirAll(to.Path(restoredName), 0o700), os.WriteFile(to.Path(restoredName+"/0"), content, 0o600))
		return to.FinishRestore()
	}
	if err := restore(archive.Bytes()[:archive.Len()-1600]); err == nil || to.Has("shop") {
		t.Fatalf("an archive that is cut off has become a volume: %v", err)
	}
	must(t, restore(archive.Bytes()))
	if want, got := describe(t, from.Path("shop")), describe(t, to.Path("shop")); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}

	must(t, os.WriteFile(to.Path("shop/later"), nil, 0o600), restore(archive.Bytes()))
	if _, err := os.Stat(to.Path("shop/later")); err != nil {
		t.Errorf("finishing a restore again has replaced the volume: %v", err)
	}
	if services, err := to.List(); !slices.Equal(services, []string{"shop"}) {
		t.Errorf("%v, %v", services, err)
	}
	must(t, from.Remove("shop"), to.Remove("shop"), to.Remove("shop"))
	if left, _ := os.ReadDir(string(to)); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

func TestVolumeThatDoesNotFitHoldsUpNoOther(t *testing.T) {
	from, to := In(t.TempDir()), In(t.TempDir())
	must(t, from.Create("odd"), from.Create("plain"), os.MkdirAll(to.Path(restoredName), 0o700))
	var odd, plain bytes.Buffer
	must(t, from.Pack(t.Context(), "odd", &odd), from.Pack(t.Context(), "plain", &plain))
	twins := bytes.Repeat(odd.Bytes()[:odd.Len()-1024], 2) // as on a disk that ignores case
	must(t, os.WriteFile(to.Path(restoredName+"/0"), twins, 0o600), os.WriteFile(to.Path(restoredName+"/1"), plain.Bytes(), 0o600))
	if err := to.FinishRestore(); !errors.Is(err, ErrPacked) || to.Has("odd") || !to.Has("plain") {
		t.Errorf("got %v", err)
	}
	if found := fmt.Sprint(to.Findings()); !strings.Contains(found, "could not be unpacked") {
		t.Errorf("doctor says %s", found)
	}
}
