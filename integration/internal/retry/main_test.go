package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// sampleCommand builds testdata/sample, and returns a command that runs it as `go test -json` does.
func sampleCommand(t *testing.T) []string {
	if _, err := os.ReadFile("testdata/sample/sample_test.go"); err != nil { // so that the test cache sees it
		t.Fatal(err)
	}
	binary := filepath.Join(t.TempDir(), "sample.test")
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-o", binary, "./testdata/sample").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	converter := filepath.Join(t.TempDir(), "test2json") // `go tool` would ignore our flags, and compile Go's library again
	if out, err := exec.Command("go", "build", "-o", converter, "cmd/test2json").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	const script = `exec "$0" "$1" -test.v=test2json -test.paniconexit0 -test.timeout=$SAMPLE_TIMEOUT -test.run="$3"`
	return []string{"sh", "-c", script, converter, binary}
}

func TestJudge(t *testing.T) {
	command := sampleCommand(t)
	for _, c := range []struct {
		name, tests, timeout string
		passes               bool
		says                 string
		runs                 string // the tests that started, in order
	}{
		{"all pass", "Passes", "0", true, "", "Passes"},
		{"flaky", "Passes|Flaky", "0", true, "FLAKY TestFlaky passed only at the second try", "Passes Flaky Flaky"},
		{"first output", "Flaky", "0", true, "bad luck in a subtest", "Flaky Flaky"},
		{"fails twice", "Flaky|Fails", "0", false, "FAILED TestFails, also alone", "Flaky Fails Flaky Fails"},
		{"panic", "Flaky|PanicsOnce", "0", false, "panic: first try", "Flaky PanicsOnce"},
		{"exit", "Flaky|ExitsOnce", "0", false, "did not come to its end", "Flaky ExitsOnce"},
		{"timeout", "Hangs", "1ms", false, "panic: test timed out", "*"},
		{"panic at the second try", "PanicsLater", "0", false, "panic: second try", "PanicsLater PanicsLater"},
		{"failure after the tests", "SpoilsExit", "0", false, "failed outside its tests", "SpoilsExit"},
		{"no test", "Missing", "0", false, "no test ran", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			runs, file := filepath.Join(t.TempDir(), "runs"), filepath.Join(t.TempDir(), "events.json")
			t.Setenv("SAMPLE_RUNS", runs)
			t.Setenv("SAMPLE_TIMEOUT", c.timeout)
			events, _ := exec.Command(command[0], append(command[1:], "-run", c.tests)...).Output()
			if err := os.WriteFile(file, events, 0o644); err != nil {
				t.Fatal(err)
			}
			var out strings.Builder
			err := judge(&out, []string{file}, command)
			said := fmt.Sprint(out.String(), err)
			if (err == nil) != c.passes || !strings.Contains(said, c.says) {
				t.Errorf("want passing %t and %q, got:\n%s", c.passes, c.says, said)
			}
			started, _ := os.ReadFile(runs)
			got := strings.TrimSpace(strings.ReplaceAll(string(started), "Test", ""))
			if c.runs != "*" && got != c.runs {
				t.Errorf("started %q, want %q", got, c.runs)
			}
		})
	}
}

func TestNoSecondTry(t *testing.T) {
	var many strings.Builder
	for i := range maxRetries + 1 {
		fmt.Fprintf(&many, `{"Action":"fail","Test":"Test%d"}`, i)
	}
	for events, want := range map[string]string{
		``: "did not come to its end",
		`{"Action":"build-output","Output":"undefined: x\n"}{"Action":"fail"}`:   "undefined: x",
		`{"Action":"pass","Test":"TestA"}{"Act`:                                  "read the events",
		many.String() + `{"Action":"output","Output":"FAIL\n"}{"Action":"fail"}`: "too many",
	} {
		file := filepath.Join(t.TempDir(), "events.json")
		if err := os.WriteFile(file, []byte(events), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := judge(os.Stdout, []string{file}, []string{"true"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", events, err, want)
		}
	}
}
