package runtime

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/state/blob"
)

func TestFolderLastsForOneUse(t *testing.T) {
	full := false
	space := scratchSpace{DataDir: t.TempDir(), DiskFull: func() bool { return full }}
	use := func(dir string) error { return os.WriteFile(filepath.Join(dir, "file"), nil, 0o600) }
	if err := space.InFolder(use); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(WorkRoot(space.DataDir)); err != nil || len(left) > 0 {
		t.Errorf("left: %v, %v", left, err)
	}
	full = true
	if err := space.InFolder(use); !errors.Is(err, ErrDiskFull) {
		t.Errorf("on a full disk: %v", err)
	}
}

func TestEvictionSparesPinnedAndNewCode(t *testing.T) {
	space := scratchSpace{CacheDir: t.TempDir()}
	var modules []blob.ID // the newest first
	for age := range spareModules + 2 {
		id := blob.ID(fmt.Sprintf("%064x", age))
		modules = append(modules, id)
		written := time.Now().Add(-time.Duration(age) * time.Hour)
		if err := errors.Join(os.MkdirAll(space.CodeCache(id), 0o700), os.Chtimes(space.CodeCache(id), written, written)); err != nil {
			t.Fatal(err)
		}
	}
	if err := space.EvictCode(modules[spareModules+1:], time.Minute); err != nil {
		t.Fatal(err)
	}
	for age, id := range modules {
		_, err := os.Stat(space.CodeCache(id))
		if evicted := err != nil; evicted != (age == spareModules) {
			t.Errorf("the module of age %d: %v", age, err)
		}
	}
}
