package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// awaitMerged waits until all clones fast-forward to one main that has some files, given as pairs of path and text. No
// node may ever serve a clone of its own a forced update.
func awaitMerged(t *testing.T, clones []string, files ...string) {
	t.Helper()
	timing.Within(t, 2*timing.Patience, "one main with both histories", func() error {
		for _, clone := range clones {
			out, err := harness.TryGit(clone, "pull", "--ff-only")
			if strings.Contains(out, "forced update") {
				t.Fatal(out)
			}
			if err != nil {
				return harness.GitError(out, err)
			}
			if a, b := harness.Git(t, clones[0], "rev-parse", "HEAD"), harness.Git(t, clone, "rev-parse", "HEAD"); a != b {
				return fmt.Errorf("the clones have %s and %s", a, b)
			}
		}
		for i := 0; i < len(files); i += 2 {
			if text, err := os.ReadFile(filepath.Join(clones[0], files[i])); string(text) != files[i+1] {
				return fmt.Errorf("%s has %q, %v", files[i], text, err)
			}
		}
		return nil
	})
	harness.Git(t, clones[0], "fsck", "--strict")
	if listed := harness.Git(t, clones[0], "ls-files", ".erwik"); listed != "" {
		t.Errorf("the merge has caused %s", listed)
	}
}

func TestJoinMergesHistories(t *testing.T) {
	t.Parallel()
	a, b := harness.NewNode(t, "a").Start().AwaitReady(), harness.NewNode(t, "b").Start().AwaitReady()
	clones := []string{a.PushFiles("A.md", "a\n", ".github/a.yml", "a\n"), b.PushFiles("B.md", "b\n", ".github/b.yml", "b\n")}
	b.Stop()
	b.Start("--join", a.Address).AwaitReady()
	awaitMerged(t, clones, "A.md", "a\n", ".github/a.yml", "a\n", "B.md", "b\n", ".github/b.yml", "b\n")
}

// TestOldBackupKeepsPushes restores the founder from a backup that is older than all joins.
func TestOldBackupKeepsPushes(t *testing.T) {
	t.Parallel()
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	e1.PushFiles("First.md", "first\n")
	backup := filepath.Join(t.TempDir(), "backup")
	if out, err := harness.Run("backup", backup, "--data", e1.Dir, "--node", "http://"+e1.Address); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	e2 := harness.NewNode(t, "e2").Start("--join", e1.Address).AwaitReady()
	e3 := harness.NewNode(t, "e3").Start("--join", e1.Address).AwaitReady()
	harness.AwaitVoters(t, e2, 3)
	live := e2.PushFiles("G.md", "g\n", ".gitignore", "*.tmp\n")
	restored := harness.NewNode(t, "e1") // on another port, so that it is alone at first
	e1.Kill()
	if out, err := harness.Run("restore", backup, "--data", restored.Dir); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	alone := restored.Start().AwaitReady().PushFiles("Alone.md", "alone\n")
	restored.Stop()
	restored.Start("--join", e2.Address).AwaitReady()
	awaitMerged(t, []string{live, alone}, "G.md", "g\n", ".gitignore", "*.tmp\n", "Alone.md", "alone\n")
	harness.AwaitSameMain(t, timing.Patience, nil, restored, e2, e3)
}

// TestFounderReturnsWithPush: the only voter takes a push, is given up, and returns.
func TestFounderReturnsWithPush(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	all[1].PushFiles("First.md", "first\n")
	all[1].Stop()
	before := all[0].PushFiles("Founder.md", "founder\n", ".gitignore", "*.tmp\n")
	all[0].Stop()
	all[1].Start().AwaitReady().AwaitResponse("/-/api/v1/doctor", "be reached: e1")
	recoverGit(t, all[1])
	after := all[1].PushFiles(".mailmap", "map\n")
	all[0].Start().AwaitReady()
	awaitMerged(t, []string{before, after}, "Founder.md", "founder\n", ".gitignore", "*.tmp\n", ".mailmap", "map\n")
}
