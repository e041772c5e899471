package task

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestGroupWaitsAndRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGroup(t.Context())
		var seen error
		g.Go(func(ctx context.Context) {
			<-ctx.Done()
			time.Sleep(time.Second)
			seen = context.Cause(ctx)
		})
		cause := errors.New("closed")
		g.Stop(cause)
		if seen != cause {
			t.Errorf("Stop returned while the work had seen %v", seen)
		}
		if g.Go(func(context.Context) { t.Error("work ran in a stopped group") }) {
			t.Error("Go reports a start after Stop")
		}
	})
}

// stepsOf runs a loop for 10 s while script runs, and returns the seconds at which its steps began.
func stepsOf(t *testing.T, l Loop, step func(n int) error, script func()) (seconds []int) {
	g := NewGroup(t.Context())
	begun := time.Now()
	l.Start(g, func(context.Context) error {
		seconds = append(seconds, int(time.Since(begun)/time.Second))
		return step(len(seconds))
	})
	script()
	time.Sleep(10*time.Second - time.Since(begun))
	g.Stop(nil)
	return seconds
}

func TestLoop(t *testing.T) {
	fine := func(int) error { return nil }
	failFirst := func(n int) error {
		if n == 1 {
			return errors.New("disk")
		}
		return nil
	}
	for name, c := range map[string]struct {
		loop Loop
		step func(int) error
		want []int
	}{
		"woken only":                {Loop{}, fine, []int{0, 1}},
		"woken and periodic":        {Loop{Every: 4 * time.Second}, fine, []int{0, 1, 5, 9}},
		"idle":                      {Loop{Every: 4 * time.Second}, func(int) error { return ErrIdle }, []int{0, 1}},
		"a failure pauses":          {Loop{Retry: 3 * time.Second}, failFirst, []int{0, 3}},
		"it pauses for a period":    {Loop{Every: 4 * time.Second}, failFirst, []int{0, 4, 8}},
		"or waits for a new change": {Loop{}, failFirst, []int{0, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var signal Signal
				c.loop.Wake = On(new(Signal).Changed, signal.Changed)
				got := stepsOf(t, c.loop, c.step, func() {
					time.Sleep(time.Second)
					signal.Notify()
				})
				if !slices.Equal(got, c.want) {
					t.Errorf("steps at %v s, want %v", got, c.want)
				}
			})
		})
	}
}

func TestChangeDuringStepIsHeard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var signal Signal
		got := stepsOf(t, Loop{Wake: On(signal.Changed)}, func(n int) error {
			if n == 1 {
				signal.Notify()
			}
			return nil
		}, func() {})
		if len(got) != 2 {
			t.Errorf("%d steps, want 2", len(got))
		}
	})
}

func TestEqualFailuresAreLoggedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		disk, link := errors.New("disk"), errors.New("link")
		results := []error{disk, disk, link, nil, link}
		l := Loop{What: "tidy", Logger: slog.New(slog.NewTextHandler(&log, nil)), Every: 2100 * time.Millisecond}
		stepsOf(t, l, func(n int) error { return results[n-1] }, func() {})
		if strings.Count(log.String(), "err=disk") != 1 || strings.Count(log.String(), "err=link") != 2 {
			t.Errorf("the log is\n%s", &log)
		}
	})
}

func TestBackoff(t *testing.T) {
	b := Backoff{First: time.Second, Max: time.Minute}
	for failures, want := range map[int]time.Duration{-1: 0, 0: 0, 1: time.Second, 3: 4 * time.Second, 7: time.Minute, 1 << 30: time.Minute} {
		if got := b.After(failures); got != want {
			t.Errorf("after %d failures: %v, want %v", failures, got, want)
		}
	}
}
