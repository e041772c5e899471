//go:build systems

package systems

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:exfat
func TestExFAT(t *testing.T) {
	t.Run("folder", func(t *testing.T) { native().syncCaseless(t, mountExFAT(t)) })
	t.Run("closed", func(t *testing.T) { native().keepClosed(t, mountExFAT(t)) })
	t.Run("export", func(t *testing.T) { native().exportCaseless(t, mountExFAT(t)) })
}

// mountExFAT returns a new disk. Its driver gives each spelling of a name its own inode number.
func mountExFAT(t *testing.T) string {
	image, dir := harness.PlainFile(t, ""), t.TempDir()
	harness.NoError(t, os.Truncate(image, 16<<20))
	mustRun(t, exec.Command("mkfs.exfat", image))
	device := mustRun(t, exec.Command("losetup", "--find", "--show", image))
	t.Cleanup(func() { mustRun(t, exec.Command("losetup", "--detach", device)) })
	mustRun(t, exec.Command("mount.exfat-fuse", device, dir))
	t.Cleanup(func() { mustRun(t, exec.Command("umount", dir)) })
	return dir
}

// awaitFiles waits until a folder has exactly these visible files, with their directories in lower case. It gives up
// before the node's periodic scan could make up for a missed change.
func awaitFiles(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	timing.Within(t, 30*time.Second, "the files", func() error {
		got := map[string]string{}
		err := fs.WalkDir(os.DirFS(dir), ".", func(file string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || strings.Contains("/"+file, "/.") {
				return err
			}
			text, err := os.ReadFile(filepath.Join(dir, file))
			parent, name := filepath.Split(file)
			got[strings.ToLower(parent)+name] = string(text)
			return err
		})
		if err != nil {
			return err
		}
		return harness.Same(got, want)
	})
}

// syncCaseless syncs a folder whose disk ignores case and refuses question marks.
func (s system) syncCaseless(t *testing.T, dir string) {
	peer := native().start(t, "peer")
	n := s.start(t, "e1", "--folder", dir, "--join", peer.Address)
	files := map[string]string{}
	for _, names := range [][2]string{
		{"Lost your key?", "Lost your key%3F.md"}, {"Team/A", "team/A.md"}, {"team/B", "team/B.md"},
		{"guide/One", "guide/One.md"}, {"guide/Two", "guide/Two.md"}, {"note", "note.md"}, {"IT", "IT.md"},
	} {
		page, file := names[0], names[1]
		files[file] = page + "\n"
		operateWith(files[file], peer, "page", "put", page)
		awaitFiles(t, dir, files)
	}

	for from, to := range map[string]string{"guide/One": "Guide/One", "guide/Two": "Guide/Two", "note": "Note"} {
		operate(peer, "page", "mv", from, to)
	}
	peer.MustPut("Guide/Two", "moved\n")
	delete(files, "note.md")
	files["Note.md"], files["guide/Two.md"] = "note\n", "moved\n"
	awaitFiles(t, dir, files)

	peer.MustPut("It", "The novel.\n")
	awaitPrinted(n, "the disk ignores capitals, and has the file IT.md", "doctor")
	operate(peer, "page", "rm", "IT")
	delete(files, "IT.md")
	files["It.md"] = "The novel.\n"
	awaitFiles(t, dir, files)

	n.FolderRest()
	write(t, dir+"/Team/B.md", "team/B\nedited\n")
	awaitPage(peer, "team/B", "team/B\nedited\n")
	interrupt(n)
	write(t, dir+"/Lost your key%3F.md", "Call the office.\n")
	n.Start().AwaitReady()
	awaitPrinted(peer, "Call the office.", "page", "get", "Lost your key?")
	awaitPrinted(n, "7 files, equal to the wiki", "doctor")
}

