package gittest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestIsolate(t *testing.T) {
	home := t.TempDir()
	if err := os.WriteFile(filepath.Join(home, ".gitconfig"), []byte("[commit]\ngpgsign = true\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	developers := filepath.Join(home, "repository")
	t.Setenv("HOME", home)
	t.Setenv("GIT_DIR", developers)
	t.Chdir(t.TempDir())
	Isolate()
	if out, err := exec.Command("git", "init").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if _, err := os.Stat(developers); err == nil {
		t.Error("git has written to the developer's repository")
	}
	if out, _ := exec.Command("git", "config", "commit.gpgsign").Output(); len(out) > 0 {
		t.Error("git reads the developer's settings")
	}
}
