package integration

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// TestFirstCloneAfterDamage damages objects that only a clone reads, far into its pack.
func TestFirstCloneAfterDamage(t *testing.T) {
	t.Parallel()
	n := newNode(t, "e1").start().awaitReady()
	var files []string
	for i := range 12 {
		files = append(files, fmt.Sprintf("Page-%d.md", i), hex.EncodeToString(randomBytes(50_000+i))+"\n")
	}
	tip := git(t, n.pushFiles(files...), "rev-parse", "main")
	n.stop()
	n.start().awaitReady().stop() // a start turns the log into tables
	tables, err := filepath.Glob(filepath.Join(n.dir, "git", "*.sst"))
	noError(t, err)
	for _, name := range tables {
		if info, err := os.Stat(name); err == nil && info.Size() > 100_000 {
			flip(t, name)
		}
	}
	n.start().awaitReady()
	clone := t.TempDir()
	git(t, clone, "clone", "-q", n.gitURL(), ".")
	git(t, clone, "merge-base", "--is-ancestor", tip[:40], "main")
	n.awaitResponse("/-/api/v1/doctor", "git/ was damaged")
}
