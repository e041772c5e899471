//go:build compat

package compat

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

//suite:long
func TestCompatLargeFiles(t *testing.T) {
	t.Parallel()
	withReleases(t, checkLargeFiles, sixthRelease)
}

// checkLargeFiles: a wiki that the old release has founded takes a large file only when all nodes are upgraded, and an
// admin has allowed it. The old release then refuses its data.
func checkLargeFiles(t *testing.T, old release) {
	attic := harness.NewNode(t, "attic")
	attic.Binary = old.binary
	attic.Start().AwaitReady().MustPut("Old", "x\n")
	office := harness.NewNode(t, "office", "--join", attic.Address).Start().AwaitReady()
	film := make([]byte, 64<<20+1)
	put := []string{"file", "put", "film.mp4", harness.PlainFile(t, string(film))}
	office.AwaitOutput("files above 64 MiB: attic", put...)
	office.WantRefusal("files above 64 MiB: attic", "file", "allow-large")
	office.PutFile("book.pdf", film[1:])
	attic.AwaitFile("book.pdf", film[1:])
	harness.AwaitEqual(t, attic, office)

	attic.Stop()
	attic.Binary = ""
	attic.Start().AwaitReady()
	office.AwaitOutput("erwik file allow-large", put...)
	office.AwaitOutput("erwik file allow-large", "import", harness.SourceDir(t, "film.mp4", string(film), "P.md", "x"), "--dry-run")
	office.WantOutput(0, "ends rollbacks", "file", "allow-large")
	office.MustOperate(put...)
	attic.AwaitFile("film.mp4", film)

	backup, _, _ := attic.BackUp()
	if out, err := exec.Command(old.binary, "restore", backup, "--data", t.TempDir()).CombinedOutput(); err == nil || !strings.Contains(string(out), "format 10") {
		t.Errorf("restore by the old release: %v: %s; want a refusal of format 10", err, out)
	}
	attic.Stop()
	attic.Binary = old.binary
	if err := attic.TryStart(); err == nil {
		t.Error("the old release has opened the data directory")
	}
}
