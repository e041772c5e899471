//go:build foreign

package node

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/route"
)

func (d driveTeam) address() string {
	return "http://" + d.ann.node.Addr().String() + route.Drive + "/"
}

// TestLitmus allows two failures. The library has no shared locks, which no file manager or office program asks for. And
// encoding/xml accepts XML that binds a prefix to the empty namespace, which no client sends.
func TestLitmus(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	litmus := exec.CommandContext(t.Context(), "litmus", "--keep-going", d.address(), "ann", d.annsToken.token())
	litmus.Dir = t.TempDir()
	out, _ := litmus.CombinedOutput() // its status tells of the two
	var failed []string
	for _, match := range regexp.MustCompile(`(\w+)\.* (?:FAIL|WARNING)`).FindAllSubmatch(out, -1) {
		failed = append(failed, string(match[1]))
	}
	want := []string{"propfind_invalid2", "lock_shared"}
	if suites := strings.Count(string(out), "summary for"); suites != 5 || !slices.Equal(failed, want) {
		t.Errorf("got %d suites and the failures %q, want 5 and %q:\n%s", suites, failed, want, out)
	}
}

func TestRclone(t *testing.T) {
	t.Parallel()
	d, dir := newDriveTeam(t, Config{}), t.TempDir()
	rclone := func(args ...string) {
		t.Helper()
		command := exec.CommandContext(t.Context(), "rclone", append(args, "--retries=1", "--config="+os.DevNull)...)
		command.Env = append(os.Environ(), "RCLONE_WEBDAV_URL="+d.address(), "RCLONE_WEBDAV_BEARER_TOKEN="+d.annsToken.token())
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("rclone %q: got %v, want success:\n%s", args, err, out)
		}
	}
	write := func(files map[string]string) {
		for name, content := range files {
			if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o777); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	write(map[string]string{
		"Windows.md": "one\r\n\r\ntwo\r\n\r\nthree\r\n", "Mixed.md": "a\r\nb\n", "Budget.xlsx": "first", "资料/.gitignore": "bin\n", "Windows.md.bak": "old",
	})
	rclone("copy", dir, ":webdav:Drive")
	rclone("check", "--download", dir, ":webdav:Drive")

	d.bobsToken.overwrite("Drive/Windows", "one\n\ntwo\n\nthree by bob\n")
	d.bob.put("Drive/Budget.xlsx", "bob's version")
	write(map[string]string{"Windows.md": "one by ann herself\r\n\r\ntwo\r\n\r\nthree\r\n", "Budget.xlsx": "second"})
	rclone("copy", dir, ":webdav:Drive")
	d.bob.wantFile("Drive/Windows.md", "one by ann herself\r\n\r\ntwo\r\n\r\nthree by bob\r\n")
	d.bob.wantFile("Drive/Budget (conflicted copy, e1).xlsx", "second")

	rclone("deletefile", ":webdav:Drive/Budget (conflicted copy, e1).xlsx")
	rclone("moveto", ":webdav:Drive/Budget.xlsx", ":webdav:Drive/2027/Budget.xlsx")
	d.wantAuthors("Drive/Budget.xlsx", "ann", "bob", "ann", "ann", "ann")
	rclone("moveto", ":webdav:Drive", ":webdav:Archive")
	rclone("purge", ":webdav:Archive/资料")
	d.bob.wantTree("Archive/", "Archive/2027/", "Archive/2027/Budget.xlsx", "Archive/Mixed.md", "Archive/Windows.md")
}
