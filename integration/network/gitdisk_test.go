//go:build network

package network

import (
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// A first clone neither hangs on a disk that has just filled up, nor takes the last room for saves.
func TestFirstCloneOnFullDisk(t *testing.T) {
	t.Parallel()
	t.Run("below the reserve", func(t *testing.T) { cloneOnFullDisk(t, belowReserve) })
	t.Run("a little above it", func(t *testing.T) { cloneOnFullDisk(t, 21<<20) })
}

func cloneOnFullDisk(t *testing.T, free int64) {
	t.Parallel()
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	e2 := harness.NewNode(t, "e2", "--join", e1.Address)
	disk := onSmallDisk(t, e2)
	e2.Start().AwaitReady()
	var files []string
	for i := range 2100 {
		files = append(files, fmt.Sprint("P", i, ".md"), "x\n")
	}
	e1.MustOperate("import", harness.SourceDir(t, files...))
	harness.AwaitEqual(t, e1, e2)
	disk.leave(free)
	if out, err := harness.TryGit(t.TempDir(), "clone", e2.GitURL()); err == nil || !strings.Contains(out, "disk is full") {
		t.Errorf("a clone: %v: %s", err, out)
	}
	if free == belowReserve {
		disk.leave(plentyFree)
	}
	timing.Eventually(t, "a save", func() error {
		_, _, err := e2.Put("Saved", "text\n")
		return err
	})
	disk.leave(plentyFree)
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Saved": "text\n", "P2099": "x\n"}, e2, e1)
}
