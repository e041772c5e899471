//go:build compat

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatBulkCopy(t *testing.T) {
	t.Parallel()
	withReleases(t, checkBulkCopy, supportedReleases...)
}

// checkBulkCopy: a long pull passes between the releases in both directions, and the old one opens the tables that
// a copy has left when the node was killed.
func checkBulkCopy(t *testing.T, old release) {
	folder := t.TempDir()
	for i := range 2500 {
		text := strings.Repeat(fmt.Sprintf("Page %d. ", i), 20)
		harness.NoError(t, os.WriteFile(filepath.Join(folder, fmt.Sprintf("P%d.md", i)), []byte(text), 0o600))
	}
	a := harness.NewNode(t, "a")
	a.Binary = old.binary
	a.Start().AwaitReady()
	tool(t, ".", old.binary, "import", folder, "--node", "http://"+a.Address, "--data", a.Dir)
	b := harness.NewNode(t, "b", "--join", a.Address).Start().AwaitReady()
	harness.AwaitEqual(t, a, b)
	a.Stop()

	c := harness.NewNode(t, "c", "--join", b.Address)
	c.Binary = old.binary
	harness.AwaitEqual(t, b, c.Start().AwaitReady())

	b.Kill()
	b.Binary = old.binary
	b.Start().AwaitReady()
	b.WantRead("/P2000.md", 200, "Page 2000. Page 2000.")
	b.MustPut("After", "the rollback")
	harness.AwaitEqual(t, b, c)
	if _, err := os.Stat(filepath.Join(b.Dir, "damaged")); err == nil {
		t.Error("the old release has repaired the database")
	}
}
