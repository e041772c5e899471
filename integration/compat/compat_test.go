//go:build compat

package compat

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

func tool(t *testing.T, dir string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir, cmd.Stderr, cmd.Env = dir, &stderr, append(os.Environ(), "CGO_ENABLED=0")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(args, " "), err, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// restartAs restarts a node in a namespace with another binary; "" is the one under test.
func restartAs(n *harness.Node, binary string) *harness.Node {
	n.T.Helper()
	n.Stop()
	n.Binary, n.Address = binary, ":8000"
	return n.Start().AwaitReady()
}

// withReleases runs a check against each of some releases in turn.
func withReleases(t *testing.T, check func(*testing.T, release), commits ...string) {
	for _, commit := range commits {
		t.Run(commit, func(t *testing.T) { check(t, buildRelease(t, commit)) })
	}
}

// TestCompatBuilds builds the releases before any other test starts a node.
//
//suite:releases
func TestCompatBuilds(t *testing.T) {
	for _, commit := range releasesSince(t, firstRelease) {
		r := buildRelease(t, commit)
		harness.NoError(t, harness.Holds(tool(t, ".", r.binary, "version"), commit))
	}
}

func TestCompatRollingFeatures(t *testing.T) {
	t.Parallel()
	withReleases(t, checkRollingFeatures, releasesSince(t, thirdRelease)...)
}

func TestCompatRollingUpgrade(t *testing.T) {
	t.Parallel()
	withReleases(t, checkRollingUpgrade, releasesSince(t, secondRelease)...)
}

func TestCompatMixedBehindNAT(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMixedBehindNAT, releasesSince(t, secondRelease)...)
}

//suite:long
func TestCompatFreshData(t *testing.T) {
	t.Parallel()
	withReleases(t, checkFreshData, secondRelease, thirdRelease)
}

//suite:long
func TestCompatReopenedData(t *testing.T) {
	t.Parallel()
	withReleases(t, checkReopenedData, firstRelease)
}

//suite:long
func TestCompatFreshFeatures(t *testing.T) {
	t.Parallel()
	for _, sample := range featureSamples {
		if sample.commit == thirdRelease || *thorough || *update {
			t.Run(sample.name(), func(t *testing.T) { checkFreshFeatures(t, sample) })
		}
	}
}

//suite:long
func TestCompatRulesShutOut(t *testing.T) {
	t.Parallel()
	withReleases(t, checkRulesShutOut, secondRelease)
}

//suite:long
func TestCompatLoginsShutOut(t *testing.T) {
	t.Parallel()
	withReleases(t, checkLoginsShutOut, thirdRelease)
}

//suite:long
func TestCompatRecords(t *testing.T) {
	t.Parallel()
	withReleases(t, checkRecords, secondRelease)
}

//suite:long
func TestCompatMessages(t *testing.T) {
	t.Parallel()
	withReleases(t, checkMessages, secondRelease)
}

//suite:long
func TestCompatImportAtOldNode(t *testing.T) {
	t.Parallel()
	withReleases(t, checkImportAtOldNode, secondRelease)
}

//suite:long
func TestCompatVersionMismatch(t *testing.T) {
	t.Parallel()
	withReleases(t, checkVersionMismatch, firstRelease)
}

// checkVersionMismatch upgrades one of two nodes of the first release, and later the other.
func checkVersionMismatch(t *testing.T, old release) {
	w := harness.NewNetwork(t, "a", "b", "c")
	join := []string{"--join", w.IP("a") + ":8000"}
	a, b := restartAs(w.Node("a"), old.binary), restartAs(w.Node("b", join...), old.binary)
	a.AwaitNodes(2)
	b.Args = nil
	restartAs(b, "")
	c := w.Node("c", join...).Start()
	for n, want := range map[*harness.Node]string{b: "node a: version mismatch", c: ":8000: version mismatch"} {
		timing.Eventually(t, n.Name+" names the mismatch", func() error {
			if out, err := n.Exec(harness.Binary(), "doctor"); harness.ExitStatus(err) != 1 || !strings.Contains(out, want) || strings.Contains(out, "hostile") {
				return errors.New(out)
			}
			return nil
		})
	}
	a.MustPut("Old", "x\n")
	b.MustPut("New", "y\n")
	restartAs(a, "")
	harness.AwaitEqual(t, a, b, c.AwaitReady())
	if out, _ := b.Exec(harness.Binary(), "doctor"); strings.Contains(out, "mismatch") {
		t.Errorf("after the upgrade of all:\n%s", out)
	}
}

// checkMixedBehindNAT: calls to a hidden node work whichever of the two ends is upgraded first.
func checkMixedBehindNAT(t *testing.T, old release) {
	for _, binaries := range [][2]string{{old.binary, ""}, {"", old.binary}} {
		w := harness.NewNetwork(t, "pub", "home")
		pub := restartAs(w.Node("pub"), binaries[0])
		pub.MustPut("Page", harness.Prose(8000))
		laptop := restartAs(w.BehindNAT("home", "laptop", "--join", w.IP("pub")+":8000"), binaries[1])
		laptop.StartEcho("laptop")
		laptop.Command("service", "register", "hidden", "--address", ":9000")
		harness.AwaitEqual(t, pub, laptop)
		pub.AwaitCall("hidden", "laptop GET /")
	}
}

// checkImportAtOldNode: the command imports into a node that is not upgraded yet, and overwrites only on request.
func checkImportAtOldNode(t *testing.T, old release) {
	n, source := restartAs(harness.NewNetwork(t, "a").Node("a"), old.binary), t.TempDir()
	for _, name := range []string{"Edited.md", "Deleted.md", "Same 100%.md", "plan.png"} {
		if err := os.WriteFile(filepath.Join(source, name), []byte("source\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	n.Binary = "" // for the commands
	n.Command("import", source, "--into", "Old")
	n.AwaitFile("Old/plan.png", []byte("source\n"))
	n.MustPut("Old/Edited", "later\n", "current")
	n.Command("page", "rm", "Old/Deleted")
	out, err := n.Exec(harness.Binary(), "import", source, "--into", "Old")
	if harness.ExitStatus(err) != 1 || !strings.Contains(out, "cannot merge an import") || !strings.Contains(out, "1 failed") || n.RawText("Old/Edited") != "later\n" {
		t.Errorf("second import: %v\n%s", err, out)
	}
	if status, _, _ := n.Do("GET", "/Old/Deleted.md", nil, nil); status != 404 {
		t.Errorf("the deleted page has status %d", status)
	}
	if n.Command("import", source, "--into", "Old", "--overwrite"); n.RawText("Old/Edited") != "source\n" {
		t.Error("--overwrite has left the edit")
	}
}
