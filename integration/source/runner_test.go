//go:build foreign

package source

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// standIns replace what `make test` would install, build and run. A lane notes its name and size. It fails if FAILING
// names it. If KILLED names it, its process group dies at once, so that nothing can note a result.
var standIns = map[string]string{
	".ci/lane": `echo "$1:$ERWIK_TEST_SIZE" >>ran
		[ "$1" != "$KILLED" ] || kill -KILL 0
		[ "$1" != "$FAILING" ] || { echo "the output of $1"; exit 1; }`,
	".ci/needs": `[ "$1 $2" != "missing $LACKING" ] || echo a program
		[ "$1" != "$KILLED" ] || kill -KILL 0
		case "$* " in require*" $LACKING "*) exit 1 ;; esac`,
	".ci/suite": `echo "$ERWIK_FIRST_SEED" >>ran; [ "$ERWIK_FIRST_SEED" != "$FAILING" ]`,
	"date":      `if [ "$1" = +%s ]; then touch ran; echo $(($(wc -l <ran) * 360)); else echo 270103; fi`, // a suite takes 6 minutes
	"make":      `[ -n "$MAKELEVEL" ] || exec "$REAL_MAKE" "$@"`,                                          // the calls within the scripts do nothing
}

// runWithStandIns runs a command line with the Makefile and its scripts in a new folder. It returns the lanes that have run.
func runWithStandIns(t *testing.T, commandLine string) (ran []string, output string, err error) {
	t.Helper()
	dir := t.TempDir()
	realMake, err := exec.LookPath("make")
	syscall.ForkLock.RLock() // a child of a parallel test would inherit an open script, which then could not be executed
	err = errors.Join(
		err,
		os.CopyFS(filepath.Join(dir, ".ci"), os.DirFS("../../.ci")),
		os.WriteFile(filepath.Join(dir, "Makefile"), []byte(readTop(t, "Makefile")), 0o644),
	)
	for name, script := range standIns {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755))
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", commandLine)
	cmd.Dir = dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // whatever KILLED hits, it is not this test
	cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "VERSION=test", "GO=true", "REAL_MAKE=" + realMake}
	printed, err := cmd.CombinedOutput()
	noted, _ := os.ReadFile(filepath.Join(dir, "ran")) // it is missing if nothing has run
	return strings.Fields(string(noted)), string(printed), err
}

func TestMakeRunsItsLanes(t *testing.T) {
	for arguments, c := range map[string]struct {
		inOrder, never, says string
		fails                bool
	}{
		"test":                                          {inOrder: "units:small main-paths:small", never: "browser:small", says: "Not run: lint, most of browser, most of network, foreign, compat, race."},
		"test WITH=browser":                             {inOrder: "browser:small", never: "main-paths:small", says: "For these: make test-all"},
		"test LANES=network":                            {inOrder: "samples:small", never: "units:small"},
		"test LANES=all":                                {inOrder: "lint:small units:small compat:small race:small", never: "triangle:small"},
		"test ERWIK_TEST_SIZE=full":                     {inOrder: "units:full"},
		"test-all":                                      {inOrder: "lint:full units:full foreign:full wine:full exfat:full engines:full"},
		"test LANES=all WITH=exfat":                     {inOrder: "compat:small exfat:small", never: "wine:small", says: "Not run: wine."},
		"test LACKING=triangle":                         {inOrder: "loopback:small", never: "triangle:small", says: "LEFT OUT triangle, which needs: a program"},
		"test LANES=all FAILING=lint":                   {never: "units:small", says: "the output of lint", fails: true},
		"test FAILING=units":                            {never: "loopback:small", says: "FAILED: units.", fails: true},
		"-k test FAILING=units":                         {inOrder: "loopback:small", says: "FAILED: units.", fails: true},
		"test FAILING=dependencies":                     {never: "units:small", says: "the output of dependencies", fails: true},
		"test LANES=all FAILING=race":                   {says: "FAILED: race.", fails: true},
		"test FAILING=loopback":                         {inOrder: "loopback:small samples:small", says: "FAILED: loopback.", fails: true},
		"test LANES=all FAILING=network":                {says: "FAILED: network.", fails: true},
		"test LANES=all KILLED=race":                    {says: "No result: race.", fails: true},
		"test LANES=units KILLED=require LACKING=units": {says: "No result: units.", fails: true},
		"test LANES=unit":                               {says: "There is no lane unit.", fails: true},
		"test ERWIK_TEST_SIZE=everything":               {says: "It must be small or full.", fails: true},
	} {
		ran, output, err := runWithStandIns(t, "make "+arguments)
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

// TestCIPassesOnlyIfEachLaneHas lets each lane of CI fail, die, and lack a program.
func TestCIPassesOnlyIfEachLaneHas(t *testing.T) {
	lanes := []string{"browser", "compat", "lint", "loopback", "samples", "scripts", "triangle", "units"}
	known := append(wordsAfter(t, ".ci/test", `all='`), "main-paths", "triangle")
	for _, settings := range []string{"", "LANES=units"} {
		ran, output, err := runWithStandIns(t, settings+" .ci/run")
		got := slices.DeleteFunc(slices.Sorted(slices.Values(known)), func(lane string) bool { return !slices.Contains(ran, lane+":small") })
		if err != nil || !slices.Equal(got, lanes) {
			t.Errorf("%s .ci/run: got %v and the lanes %v, want a pass and %v:\n%s", settings, err, got, lanes, output)
		}
	}
	for _, lane := range lanes {
		for settings, want := range map[string]string{
			"MAKEFLAGS=i FAILING=" + lane: "FAILED: " + lane + ".",
			"KILLED=" + lane:              "No result: " + lane + ". For this lane: make test LANES=" + lane,
			"LACKING=" + lane:             "FAILED: install.",
		} {
			t.Run(settings, func(t *testing.T) {
				t.Parallel()
				_, output, err := runWithStandIns(t, settings+" .ci/run")
				if err == nil || !strings.Contains(output, want) {
					t.Errorf("got %v, want a failure, and %q in:\n%s", err, want, output)
				}
			})
		}
	}
}

// TestNightlyEndsInTime: a simulation goes on with new seeds while another round fits, and says how far it came.
func TestNightlyEndsInTime(t *testing.T) {
	for settings, c := range map[string]struct {
		seeds, says string
		fails       bool
	}{
		"":                  {seeds: "27010300000 27010300010 27010300020", says: "Rounds passed: 3. To go on: make nightly-model SEED=27010300030"},
		"SEED=7 MINUTES=0":  {seeds: "7", says: "Rounds passed: 1."},
		"SEED=7 FAILING=17": {seeds: "7 17", says: "To repeat it: make nightly-model SEED=17 MINUTES=0", fails: true},
		"SEED=seven":        {says: "whole number", fails: true},
	} {
		ran, output, err := runWithStandIns(t, "make nightly-model "+settings)
		if got := strings.Join(ran, " "); got != c.seeds {
			t.Errorf("with %q, rounds began at the seeds %q, want %q", settings, got, c.seeds)
		}
		if (err != nil) != c.fails || !strings.Contains(output, c.says) {
			t.Errorf("with %q: got %v, want a failure: %v, and %q in:\n%s", settings, err, c.fails, c.says, output)
		}
	}
}
