//go:build foreign

package foreign

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestRootKeepsOwners has root work in the data directory of another user.
func TestRootKeepsOwners(t *testing.T) {
	t.Parallel()
	const user = 4711
	e1, backup := harness.NewNode(t, "e1").Start().AwaitReady(), filepath.Join(t.TempDir(), "backup")
	wantOfRoot := func(after, want string) {
		t.Helper()
		found, err := exec.Command("find", e1.Dir, "-uid", "0", "!", "-type", "l", "-printf", "%P ").Output()
		if got := strings.TrimSpace(string(found)); err != nil || got != want {
			t.Errorf("after %s, root owns %q (%v), want %q", after, got, err, want)
		}
	}
	e1.MustPut("Page", "text\n")
	e1.MustOperate("backup", backup)
	e1.Kill()

	e1.Dir = t.TempDir()
	harness.NoError(t, os.Chown(e1.Dir, user, user))
	e1.MustOperate("restore", backup)
	wantOfRoot("a restore", "")

	private := filepath.Join(e1.Dir, "private")
	harness.NoError(t, os.WriteFile(private, nil, 0o600))
	e1.MustOperate("backup", backup)
	wantOfRoot("the backup of a stopped node", "private")
	harness.NoError(t, os.Remove(private))

	e1.Start().AwaitReady()
	harness.NoError(t, os.Link(backup, filepath.Join(e1.Dir, "hard")))
	harness.NoError(t, os.Symlink(backup, filepath.Join(e1.Dir, "soft")))
	e1.Stop()
	wantOfRoot("serving", "hard")
}
