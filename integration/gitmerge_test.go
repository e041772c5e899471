package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// awaitMerged waits until all clones fast-forward to one main that has some files, given as pairs of path and text. No
// node may ever serve a clone of its own a forced update.
func awaitMerged(t *testing.T, clones []string, files ...string) {
	t.Helper()
	within(t, 2*patience, "one main with both histories", func() error {
		for _, clone := range clones {
			out, err := tryGit(clone, "pull", "--ff-only")
			if strings.Contains(out, "forced update") {
				t.Fatal(out)
			}
			if err != nil {
				return gitError(out, err)
			}
			if a, b := git(t, clones[0], "rev-parse", "HEAD"), git(t, clone, "rev-parse", "HEAD"); a != b {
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
	git(t, clones[0], "fsck", "--strict")
	if listed := git(t, clones[0], "ls-files", ".erwik"); listed != "" {
		t.Errorf("the merge has caused %s", listed)
	}
}

func TestJoinMergesHistories(t *testing.T) {
	t.Parallel()
	a, b := newNode(t, "a").start().awaitReady(), newNode(t, "b").start().awaitReady()
	clones := []string{a.pushFiles("A.md", "a\n", ".github/a.yml", "a\n"), b.pushFiles("B.md", "b\n", ".github/b.yml", "b\n")}
	b.stop()
	b.start("--join", a.address).awaitReady()
	awaitMerged(t, clones, "A.md", "a\n", ".github/a.yml", "a\n", "B.md", "b\n", ".github/b.yml", "b\n")
}

// TestOldBackupKeepsPushes restores the founder from a backup that is older than all joins.
func TestOldBackupKeepsPushes(t *testing.T) {
	t.Parallel()
	e1 := newNode(t, "e1").start().awaitReady()
	e1.pushFiles("First.md", "first\n")
	backup := filepath.Join(t.TempDir(), "backup")
	if out, err := run("backup", backup, "--data", e1.dir, "--node", "http://"+e1.address); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	e2 := newNode(t, "e2").start("--join", e1.address).awaitReady()
	e3 := newNode(t, "e3").start("--join", e1.address).awaitReady()
	voting(t, e2, 3)
	live := e2.pushFiles("G.md", "g\n", ".gitignore", "*.tmp\n")
	restored := newNode(t, "e1") // on another port, so that it is alone at first
	e1.kill()
	if out, err := run("restore", backup, "--data", restored.dir); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	alone := restored.start().awaitReady().pushFiles("Alone.md", "alone\n")
	restored.stop()
	restored.start("--join", e2.address).awaitReady()
	awaitMerged(t, []string{live, alone}, "G.md", "g\n", ".gitignore", "*.tmp\n", "Alone.md", "alone\n")
	sameMain(t, patience, nil, restored, e2, e3)
}

// TestFounderReturnsWithPush: the only voter takes a push, is given up, and returns.
func TestFounderReturnsWithPush(t *testing.T) {
	t.Parallel()
	all := mesh(t, "e1", "e2")
	all[1].pushFiles("First.md", "first\n")
	all[1].stop()
	before := all[0].pushFiles("Founder.md", "founder\n", ".gitignore", "*.tmp\n")
	all[0].stop()
	all[1].start().awaitReady().awaitResponse("/-/api/v1/doctor", "be reached: e1")
	recoverGit(t, all[1])
	after := all[1].pushFiles(".mailmap", "map\n")
	all[0].start().awaitReady()
	awaitMerged(t, []string{before, after}, "Founder.md", "founder\n", ".gitignore", "*.tmp\n", ".mailmap", "map\n")
}
