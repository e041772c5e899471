//go:build compat

package compat

import (
	"os/exec"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestCompatBackupAndEraseDeleted(t *testing.T) {
	t.Parallel()
	withReleases(t, checkBackupAndEraseDeleted, supportedReleases...)
}

// checkBackupAndEraseDeleted: the old release restores a new backup. It also carries out an erasure of all deleted
// files, and spares the one that it has restored meanwhile.
func checkBackupAndEraseDeleted(t *testing.T, old release) {
	a := harness.NewNode(t, "a").Start().AwaitReady()
	photo := harness.RandomBytes(300_000)
	a.PutFile("photo.bin", photo)
	a.PutFile("gone.txt", []byte("gone"))
	file, _, _ := a.BackUp()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	if out, err := exec.Command(old.binary, "restore", file, "--as-new", "--data", b.Dir).CombinedOutput(); err != nil {
		t.Fatalf("restore: %v: %s", err, out)
	}
	b.Start().AwaitReady()
	a.PushFiles(".copy", "gone")
	a.MustOperate("file", "rm", "photo.bin")
	a.MustOperate("file", "rm", "gone.txt")
	harness.AwaitEqual(t, a, b)
	a.MustPut("Draft", "text\n")
	a.AwaitOutput("has begun", "erase", "page", "Draft", "--yes")

	a.Stop()
	b.PutFile("photo.bin", photo)
	b.Stop()
	a.Start().AwaitReady()
	a.MustEraseDeleted()
	b.Start().AwaitReady()
	a.AwaitCommand(`deleted +3 +done`, "erase", "ls", "--data", a.Dir)
	a.AwaitFile("photo.bin", photo)
	b.AwaitFile("photo.bin", photo)
	b.AwaitGitFile(".copy", "gone")
}
