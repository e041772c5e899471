package integration

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestClosedFolderOutlastsItsData starts a node without its data, and from backups before and after the rule.
func TestClosedFolderOutlastsItsData(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	n := harness.NewNode(t, "e1", "--folder", folder).Start().AwaitReady()
	n.MustPut("First", "first\n")
	older, _, _ := n.BackUp()
	n.MustOperate("access", "set", "Pay", "--read", "users", "--write", "users", "--yes")
	if err := os.WriteFile(filepath.Join(folder, "Pay.md"), []byte("bonus\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	const synced = `ok +folder .*2 files, equal`
	n.AwaitFinding(synced)
	newer, _, _ := n.BackUp()
	stopUnread := func() {
		t.Helper()
		if status, body, err := n.Do("GET", "/Pay.md", nil, nil); err != nil || status == http.StatusOK {
			t.Fatalf("a visitor gets %d %s, %v", status, body, err)
		}
		n.Stop()
	}
	stopUnread()

	n.Dir = t.TempDir()
	remedy := n.Start().AwaitReady().AwaitFinding(`ACT +folder .*does not have that wiki`)
	harness.WantText(t, remedy, "erwik restore", "--join", "erwik folder adopt")
	n.WantRefusal("everybody could read", "folder", "adopt", folder)
	stopUnread()

	restoreFrom(n, newer, "--as-new")
	n.Start().AwaitReady().AwaitFinding(synced)
	stopUnread()

	restoreFrom(n, older)
	remedy = n.Start().AwaitReady().AwaitFinding(`ACT +folder .*rules that this node does not have`)
	_, commands, _ := strings.Cut(remedy, ":  ")
	for command := range strings.SplitSeq(commands, " && ") {
		if out, err := harness.Run(strings.Fields(command)[1:]...); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	n.AwaitFinding(synced)
	stopUnread()
}
