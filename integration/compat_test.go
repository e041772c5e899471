//go:build compat

package integration

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"unicode"
)

// The commits that count as releases.
const (
	firstRelease = "6f13a3f"
	lastRelease  = "b2de6ee"
)

// release is a commit of this repository, built from history.
type release struct{ commit, source, binary string }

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

// buildRelease builds in a fixed folder, because the build cache depends on the path.
func buildRelease(t *testing.T, commit string) release {
	t.Helper()
	if _, err := tryGit("..", "cat-file", "-e", commit); err != nil {
		t.Fatalf("commit %s is not in this clone; fetch the whole history: git fetch --unshallow", commit)
	}
	cache, err := os.UserCacheDir()
	r := release{commit, filepath.Join(cache, "erwik-tests", commit), filepath.Join(t.TempDir(), "erwik")}
	if err := errors.Join(err, os.MkdirAll(r.source, 0o755)); err != nil {
		t.Fatal(err)
	}
	archive := filepath.Join(t.TempDir(), "source.tar")
	tool(t, "..", "git", "archive", "-o", archive, commit)
	tool(t, r.source, "tar", "-xf", archive)
	tool(t, r.source, "go", "build", "-buildvcs=false", "-ldflags", "-X main.version="+commit, "-o", r.binary, "./cmd/erwik")
	return r
}

// restartAs restarts a node in a namespace with another binary; "" is the one under test.
func (n *node) restartAs(binary string) *node {
	n.t.Helper()
	n.stop()
	n.binary, n.address = binary, ":8000"
	return n.start().awaitReady()
}

func TestCompat(t *testing.T) {
	first, last := buildRelease(t, firstRelease), buildRelease(t, lastRelease)
	t.Run("GoAPI", func(t *testing.T) { checkGoAPI(t, last) })
	t.Run("UnicodeTables", checkUnicodeTables)
	t.Run("SurfaceOnlyGrows", checkSurfaceOnlyGrows)
	for name, test := range map[string]func(*testing.T){
		"RollingUpgrade":  func(t *testing.T) { checkRollingUpgrade(t, last) },
		"MixedBehindNAT":  func(t *testing.T) { checkMixedBehindNAT(t, last) },
		"VersionMismatch": func(t *testing.T) { checkVersionMismatch(t, first) },
		"RulesShutOut":    func(t *testing.T) { checkRulesShutOut(t, last) },
		"Records":         func(t *testing.T) { checkRecords(t, last) },
		"Messages":        func(t *testing.T) { checkMessages(t, last) },
		"ImportAtOldNode": func(t *testing.T) { checkImportAtOldNode(t, last) },
		"FreshData":       func(t *testing.T) { checkFreshData(t, first, last) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func checkGoAPI(t *testing.T, old release) {
	const module = "github.com/erwik/erwik"
	apidiff, api := tool(t, "..", "go", "tool", "-n", "apidiff"), filepath.Join(t.TempDir(), "api")
	tool(t, old.source, apidiff, "-m", "-w", api, module)
	if changes := tool(t, "..", apidiff, "-m", "-incompatible", api, module); changes != "" {
		t.Errorf("incompatible with %s:\n%s", old.commit, changes)
	}
}

// checkUnicodeTables guards the branch main, which every node computes with the letters of its toolchain.
func checkUnicodeTables(t *testing.T) {
	if unicode.Version != "15.0.0" {
		t.Errorf("this Go has Unicode %s: merges and names with newer letters would differ from those of earlier releases; freeze the tables first", unicode.Version)
	}
}

// checkSurfaceOnlyGrows: each line that the list ever had is still in it.
func checkSurfaceOnlyGrows(t *testing.T) {
	listed := readSurface(t)
	for line := range strings.SplitSeq(tool(t, ".", "git", "log", "-p", "--format=", "--", surfaceFile), "\n") {
		if item, added := strings.CutPrefix(line, "+"); added && !strings.HasPrefix(item, "++") && !listed[item] {
			t.Errorf("%s has lost %q", surfaceFile, item)
		}
	}
}

// checkVersionMismatch upgrades one of two nodes of the first release, and later the other.
func checkVersionMismatch(t *testing.T, old release) {
	w := newNetwork(t, "a", "b", "c")
	join := []string{"--join", w.ip("a") + ":8000"}
	a, b := w.node("a").restartAs(old.binary), w.node("b", join...).restartAs(old.binary)
	a.awaitNodes(2)
	b.args = nil
	b.restartAs("")
	c := w.node("c", join...).start()
	for n, want := range map[*node]string{b: "node a: version mismatch", c: ":8000: version mismatch"} {
		eventually(t, n.name+" names the mismatch", func() error {
			if out, err := n.here(erwik, "doctor"); exitStatus(err) != 1 || !strings.Contains(out, want) || strings.Contains(out, "hostile") {
				return errors.New(out)
			}
			return nil
		})
	}
	a.mustPut("Old", "x\n")
	b.mustPut("New", "y\n")
	a.restartAs("")
	awaitEqual(t, a, b, c.awaitReady())
	if out, _ := b.here(erwik, "doctor"); strings.Contains(out, "mismatch") {
		t.Errorf("after the upgrade of all:\n%s", out)
	}
}

// checkMixedBehindNAT: calls to a hidden node work whichever of the two ends is upgraded first.
func checkMixedBehindNAT(t *testing.T, old release) {
	for _, binaries := range [][2]string{{old.binary, ""}, {"", old.binary}} {
		w := newNetwork(t, "pub", "home")
		pub := w.node("pub").restartAs(binaries[0])
		pub.mustPut("Page", prose(8000))
		laptop := w.behindNAT("home", "laptop", "--join", w.ip("pub")+":8000").restartAs(binaries[1])
		laptop.program("laptop")
		laptop.command("service", "register", "hidden", "--address", ":9000")
		awaitEqual(t, pub, laptop)
		pub.awaitCall("hidden", "laptop GET /")
	}
}

// checkImportAtOldNode: the command imports into a node that is not upgraded yet, and overwrites only on request.
func checkImportAtOldNode(t *testing.T, old release) {
	n, source := newNetwork(t, "a").node("a").restartAs(old.binary), t.TempDir()
	for _, name := range []string{"Edited.md", "Deleted.md", "Same 100%.md", "plan.png"} {
		if err := os.WriteFile(filepath.Join(source, name), []byte("source\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	n.binary = "" // for the commands
	n.command("import", source, "--into", "Old")
	n.awaitFile("Old/plan.png", []byte("source\n"))
	n.mustPut("Old/Edited", "later\n", "current")
	n.command("page", "rm", "Old/Deleted")
	out, err := n.here(erwik, "import", source, "--into", "Old")
	if exitStatus(err) != 1 || !strings.Contains(out, "cannot merge an import") || !strings.Contains(out, "1 failed") || n.rawText("Old/Edited") != "later\n" {
		t.Errorf("second import: %v\n%s", err, out)
	}
	if status, _, _ := n.do("GET", "/Old/Deleted.md", nil, nil); status != 404 {
		t.Errorf("the deleted page has status %d", status)
	}
	if n.command("import", source, "--into", "Old", "--overwrite"); n.rawText("Old/Edited") != "source\n" {
		t.Error("--overwrite has left the edit")
	}
}
