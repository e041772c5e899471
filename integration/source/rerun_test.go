//go:build foreign

package source

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// faultyTests is a package whose first run has the fault that FAULT names. With "always", each run has a failed test.
const faultyTests = `package faulty

import (
	"os"
	"testing"
)

func has(fault string) bool {
	return os.Getenv("FAULT") == fault && os.Mkdir("has-failed", 0o755) == nil
}

func TestMain(m *testing.M) {
	if has("setup") {
		os.Exit(1)
	}
	if has("no test") {
		return
	}
	status := m.Run()
	if has("teardown") {
		status = 1
	}
	os.Exit(status)
}

//suite:main-paths
func TestFirst(t *testing.T) {
	switch {
	case has("once"), os.Getenv("FAULT") == "always":
		t.Error("the first output")
	case has("panic"):
		panic("planted")
	case has("exit"):
		os.Exit(1)
	}
}

//suite:main-paths
func TestSecond(t *testing.T) {}
`

// newFaultyModule returns a folder with the scripts of CI, and faultyTests as the lanes loopback and browser.
func newFaultyModule(t *testing.T, gotestsum string) string {
	t.Helper()
	dir := t.TempDir()
	err := errors.Join(
		os.MkdirAll(filepath.Join(dir, "integration", "browser"), 0o755),
		os.MkdirAll(filepath.Join(dir, "bin", "tests"), 0o755),
		os.Symlink(gotestsum, filepath.Join(dir, "bin", "gotestsum")),
		os.CopyFS(filepath.Join(dir, ".ci"), os.DirFS("../../.ci")),
	)
	for name, text := range map[string]string{
		"go.mod":                             "module example.com/faulty\n",
		"bin/tests/stages":                   "",
		"integration/faulty_test.go":         faultyTests,
		"integration/browser/faulty_test.go": faultyTests,
	} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestSecondTry runs the real gotestsum. A second try makes up only for a failed test, in the lanes that allow it.
func TestSecondTry(t *testing.T) {
	readTop(t, "go.mod") // the result cache does not see what a child reads
	gotestsum := filepath.Join(t.TempDir(), "gotestsum")
	if output, err := exec.Command("go", "build", "-o", gotestsum, "gotest.tools/gotestsum").CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, output)
	}
	const flaky = "FLAKY browser.TestFirst passed only at the second try"
	for _, c := range []struct {
		lane, fault, says string
		passes            bool
	}{
		{"browser", "none", "2 passed, 0 failed", true},
		{"browser", "once", flaky, true},
		{"main-paths", "once", "2 passed, 1 failed", true}, // the second try runs only the failed test of the suite
		{"browser", "always", "the first output", false},
		{"browser", "panic", "planted", false},
		{"browser", "exit", "does not count", false},
		{"browser", "setup", "No test of the lane browser has run.", false},
		{"loopback", "no test", "No test of the lane loopback has run.", false},
		{"browser", "teardown", "does not count", false},
		{"loopback", "once", "the first output", false},
	} {
		cmd := exec.Command("bash", "-c", `bash .ci/lane "$0"; status=$?; bash .ci/summary; exit $status`, c.lane)
		cmd.Dir = newFaultyModule(t, gotestsum)
		cmd.Env = append(cmd.Environ(), "GO=go", "RAPID_SEED=1", "FAULT="+c.fault)
		output, err := cmd.CombinedOutput()
		if (err == nil) != c.passes || !strings.Contains(string(output), c.says) {
			t.Errorf("%s, fault %s: got %v, want a pass: %v, and %q in:\n%s", c.lane, c.fault, err, c.passes, c.says, output)
		}
	}
}