func (s system) exportCaseless(t *testing.T, dir string) {
	n := s.start(t, "e1")
	for _, page := range []string{"IT", "It", "guide/One"} {
		n.MustPut(page, page+"\n")
	}
	files := map[string]string{"IT.md": "IT\n", "It (2).md": "It\n", "guide/One.md": "guide/One\n"}
	operate(n, "export", dir)
	awaitFiles(t, dir, files)
	operate(n, "page", "mv", "guide/One", "Guide/One")
	operate(n, "export", dir, "--prune")
	awaitFiles(t, dir, files)

	other := s.start(t, "e2")
	operate(other, "import", dir)
	awaitPage(other, "Guide/One", "guide/One\n")

	write(t, dir+"/guide/One.md", "mine\n")
	operate(n, "page", "mv", "Guide/One", "Guide/ONE")
	files["guide/One.md"], files["guide/ONE (2).md"] = "mine\n", "guide/One\n"
	for range 2 {
		operate(n, "export", dir, "--prune")
		awaitFiles(t, dir, files)
	}
}

// keepClosed has closed pages in directories with other capitals, and then copies these to a disk that minds case.
func (s system) keepClosed(t *testing.T, dir string) {
	n := s.start(t, "e1", "--folder", dir)
	n.MustPut("hr/Pay", "pay\n")
	n.MustPut("Team/A", "open\n")
	awaitPrinted(n, "2 files, equal to the wiki", "doctor")
	operate(n, "page", "mv", "hr", "HR")
	for _, folder := range []string{"HR", "team", "Board"} {
		operate(n, "access", "set", folder, "--read", "users", "--write", "users")
	}
	operateWith("closed\n", n, "page", "put", "team/B")
	awaitPrinted(n, "3 files, equal to the wiki", "doctor")
	write(t, dir+"/hr/New.md", "a raise\n")
	write(t, dir+"/Team/New.md", "for whom?\n")
	harness.NoError(t, os.Mkdir(dir+"/board", 0o777))
	write(t, dir+"/board/First.md", "minutes\n")
	awaitPrinted(n, "its directory also stands for Board", "doctor")
	harness.NoError(t, os.Remove(dir+"/board/First.md"))
	check := func() {
		t.Helper()
		awaitPrinted(n, "a raise", "page", "get", "HR/New")
		awaitPrinted(n, "Team/New.md is not synced: its directory also stands for team", "doctor")
		awaitPrinted(n, "4 files, not synced: 1 file", "doctor")
		pages := operate(n, "page", "ls")
		for _, twin := range []string{"hr/", "board/", "Team/B", "Team/New"} {
			if strings.Contains(pages, twin) {
				t.Fatalf("%s is among the pages:\n%s", twin, pages)
			}
		}
	}
	check()

	interrupt(n)
	copied := t.TempDir()
	harness.NoError(t, os.CopyFS(copied, os.DirFS(dir)))
	n.Args[slices.Index(n.Args, dir)] = copied
	n.Start().AwaitReady()
	check()
}

// TestExportAsUser is in this lane because it needs root, to become a user whom modes and groups restrict.
//
//suite:exfat
func TestExportAsUser(t *testing.T) {
	const user, otherGroup = 1500, 1501
	n := native().start(t, "e1")
	dir := t.TempDir()
	harness.NoError(t, os.Chmod(filepath.Dir(dir), 0o755))
	harness.NoError(t, os.Chown(dir, user, user))
	mustRun(t, exec.Command("install", n.Binary, dir+"/erwik"))
	export := func(text string) {
		n.MustPut("A", text)
		cmd := exec.Command(dir+"/erwik", "export", "out", "--node", "http://"+n.Address)
		cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir}
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: user, Gid: user}}
		mustRun(t, cmd)
	}
	export("one\n")
	file, tag := dir+"/out/A.md", make([]byte, 3)
	harness.NoError(t, unix.Setxattr(file, "user.xdg.tags", []byte("red"), 0))
	harness.NoError(t, os.Chown(file, user, otherGroup))
	harness.NoError(t, os.Chmod(file, 0o440))
	export("two\n")
	info, err := os.Stat(file)
	harness.NoError(t, err)
	_, err = unix.Getxattr(file, "user.xdg.tags", tag)
	if info.Mode() != 0o400 || string(tag) != "red" {
		t.Errorf("the file has the mode %v and the tag %q, %v", info.Mode(), tag, err)
	}
}
