//go:build network

package network

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// The server's backups share its disk, and the only copy of a new file is at a small node.
func TestBackupsGiveWayToAFile(t *testing.T) {
	t.Parallel()
	server := harness.NewNode(t, "server")
	disk := onSmallDisk(t, server)
	backups := filepath.Join(disk.dir, "backups")
	server.Start().AwaitReady()
	server.PutFile("old.bin", harness.RandomBytes(2_000_000))
	server.Stop()
	server.Start("--backup-dir", backups, "--backup-every", "1s", "--backup-keep", "100").AwaitReady()
	laptop := harness.NewNode(t, "laptop", "--join", server.Address).Start("--file-space", "0").AwaitReady()
	server.AwaitFinding("note +backup: old backups were removed early")
	video := filepath.Join(t.TempDir(), "video.bin")
	harness.NoError(t, os.WriteFile(video, harness.RandomBytes(60_000_000), 0o600))
	server.WantRefusal(`scheduled backups \(\d+\) take .* of that disk`, "file", "put", "video.bin", video)

	laptop.PutFile("new.bin", harness.RandomBytes(7_000_000))
	timing.Eventually(t, "the file is at the server", func() error {
		f, err := server.File("new.bin")
		if err != nil {
			return err
		}
		return harness.Same(f.Missing, 0)
	})
}
