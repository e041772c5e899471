//go:build compat

package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCompatBulkCopy(t *testing.T) {
	t.Parallel()
	withReleases(t, checkBulkCopy, thirdRelease)
}

// checkBulkCopy: a long pull passes between the releases in both directions, and the old one opens the tables that
// a copy has left when the node was killed.
func checkBulkCopy(t *testing.T, old release) {
	folder := t.TempDir()
	for i := range 2500 {
		text := strings.Repeat(fmt.Sprintf("Page %d. ", i), 20)
		noError(t, os.WriteFile(filepath.Join(folder, fmt.Sprintf("P%d.md", i)), []byte(text), 0o600))
	}
	a := newNode(t, "a")
	a.binary = old.binary
	a.start().awaitReady()
	tool(t, ".", old.binary, "import", folder, "--node", "http://"+a.address, "--data", a.dir)
	b := newNode(t, "b", "--join", a.address).start().awaitReady()
	awaitEqual(t, a, b)
	a.stop()

	c := newNode(t, "c", "--join", b.address)
	c.binary = old.binary
	awaitEqual(t, b, c.start().awaitReady())

	b.kill()
	b.binary = old.binary
	b.start().awaitReady()
	b.wantRead("/P2000.md", 200, "Page 2000. Page 2000.")
	b.mustPut("After", "the rollback")
	awaitEqual(t, b, c)
	if _, err := os.Stat(filepath.Join(b.dir, "damaged")); err == nil {
		t.Error("the old release has repaired the database")
	}
}
