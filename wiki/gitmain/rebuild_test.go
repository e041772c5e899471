package gitmain

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage/datadir"
)

func (w *wiki) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// noise returns bytes that do not compress.
func noise(seed byte, size int) string {
	b := make([]byte, size)
	rand.NewChaCha8([32]byte{seed}).Read(b)
	return string(b)
}

// TestDamagedWhileServing: a clone runs into a damaged block. A later one gets the same history.
func TestDamagedWhileServing(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	a := w.clone("a")
	const size = 3 << 20 // more than the table keeps in memory
	w.write(a, ".large", noise(1, size))
	w.write(a, "Home.md", "hello\n")
	if out, ok := w.push(a, "large"); !ok {
		t.Fatal(out)
	}
	tip := w.awaitMain("Home", "hello\n")
	timing.Until(t, "the damage is found", func() bool {
		if _, err := os.Stat(datadir.Aside(w.main.cfg.Dir)); err == nil {
			return true
		}
		tables, err := filepath.Glob(filepath.Join(w.main.cfg.Dir, "*.sst"))
		w.must(err)
		for _, name := range tables {
			if info, err := os.Stat(name); err != nil || info.Size() < size {
				continue
			}
			if f, err := os.OpenFile(name, os.O_WRONLY, 0); err == nil { // or a compaction has removed it
				_, err = f.WriteAt([]byte("damage"), size/2)
				w.must(errors.Join(err, f.Close()))
			}
		}
		w.tryGit("", "clone", "-q", w.url, t.TempDir())
		return false
	})
	if now := w.awaitMain("Home", "hello\n"); now != tip {
		t.Errorf("main was %s, and is rebuilt as %s", tip, now)
	}
}
