package task

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestLoopReportsLastingFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failures Failures
		var mended atomic.Bool
		broken := errors.New("broken")
		log := failures.Watch(slog.New(slog.DiscardHandler)).With("part", "x").WithGroup("y")
		group := NewGroup(t.Context())
		defer group.Close()
		Loop{What: "work", Logger: log, Every: 10 * time.Second}.Start(group, func(context.Context) error {
			if mended.Load() {
				return nil
			}
			return broken
		})
		after := func(pause time.Duration, want int) []Failure {
			t.Helper()
			Sleep(t.Context(), pause)
			got := failures.Lasting()
			if len(got) != want {
				t.Fatalf("got %v, want %d failures", got, want)
			}
			return got
		}
		after(55*time.Second, 0)
		if got := after(10*time.Second, 1)[0]; got.What != "work" || got.Count != 7 || !errors.Is(got.Last, broken) {
			t.Errorf("got %v, want that work was broken 7 times", got)
		}
		mended.Store(true)
		after(10*time.Second, 0)
		mended.Store(false)
		after(2*time.Minute, 1)
		group.Close()
		after(0, 0)
	})
}
