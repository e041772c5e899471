//go:build foreign

package source

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// standIns replace what `make test` would install, build and run. A lane notes its name and size, and fails if
// FAILING names it.
var standIns = map[string]string{
	".ci/lane":  `echo "$1:$ERWIK_TEST_SIZE" >>ran; [ "$1" != "$FAILING" ] || { echo "the output of $1"; exit 1; }`,
	".ci/needs": `[ "$1 $2" != "missing $LACKING" ] || echo a program`,
	"make":      "", // for the calls within the scripts
}

// runMake runs a command line with the Makefile and its scripts in a new folder. It returns the lanes that have run.
func runMake(t *testing.T, arguments string) (ran []string, output string, err error) {
	t.Helper()
	dir := t.TempDir()
	err = errors.Join(
		os.CopyFS(filepath.Join(dir, ".ci"), os.DirFS("../../.ci")),
		os.WriteFile(filepath.Join(dir, "Makefile"), []byte(readTop(t, "Makefile")), 0o644),
	)
	for name, script := range standIns {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	}
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("make", strings.Fields(arguments)...)
	cmd.Dir = dir
	cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "VERSION=test", "GO=true"}
	printed, err := cmd.CombinedOutput()
	noted, _ := os.ReadFile(filepath.Join(dir, "ran")) // it is missing if nothing has run
	return strings.Fields(string(noted)), string(printed), err
}

func TestMakeRunsItsLanes(t *testing.T) {
	for arguments, c := range map[string]struct {
		inOrder, never, says string
		fails                bool
	}{
		"test":                            {inOrder: "units:small main-paths:small", never: "browser:small", says: "Not run: lint, most of browser, most of network, foreign, compat, race."},
		"test WITH=browser":               {inOrder: "browser:small", never: "main-paths:small", says: "For these: make test-all"},
		"test LANES=network":              {inOrder: "samples:small", never: "units:small"},
		"test LANES=all":                  {inOrder: "lint:small units:small compat:small race:small", never: "triangle:small"},
		"test ERWIK_TEST_SIZE=full":       {inOrder: "units:full"},
		"test-all":                        {inOrder: "lint:full units:full foreign:full wine:full exfat:full engines:full"},
		"test LANES=all WITH=exfat":       {inOrder: "compat:small exfat:small", never: "wine:small", says: "Not run: wine."},
		"test-units":                      {inOrder: "units:full", never: "loopback:full"},
		"test LACKING=triangle":           {inOrder: "loopback:small", never: "triangle:small", says: "LEFT OUT triangle, which needs: a program"},
		"test LANES=all FAILING=lint":     {never: "units:small", says: "the output of lint", fails: true},
		"test FAILING=units":              {never: "loopback:small", says: "FAILED: units.", fails: true},
		"-k test FAILING=units":           {inOrder: "loopback:small", says: "FAILED: units.", fails: true},
		"test FAILING=dependencies":       {never: "units:small", says: "the output of dependencies", fails: true},
		"test FAILING=second-try":         {says: "FAILED: second-try.", fails: true},
		"test LANES=all FAILING=race":     {says: "FAILED: race.", fails: true},
		"test LANES=unit":                 {says: "There is no lane unit.", fails: true},
		"test ERWIK_TEST_SIZE=everything": {says: "It must be small or full.", fails: true},
	} {
		ran, output, err := runMake(t, arguments)
		want := strings.Fields(c.inOrder)
		got := slices.DeleteFunc(slices.Clone(ran), func(lane string) bool { return !slices.Contains(want, lane) })
		if !slices.Equal(got, want) || slices.Contains(ran, c.never) {
			t.Errorf("make %s ran %v, want %v in this order, and never %q", arguments, ran, want, c.never)
		}
		if (err != nil) != c.fails || !strings.Contains(output, c.says) {
			t.Errorf("make %s: got %v, want a failure: %v, and %q in:\n%s", arguments, err, c.fails, c.says, output)
		}
	}
}
