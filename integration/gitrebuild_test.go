package integration

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestFirstCloneAfterDamage damages objects that only a clone reads, far into its pack.
func TestFirstCloneAfterDamage(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	var files []string
	for i := range 12 {
		files = append(files, fmt.Sprintf("Page-%d.md", i), hex.EncodeToString(harness.RandomBytes(50_000+i))+"\n")
	}
	tip := harness.Git(t, n.PushFiles(files...), "rev-parse", "main")
	n.Stop()
	n.Start().AwaitReady().Stop() // a start turns the log into tables
	tables, err := filepath.Glob(filepath.Join(n.Dir, "git", "*.sst"))
	harness.NoError(t, err)
	for _, name := range tables {
		if info, err := os.Stat(name); err == nil && info.Size() > 100_000 {
			flip(t, name)
		}
	}
	n.Start().AwaitReady()
	clone := t.TempDir()
	harness.Git(t, clone, "clone", "-q", n.GitURL(), ".")
	harness.Git(t, clone, "merge-base", "--is-ancestor", tip[:40], "main")
	n.AwaitResponse("/-/api/v1/doctor", "git/ was damaged")
}
