package doctor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestChunksOnAnotherDiskAreNoted(t *testing.T) {
	// Mounting needs privileges, and /proc is always a file system of its own.
	for target, want := range map[string]int{t.TempDir(): 0, "/proc": 1, "nowhere": 0} {
		data := t.TempDir()
		chunks := filepath.Join(data, "chunks")
		if err := os.Symlink(target, chunks); err != nil {
			t.Fatal(err)
		}
		got := secondDiskFindings(data)
		if len(got) != want || want > 0 && !strings.Contains(got[0].Text, chunks) {
			t.Errorf("chunks at %s: got %+v, want %d findings", target, got, want)
		}
	}
}
