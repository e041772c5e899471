//go:build network

package network

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestClaimsDoNotWaitForSlowLine opens and closes a file in one office, while another is behind a line of 2,000 bit/s.
//
//suite:timing
func TestClaimsDoNotWaitForSlowLine(t *testing.T) {
	t.Parallel()
	dirs := []string{harness.SourceDir(t, "Budget.xlsx", "\x00first"), t.TempDir(), t.TempDir()}
	s := formTwoSites(t, 2, 1, func(i int) []string {
		return []string{"--folder", dirs[i], "--mesh-site", []string{"town", "town", "village"}[i]}
	})
	awaitWritable := func(patience time.Duration, dir string, want bool) time.Duration {
		t.Helper()
		return timing.Within(t, patience, "the mode of the file", func() error {
			info, err := os.Stat(filepath.Join(dir, "Budget.xlsx"))
			if err == nil && (info.Mode()&0o200 != 0) != want {
				err = fmt.Errorf("got %v, want it writable: %t", info.Mode(), want)
			}
			return err
		})
	}
	awaitWritable(timing.Patience, dirs[1], true)
	awaitWritable(timing.Patience, dirs[2], true)
	s.line.throttle(1540)
	lock := filepath.Join(dirs[0], "~$Budget.xlsx")
	for range 3 { // a pause of a minute between two entries would use up the patience
		harness.NoError(t, os.WriteFile(lock, nil, 0o644))
		timing.Target(t, "a claim reaches the same site", awaitWritable(50*time.Second, dirs[1], false), 2*time.Second)
		harness.NoError(t, os.Remove(lock))
		timing.Target(t, "its end does", awaitWritable(50*time.Second, dirs[1], true), 2*time.Second)
	}
	harness.NoError(t, os.WriteFile(lock, nil, 0o644))
	awaitWritable(linePatience, dirs[2], false)
}
