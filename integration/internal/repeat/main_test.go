package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/gittest"
)

func TestMain(m *testing.M) {
	gittest.Isolate()
	m.Run()
}

func write(t *testing.T, name, text string) {
	t.Helper()
	err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600))
	if err != nil {
		t.Fatal(err)
	}
}

func git(t *testing.T, arguments string) {
	t.Helper()
	output, err := exec.Command("git", strings.Fields(arguments)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v: %s", arguments, err, output)
	}
}

func TestBaseChoosesNewAndChangedTests(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "old/a_test.go", "package a; func TestMoved() {}; func TestChanged() {}")
	git(t, "init")
	git(t, "add .")
	git(t, "-c user.name=a -c user.email=a@example.org commit -m first")
	write(t, "a/a_test.go", "package a; func TestChanged() { x() }; func TestMoved() {}; func TestMain() {}; func Testify() {}")
	write(t, "a/b_test.go", "//go:build foreign\npackage a_test; func TestNew() {}; func TestLong() {}")
	write(t, "a/c_test.go", "//go:build !race\npackage a; func TestOfAnotherLane() {}")

	tests, err := choose(options{base: "HEAD", lanes: []string{"./a -race -tags=foreign -skip=^TestLong$"}})
	var got []string
	for _, chosen := range tests {
		got = append(got, chosen.name)
	}
	if want := []string{"TestChanged", "TestNew"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
	if _, err := choose(options{run: "Mistyped", lanes: []string{"./a"}}); err == nil {
		t.Error("a pattern that matches nothing is accepted, want an error")
	}
}

func TestFindsATestThatFailsOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "go.mod", "module example.org/m\n")
	write(t, "a/a_test.go", `package a
		import ("os"; "testing")
		func TestSteady(t *testing.T) {}
		func TestSeventh(t *testing.T) {
			runs, _ := os.ReadFile("runs")
			os.WriteFile("runs", append(runs, 'x'), 0o600)
			if len(runs) == 6 { t.Error("bad luck") }
		}`)
	var out strings.Builder
	err := repeat(t.Context(), &out, options{minutes: 10, count: 20, lanes: []string{"./a"}})
	if err == nil || !strings.Contains(err.Error(), "go test ./a -run '^TestSeventh$'") {
		t.Errorf("got %v, want the command for TestSeventh", err)
	}
	for _, want := range []string{"bad luck", "1 of 2 tests passed. Runs of each: fewest 20, median 20, most 20."} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("want %q in:\n%s", want, &out)
		}
	}
}

func TestHungFirstRunFails(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "go.mod", "module example.org/m\n")
	write(t, "a/a_test.go", `package a; import "testing"; func TestHangs(t *testing.T) { select {} }`)
	var out strings.Builder
	err := repeat(t.Context(), &out, options{minutes: 10, count: 1, timeout: time.Millisecond, lanes: []string{"./a"}})
	if err == nil || !strings.Contains(err.Error(), "FAILED TestHangs") || !strings.Contains(out.String(), "test timed out") {
		t.Errorf("got %v, want a timeout of TestHangs:\n%s", err, &out)
	}
}

func TestNoTestBeginsAfterTheDeadline(t *testing.T) {
	var out strings.Builder
	tests := []*test{{program: &program{folder: "a"}}}
	s := &schedule{out: &out, tests: tests, count: 1, deadline: time.Now()}
	if err := s.runAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	err := report(&out, tests)
	if want := "Not run for lack of time: 1 of the tests of a\n"; err == nil || out.String() != want {
		t.Errorf("got %v and %q, want an error and %q", err, &out, want)
	}
}
