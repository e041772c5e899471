//go:build network

package network

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestEraseDeletedAtTheReserve(t *testing.T) {
	t.Parallel()
	for name, restarts := range map[string]bool{"running": false, "restarted": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := harness.NewNode(t, "e1")
			disk := onSmallDisk(t, n)
			n.Start().AwaitReady()
			n.PutFile("logo.txt", []byte("logo"))
			n.PushFiles(".gitignore", "*.tmp", ".logo", "logo")
			n.PutFile("video.bin", harness.RandomBytes(14<<20))
			n.MustOperate("file", "rm", "video.bin")
			n.MustOperate("file", "rm", "logo.txt")
			// Only a built main has the content of .logo, and a full disk stops the build.
			n.MustPut("Last", "text\n")
			n.AwaitGitFile("Last.md", "text\n")
			disk.leave(belowReserve)
			if restarts {
				n.Stop()
				n.Start().AwaitReady()
			}
			n.AwaitFinding("ACT +disk: disk full")
			n.AwaitFinding("ok +space: .*deleted files 14.0 MiB")
			n.MustEraseDeleted()
			n.AwaitOutput(`"done": true`, "erase", "ls", "--json")
			n.AwaitGitFile(".gitignore", "*.tmp")
			n.AwaitGitFile(".logo", "logo")
			n.MustPut("Saved", "text\n")
		})
	}
}

// A node that has had no room for a push says so in its backup, and leaves the erasure to one that has the push.
func TestBackupAndErasureWithoutAllFiles(t *testing.T) {
	t.Parallel()
	whole := harness.NewNode(t, "whole").Start().AwaitReady()
	small := harness.NewNode(t, "small", "--join", whole.Address)
	disk := onSmallDisk(t, small)
	small.Start().AwaitReady()
	disk.leave(belowReserve)
	small.AwaitFinding("ACT +disk: disk full")
	whole.MustPut("Plan", "kept\n")
	whole.PutFile("old.txt", []byte("old"))
	whole.PushFiles(".gitignore", "*.tmp")
	whole.MustOperate("file", "rm", "old.txt")
	harness.AwaitEqual(t, whole, small)

	file, _, _ := small.BackUp()
	small.WantRefusal("written, but is incomplete", "backup", file)
	restored := harness.NewNode(t, "restored")
	restored.WantRefusal("the node can start", "restore", file, "--as-new")
	restored.Start().AwaitBody("/Plan.md", "kept")

	small.WantRefusal("erase at a node that has all files", "erase", "deleted")
	small.WantRefusal("lacks the content of some git pushes.*add --yes", "erase", "file", "old.txt")
	whole.MustEraseDeleted()
	whole.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	whole.AwaitGitFile(".gitignore", "*.tmp")
}

func TestErasureWaitsForRoomForGitFiles(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1")
	disk := onSmallDisk(t, n)
	n.Start().AwaitReady()
	n.PutFile("old.txt", []byte("old"))
	n.PushFiles(".gitignore", "*.tmp", ".large", string(harness.RandomBytes(3<<20)))
	n.MustOperate("file", "rm", "old.txt")
	disk.leave(10 << 20)
	n.AwaitFinding("ACT +disk: disk full")
	out, _ := n.EraseDeleted()
	harness.WantText(t, out, "nothing was erased, because", ".large")

	n.WantRefusal(`only in git, and are lost: \.large`, "erase", "file", "old.txt")
	n.MustOperate("erase", "file", "old.txt", "--yes")
	disk.leave(plentyFree)
	n.AwaitGitFile(".gitignore", "*.tmp")
}

// A node that erases a late copy must not take the saved git files with it, although it has no room to read them.
func TestLateCopyAtNodeWithoutAllFiles(t *testing.T) {
	t.Parallel()
	whole := harness.NewNode(t, "whole").Start().AwaitReady()
	small := harness.NewNode(t, "small", "--join", whole.Address)
	disk := onSmallDisk(t, small)
	small.Start().AwaitReady()
	whole.PutFile("old.txt", []byte("old"))
	small.AwaitFile("old.txt", []byte("old"))
	whole.PushFiles(".gitignore", "*.tmp")
	whole.MustOperate("file", "rm", "old.txt")
	harness.AwaitEqual(t, whole, small)
	whole.Stop()
	small.PutFile("old.txt", []byte("old"))
	small.Stop()
	disk.leave(15 << 20)
	whole.Start().AwaitReady()
	whole.MustOperate("erase", "file", "old.txt", "--yes")
	small.Start().AwaitReady()
	whole.AwaitOutput("took late copies", "erase", "ls")
	whole.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	whole.AwaitGitFile(".gitignore", "*.tmp")
}

// The push of such a move has no content. So the erasure keeps the file from main, or is refused.
func TestFileMovedOutOfTheWikiSurvives(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1")
	disk := onSmallDisk(t, n)
	n.Start().AwaitReady()
	n.PutFile("img/logo.txt", []byte("logo"))
	n.AwaitGitFile("img/logo.txt", "logo")
	clone := n.PushFiles(".gitignore", "*.tmp")
	harness.Git(t, clone, "mv", "img", ".img")
	harness.Git(t, clone, "commit", "-qm", "hide the pictures")
	harness.Git(t, clone, "push", "-q", "origin", "main")
	n.Stop()
	harness.NoError(t, os.RemoveAll(filepath.Join(n.Dir, "git")))
	disk.leave(belowReserve)
	n.Start().AwaitReady()
	n.WantRefusal(`only git has: \.img\n`, "erase", "deleted")
	disk.leave(plentyFree)
	n.AwaitGitFile(".img/logo.txt", "logo")
	n.MustEraseDeleted()
	n.AwaitOutput(`"done": true`, "erase", "ls", "--json")
	n.AwaitGitFile(".img/logo.txt", "logo")
}
