package integration

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestClosedFolderOutlastsItsData starts a node without its data, and from backups before and after the rule.
func TestClosedFolderOutlastsItsData(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	n := newNode(t, "e1", "--folder", folder).start().awaitReady()
	n.mustPut("First", "first\n")
	older, _, _ := n.backUp()
	n.mustOperate("access", "set", "Pay", "--read", "users", "--write", "users", "--yes")
	if err := os.WriteFile(filepath.Join(folder, "Pay.md"), []byte("bonus\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	const synced = `ok +folder .*2 files, equal`
	n.awaitFinding(synced)
	newer, _, _ := n.backUp()
	stopUnread := func() {
		t.Helper()
		if status, body, err := n.do("GET", "/Pay.md", nil, nil); err != nil || status == http.StatusOK {
			t.Fatalf("a visitor gets %d %s, %v", status, body, err)
		}
		n.stop()
	}
	stopUnread()

	n.dir = t.TempDir()
	remedy := n.start().awaitReady().awaitFinding(`ACT +folder .*does not have that wiki`)
	wantText(t, remedy, "erwik restore", "--join", "erwik folder adopt")
	n.wantRefusal("everybody could read", "folder", "adopt", folder)
	stopUnread()

	n.restoreFrom(newer, "--as-new")
	n.start().awaitReady().awaitFinding(synced)
	stopUnread()

	n.restoreFrom(older)
	remedy = n.start().awaitReady().awaitFinding(`ACT +folder .*rules that this node does not have`)
	_, commands, _ := strings.Cut(remedy, ":  ")
	for command := range strings.SplitSeq(commands, " && ") {
		if out, err := run(strings.Fields(command)[1:]...); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
	}
	n.awaitFinding(synced)
	stopUnread()
}
