package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"
)

const (
	workers = 4
	// turnTime is about how long one process repeats a quick test, so that few processes have to start.
	turnTime = 500 * time.Millisecond
	// grace is how long a test may go on after the deadline and its timeout. It is longer than a test waits for a condition.
	grace = 3 * time.Minute
	// hangTime is how much longer than usual a test may take before it counts as hung.
	hangTime = 150 * time.Second
)

type state int

const (
	waiting state = iota
	running
	failed
	stopped // by the deadline or an interrupt, without a verdict on its last run
)

// test is a function with its results so far.
type test struct {
	function
	program *program

	state  state
	passes int
	spent  time.Duration
}

// schedule shares the time among tests: the next turn goes to the one that has had the least. So each runs once before
// any runs again, and slow tests do not keep quick ones from being repeated.
type schedule struct {
	count    int
	timeout  time.Duration // of the first run of a test; 0 means none
	deadline time.Time

	mu    sync.Mutex // guards the fields below, and the results of the tests
	out   io.Writer
	tests []*test
}

// shuffle orders tests at random, so that a run which is too short for all does not always miss the same. Those of a
// package stay together, so that such a run compiles few packages.
func shuffle(tests []*test, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 0))
	rank := map[*program]int{}
	for _, t := range tests {
		rank[t.program] = random.Int()
	}
	random.Shuffle(len(tests), func(i, j int) { tests[i], tests[j] = tests[j], tests[i] })
	slices.SortStableFunc(tests, func(a, b *test) int { return cmp.Compare(rank[a.program], rank[b.program]) })
}

// runAll runs tests until the deadline, or until each has failed or passed often enough. A failed test is no error.
func (s *schedule) runAll(ctx context.Context) error {
	scratch, err := os.MkdirTemp("", "erwik-repeat-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	ctx, cancel := context.WithDeadline(ctx, s.deadline.Add(s.timeout+grace))
	defer cancel()
	problems := make([]error, workers)
	var group sync.WaitGroup
	for i := range workers {
		group.Go(func() {
			problems[i] = s.work(ctx, scratch, i%2 == 0)
			if problems[i] != nil {
				cancel()
			}
		})
	}
	group.Wait()
	return cmp.Or(problems...)
}

// work gives turns to tests. Half of the workers prefer integration tests, and the others unit tests: in one queue,
// the first runs of the former could take all the time.
func (s *schedule) work(ctx context.Context, scratch string, integration bool) error {
	for ctx.Err() == nil && time.Now().Before(s.deadline) {
		t := s.take(integration)
		if t == nil {
			t = s.take(!integration)
		}
		if t == nil {
			return nil
		}
		if err := t.program.compile(ctx, scratch); err != nil && ctx.Err() == nil {
			return err
		}
		s.giveTurn(ctx, t)
	}
	return nil
}

// take marks the next test of one kind as running, and returns it. It returns nil if none waits.
func (s *schedule) take(integration bool) *test {
	s.mu.Lock()
	defer s.mu.Unlock()
	var next *test
	for _, t := range s.tests {
		if t.state != waiting || t.passes >= s.count || t.program.isIntegration() != integration {
			continue
		}
		if next == nil || t.spent < next.spent {
			next = t
		}
	}
	if next != nil {
		next.state = running
	}
	return next
}

// giveTurn runs a test that the caller has taken, and notes the result.
func (s *schedule) giveTurn(ctx context.Context, t *test) {
	count, timeout := 1, s.timeout
	if t.passes > 0 {
		usual := t.spent / time.Duration(t.passes)
		count = min(1+int(turnTime/(usual+1)), s.count-t.passes)
		timeout = 10*usual + hangTime
	}
	began := time.Now()
	output, err := t.program.run(ctx, t.name, count, timeout)

	s.mu.Lock()
	defer s.mu.Unlock()
	t.spent += time.Since(began)
	switch {
	case err == nil:
		t.state = waiting
		t.passes += count
	case ctx.Err() != nil:
		t.state = stopped
		s.out.Write(output)
	default:
		t.state = failed
		fmt.Fprintf(s.out, "== %s of %s: %v\n%s", t.name, t.program.folder, err, output)
	}
}
