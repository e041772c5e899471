// Command repeat runs tests over and over for a limited time, and reports those that fail. It is behind `make flakes`,
// and the nightly run with the race detector. It runs at the top of the module.
//
//	repeat [-base COMMIT] [-run PATTERN] [-minutes 20] [-count 100] [-seed 1] [-timeout 15m] LANE...
//
// Each LANE is one argument, with the packages and flags that `.ci/lane arguments` prints.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"syscall"
	"time"
)

// options are the flags and arguments of the command.
type options struct {
	base, run      string
	minutes, count int
	seed           uint64
	timeout        time.Duration
	lanes          []string
}

func main() {
	var o options
	flag.StringVar(&o.base, "base", "", "take only the tests that are new or changed since this commit")
	flag.StringVar(&o.run, "run", "", "take only the tests whose names match this pattern")
	flag.IntVar(&o.minutes, "minutes", 20, "begin no test after this time")
	flag.IntVar(&o.count, "count", 100, "run no test more often")
	flag.Uint64Var(&o.seed, "seed", 1, "chooses the order of the tests")
	flag.DurationVar(&o.timeout, "timeout", 15*time.Minute, "fail a test whose first run takes longer; with 0, the end of the time stops it")
	flag.Parse()
	o.lanes = flag.Args()
	if o.minutes < 1 || o.count < 1 || len(o.lanes) == 0 {
		fmt.Fprintln(os.Stderr, "repeat needs at least one minute, a count of at least 1, and a lane")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := repeat(ctx, os.Stdout, o)
	stop()
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// repeat returns nil if no test has failed.
func repeat(ctx context.Context, out io.Writer, o options) error {
	tests, err := choose(o)
	if err != nil {
		return err
	}
	if len(tests) == 0 {
		fmt.Fprintf(out, "These lanes have no test that is new or changed since %s.\n", o.base)
		return nil
	}
	fmt.Fprintf(out, "Tests to repeat: %d, with COUNT=%d MINUTES=%d SEED=%d.\n", len(tests), o.count, o.minutes, o.seed)
	shuffle(tests, o.seed)
	deadline := time.Now().Add(time.Duration(o.minutes) * time.Minute)
	s := &schedule{out: out, tests: tests, count: o.count, timeout: o.timeout, deadline: deadline}
	if err := s.runAll(ctx); err != nil {
		return err
	}
	if err := report(out, tests); err != nil {
		return err
	}
	return context.Cause(ctx)
}

// choose returns the tests that the options select. Only -base may leave none.
func choose(o options) ([]*test, error) {
	pattern, err := regexp.Compile(o.run)
	if err != nil {
		return nil, fmt.Errorf("the pattern of tests: %w", err)
	}
	var tests []*test
	for _, lane := range o.lanes {
		found, err := testsOfLane(lane)
		if err != nil {
			return nil, err
		}
		tests = append(tests, found...)
	}
	tests = slices.DeleteFunc(tests, func(t *test) bool { return !pattern.MatchString(t.name) })
	if len(tests) == 0 {
		return nil, fmt.Errorf("no test of these lanes matches %q", o.run)
	}
	if o.base == "" {
		return tests, nil
	}
	old, err := functionsAt(o.base)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(tests, func(t *test) bool { return old[t.function] }), nil
}
