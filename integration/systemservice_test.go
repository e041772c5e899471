package integration

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestNotifiesServiceManager(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "notify")
	manager, err := net.ListenPacket("unixgram", path)
	noError(t, err)
	defer manager.Close()
	e1 := newNode(t, "e1")
	e1.env = append(e1.env, "NOTIFY_SOCKET="+path)
	e1.start()
	noError(t, manager.SetDeadline(time.Now().Add(patience)))
	message := make([]byte, 100)
	if n, _, err := manager.ReadFrom(message); string(message[:n]) != "READY=1" {
		t.Errorf("the manager got %q, %v; want READY=1", message[:n], err)
	}
}

// TestRootKeepsOwners has root work in the data directory of another user.
func TestRootKeepsOwners(t *testing.T) {
	t.Parallel()
	const user = 4711
	e1, backup := newNode(t, "e1").start().awaitReady(), filepath.Join(t.TempDir(), "backup")
	wantOfRoot := func(after, want string) {
		t.Helper()
		found, err := exec.Command("find", e1.dir, "-uid", "0", "!", "-type", "l", "-printf", "%P ").Output()
		if got := strings.TrimSpace(string(found)); err != nil || got != want {
			t.Errorf("after %s, root owns %q (%v), want %q", after, got, err, want)
		}
	}
	e1.mustPut("Page", "text\n")
	e1.mustOperate("backup", backup)
	e1.kill()

	e1.dir = t.TempDir()
	noError(t, os.Chown(e1.dir, user, user))
	e1.mustOperate("restore", backup)
	wantOfRoot("a restore", "")

	private := filepath.Join(e1.dir, "private")
	noError(t, os.WriteFile(private, nil, 0o600))
	e1.mustOperate("backup", backup)
	wantOfRoot("the backup of a stopped node", "private")
	noError(t, os.Remove(private))

	e1.start().awaitReady()
	noError(t, os.Link(backup, filepath.Join(e1.dir, "hard")))
	noError(t, os.Symlink(backup, filepath.Join(e1.dir, "soft")))
	e1.stop()
	wantOfRoot("serving", "hard")
}
