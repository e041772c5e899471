package integration

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestScheduledBackups(t *testing.T) {
	t.Parallel()
	disk := filepath.Join(t.TempDir(), "disk")
	n := newNode(t, "e1", "--backup-dir", disk+"/wiki", "--backup-every", "1s", "--backup-keep", "2").start().awaitReady()
	n.mustPut("Plan", "kept\n")
	n.awaitPage("/-/metrics", "erwik_backup_failed 1")
	if out, err := n.operate("doctor"); exitStatus(err) != 1 || !strings.Contains(out, "ACT   backup: failed") {
		t.Errorf("doctor: %v: %s", err, out)
	}
	noError(t, os.Mkdir(disk, 0o700))
	eventually(t, "three backups", func() error {
		if strings.Count(n.log.String(), "backup written") < 3 {
			return errors.New(n.log.String())
		}
		return nil
	})
	n.awaitPage("/-/metrics", "erwik_backup_failed 0")
	n.stop()
	files, err := filepath.Glob(disk + "/wiki/*")
	if err != nil || len(files) != 2 {
		t.Fatalf("got %q, %v, want two backups", files, err)
	}
	restored := newNode(t, "e1")
	if out, err := run("restore", files[1], "--data", restored.dir); err != nil {
		t.Fatalf("restore: %v: %s", err, out)
	}
	restored.start().awaitPage("/Plan.md", "kept")
}
