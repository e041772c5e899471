package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// report prints how far the run came. It returns an error that names each failed test, or says that none has ended.
func report(out io.Writer, tests []*test) error {
	var passes []int
	var failures []error
	unbegun := map[string]int{} // by folder
	for _, t := range tests {
		switch {
		case t.state == failed:
			failures = append(failures, fmt.Errorf("FAILED %s. To repeat it: %s", t.name, t.commandLine()))
			continue
		case t.state == stopped:
			fmt.Fprintf(out, "Stopped without a verdict: %s, after %v in all. For this test: %s\n", t.name, t.spent.Round(time.Second), t.commandLine())
		case t.passes == 0:
			unbegun[t.program.folder]++
		}
		if t.passes > 0 {
			passes = append(passes, t.passes)
		}
	}
	for _, folder := range slices.Sorted(maps.Keys(unbegun)) {
		fmt.Fprintf(out, "Not run for lack of time: %d of the tests of %s\n", unbegun[folder], folder)
	}
	if len(passes) == 0 {
		return errors.Join(append(failures, errors.New("no test has passed"))...)
	}
	slices.Sort(passes)
	fmt.Fprintf(out, "%d of %d tests passed. Runs of each: fewest %d, median %d, most %d.\n",
		len(passes), len(tests), passes[0], passes[len(passes)/2], passes[len(passes)-1])
	return errors.Join(failures...)
}

// commandLine returns a shell command that runs the test as this program does, but without the load.
func (t *test) commandLine() string {
	var words []string
	for _, variable := range []string{"ERWIK_TEST_SIZE", "RAPID_SEED"} {
		if value := os.Getenv(variable); value != "" {
			words = append(words, variable+"="+value)
		}
	}
	words = append(words, "go test ./"+t.program.folder)
	words = append(words, t.program.buildFlags...)
	words = append(words, "-run '^"+t.name+"$' -failfast -count 100")
	return strings.Join(words, " ")
}
