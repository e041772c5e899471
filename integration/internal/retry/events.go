package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// event is a line of `go test -json`.
type event struct{ Action, Test, Output string }

// failure is a failed top-level test. Its output includes that of its subtests.
type failure struct{ test, output string }

// run is what the events of one test binary have shown so far.
type run struct {
	output   map[string][]string // by top-level test; "" has the rest
	running  map[string]bool
	failed   []string
	passed   int
	finished bool   // the package testing has printed its last word
	verdict  string // of the go command, which has seen the exit status
}

// readRun returns the failed tests of one test binary. It returns an error if they do not explain how it ended.
func readRun(events io.Reader) ([]failure, error) {
	r := run{output: map[string][]string{}, running: map[string]bool{}}
	decoder := json.NewDecoder(events)
	for decoder.More() {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return nil, fmt.Errorf("read the events: %w", err)
		}
		r.add(e)
	}
	if err := r.check(); err != nil {
		return nil, err
	}
	var failed []failure
	for _, test := range r.failed {
		failed = append(failed, failure{test, strings.Join(r.output[test], "")})
	}
	return failed, nil
}

func (r *run) add(e event) {
	top, _, isSubtest := strings.Cut(e.Test, "/")
	ends := e.Action == "pass" || e.Action == "fail"
	switch {
	case e.Test == "" && (e.Output == "PASS\n" || e.Output == "FAIL\n"):
		r.finished = true
	case e.Output != "":
		r.output[top] = append(r.output[top], e.Output)
	case e.Test == "" && ends:
		r.verdict = e.Action
	case isSubtest:
	case e.Action == "run":
		r.running[top] = true
	case e.Action == "pass":
		delete(r.running, top)
		r.passed++
	case e.Action == "fail":
		delete(r.running, top)
		r.failed = append(r.failed, top)
	}
}

func (r *run) check() error {
	switch {
	case !r.finished || r.verdict == "" || len(r.running) > 0:
		suspects := slices.Concat(slices.Sorted(maps.Keys(r.running)), r.failed)
		return fmt.Errorf("the test binary did not come to its end; unfinished or failed: %v\n%s", suspects, r.lastWords())
	case r.verdict == "fail" && len(r.failed) == 0:
		return fmt.Errorf("the test binary failed outside its tests\n%s", r.lastWords())
	case r.passed+len(r.failed) == 0:
		return errors.New("no test ran")
	}
	return nil
}

// lastWords returns the first lines of panics, and the output that belongs to no test.
func (r *run) lastWords() string {
	var words strings.Builder
	for _, test := range slices.Sorted(maps.Keys(r.output)) {
		for _, line := range r.output[test] {
			if test == "" || strings.HasPrefix(line, "panic: ") {
				words.WriteString(line)
			}
		}
	}
	return words.String()
}
