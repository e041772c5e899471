// Package timing holds the three uses that tests have for the clock: waiting for a condition, targets, which
// only `make bench` enforces, and pauses that are part of a scenario. So a busy machine fails no test.
// For the same reason, it counts allocations without those of background work.
package timing

import (
	"fmt"
	"os"
	"testing"
	"time"
)

// Target logs a measured duration beside its target. A miss fails the test only if
// ERWIK_TIMING is set, as `make bench` does for the tests that are marked //suite:timing or //suite:lines.
func Target(t testing.TB, what string, got, target time.Duration) {
	t.Helper()
	Bound(t, got <= target, fmt.Sprintf("%s: %v (target %v)", what, got.Round(100*time.Microsecond), target))
}

// Bound is [Target] for other figures that a busy machine spoils, such as bytes a second. holds says whether the figure
// is within its bound, and report states both.
func Bound(t testing.TB, holds bool, report string) {
	t.Helper()
	if !holds && IsChecked() {
		t.Error(report)
		return
	}
	t.Log(report)
}

// IsChecked reports whether a missed [Target] fails its test, as in `make bench`.
func IsChecked() bool { return os.Getenv("ERWIK_TIMING") != "" }

// Guard is [Target] with a bound that only catches regressions. aim is the former target, which two releases have missed.
func Guard(t testing.TB, what string, got, bound, aim time.Duration) {
	t.Helper()
	Target(t, what+" (aim "+aim.String()+")", got, bound)
}

// Pause lets time pass as part of a scenario: the pace of a user or of a poll, the length
// of an outage. The test must hold however much longer the pause turns out to be.
func Pause(d time.Duration) { time.Sleep(d) }
