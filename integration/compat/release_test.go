//go:build compat

package compat

import (
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
)

// The commits that count as releases.
const (
	firstRelease  = "6f13a3f"  // 0.1.0
	secondRelease = "b2de6ee"  // 0.2.0, the first one that upgrades node by node
	thirdRelease  = "f1db717"  // 0.3.0
	fourthRelease = "924e44bb" // 0.4.0
	fifthRelease  = "85bb5bed" // 0.5.0
	sixthRelease  = "f3909b2e" // 0.6.0
	lastRelease   = "df45e76c" // 0.7.0
)

// releasesSince returns a release and all later ones at the full size, and otherwise only the last. A test that is only
// about older releases belongs to the suite long instead.
func releasesSince(t *testing.T, oldest string) []string {
	all := []string{firstRelease, secondRelease, thirdRelease, fourthRelease, fifthRelease, sixthRelease, lastRelease}
	return testsize.Pick(t, []string{lastRelease}, all[slices.Index(all, oldest):])
}

var thorough = flag.Bool("thorough", false, "also run the checks against the last release that cost CI too much")

// release is a commit of this repository, built from history.
type release struct{ commit, source, binary string }

// cached returns the path of a file or folder that is kept between runs. If it is missing, create makes it at
// another path, from which it moves there whole.
func cached(t *testing.T, name string, create func(path string)) string {
	t.Helper()
	dir := harness.Cached(t, "releases")
	path := filepath.Join(dir, name)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	harness.NoError(t, os.MkdirAll(dir, 0o755))
	scratch, err := os.MkdirTemp(dir, "new-")
	harness.NoError(t, err)
	defer os.RemoveAll(scratch)
	create(filepath.Join(scratch, name))
	moveErr := os.Rename(filepath.Join(scratch, name), path)
	if _, err := os.Stat(path); err != nil { // otherwise it is ours, or that of a quicker run
		t.Fatal(moveErr, err)
	}
	return path
}

// buildRelease builds a commit once for each version of Go.
func buildRelease(t *testing.T, commit string) release {
	t.Helper()
	source := cached(t, commit, func(path string) {
		if _, err := harness.TryGit("../..", "cat-file", "-e", commit); err != nil {
			t.Fatalf("commit %s is not in this clone; fetch the whole history: git fetch --unshallow", commit)
		}
		archive := filepath.Join(t.TempDir(), "source.tar")
		harness.NoError(t, os.Mkdir(path, 0o755))
		tool(t, "../..", "git", "archive", "-o", archive, commit)
		tool(t, path, "tar", "-xf", archive)
	})
	binary := cached(t, commit+"-"+runtime.Version(), func(path string) {
		tool(t, source, "go", "build", "-buildvcs=false", "-ldflags", "-X main.version="+commit, "-o", path, "./cmd/erwik")
	})
	return release{commit, source, binary}
}
