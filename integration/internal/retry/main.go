// Command retry gives the verdict on runs of integration tests. It runs each failed test once more by itself, and
// prints one that then passes as FLAKY, with its first output. A test binary that did not come to its end, as after
// a panic or a timeout, is a failure without a second try.
//
//	retry EVENTS.json... -- COMMAND...
//
// The files hold the output of `go test -json`. COMMAND is such a call, to which retry appends -run.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
)

// maxRetries is how many tests may fail by chance.
const maxRetries = 5

func main() {
	split := slices.Index(os.Args, "--")
	if split < 2 || split == len(os.Args)-1 {
		fmt.Fprintln(os.Stderr, "usage: retry EVENTS.json... -- COMMAND...")
		os.Exit(2)
	}
	if err := judge(os.Stdout, os.Args[1:split], os.Args[split+1:]); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// judge returns nil if each test has passed, at the first or the second try.
func judge(out io.Writer, files, command []string) error {
	var failed []failure
	for _, file := range files {
		events, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		first, err := readRun(bytes.NewReader(events))
		if err != nil {
			return fmt.Errorf("FAILED %s, with no second try: %w", file, err)
		}
		failed = append(failed, first...)
	}
	if len(failed) > maxRetries {
		return fmt.Errorf("FAILED %d tests, too many for a second try", len(failed))
	}
	var problems []error
	for _, first := range failed {
		if err := runAlone(first.test, command); err != nil {
			problems = append(problems, fmt.Errorf("FAILED %s, also alone: %w", first.test, err))
			continue
		}
		fmt.Fprintf(out, "FLAKY %s passed only at the second try. Its first output:\n%s", first.test, first.output)
	}
	return errors.Join(problems...)
}

func runAlone(test string, command []string) error {
	args := slices.Concat(command[1:], []string{"-run", "^" + regexp.QuoteMeta(test) + "$"})
	cmd := exec.Command(command[0], args...)
	cmd.Stderr = os.Stderr
	events, exit := cmd.Output()
	failed, err := readRun(bytes.NewReader(events))
	if err != nil {
		return errors.Join(exit, err)
	}
	if len(failed) > 0 {
		return fmt.Errorf("\n%s", failed[0].output)
	}
	return exit
}
