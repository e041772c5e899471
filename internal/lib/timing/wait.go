package timing

import (
	"errors"
	"testing"
	"time"
)

// Patience is how long a test waits for what it expects. Tests assert outcomes, not times, so it is generous.
const Patience = 2 * time.Minute

// Eventually calls check until it returns nil, and returns how long that took. After Patience it fails the test
// with what and the last error. Under testing/synctest it advances the fake clock.
func Eventually(t testing.TB, what string, check func() error) time.Duration {
	t.Helper()
	return Within(t, Patience, what, check)
}

// Until is Eventually for a condition that has no reason to report.
func Until(t testing.TB, what string, done func() bool) time.Duration {
	t.Helper()
	return Eventually(t, what, func() error {
		if !done() {
			return errors.New("the condition is still false")
		}
		return nil
	})
}

// Within is Eventually with a limit of its own.
func Within(t testing.TB, limit time.Duration, what string, check func() error) time.Duration {
	t.Helper()
	start := time.Now()
	for {
		before := time.Since(start)
		err := check()
		waited := time.Since(start)
		if err == nil {
			return waited
		}
		if waited >= limit {
			t.Fatalf("%s: not within %s: %v", what, limit, err)
			return waited
		}
		time.Sleep(pollInterval(waited, waited-before))
	}
}

// pollInterval grows with the wait, or tests that run side by side would keep the machine busy with polls.
// It grows further for a check that takes long, as one that starts a program does.
func pollInterval(waited, check time.Duration) time.Duration {
	longest := min(250*time.Millisecond+8*check, time.Second)
	return min(2*time.Millisecond+waited/8+2*check, longest)
}
