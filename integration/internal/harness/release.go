package harness

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

// LastRelease is the commit of 0.8.0.
const LastRelease = "3922c293"

// keptForRelease returns the path of a file or folder that is kept between runs. If it is missing, create makes it at
// another path, from which it moves there whole.
func keptForRelease(t testing.TB, name string, create func(path string)) string {
	t.Helper()
	dir := Cached(t, "releases")
	path := filepath.Join(dir, name)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	NoError(t, os.MkdirAll(dir, 0o755))
	scratch, err := os.MkdirTemp(dir, "new-")
	NoError(t, err)
	defer os.RemoveAll(scratch)
	create(filepath.Join(scratch, name))
	moveErr := os.Rename(filepath.Join(scratch, name), path)
	if _, err := os.Stat(path); err != nil { // otherwise it is ours, or that of a quicker run
		t.Fatal(moveErr, err)
	}
	return path
}

// ReleaseSource returns a folder with the files of a commit. The test's folder must lie directly in integration.
func ReleaseSource(t testing.TB, commit string) string {
	t.Helper()
	return keptForRelease(t, commit, func(path string) {
		if _, err := TryGit("../..", "cat-file", "-e", commit); err != nil {
			t.Fatalf("commit %s is not in this clone; fetch the whole history: git fetch --unshallow", commit)
		}
		archive := filepath.Join(t.TempDir(), "source.tar")
		NoError(t, os.Mkdir(path, 0o755))
		runIn(t, "../..", "git", "archive", "-o", archive, commit)
		runIn(t, path, "tar", "-xf", archive)
	})
}

// BuildRelease builds the [ReleaseSource] of a commit, once for each version of Go.
func BuildRelease(t testing.TB, commit string) (binary string) {
	t.Helper()
	source := ReleaseSource(t, commit)
	return keptForRelease(t, commit+"-"+runtime.Version(), func(path string) {
		runIn(t, source, "go", "build", "-buildvcs=false", "-ldflags", "-X main.version="+commit, "-o", path, "./cmd/erwik")
	})
}

func runIn(t testing.TB, dir, program string, args ...string) {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}
