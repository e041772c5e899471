//go:build systems

package systems

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

//suite:exfat
func TestExFAT(t *testing.T) {
	t.Run("folder", func(t *testing.T) { native().syncCaseless(t, mountExFAT(t)) })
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
}
