package timing

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// recorder keeps the message of a failure in place of failing.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestUntilReturnsSoonAfterTheCondition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		due := time.Now().Add(time.Minute)
		waited := Until(t, "a minute passes", func() bool { return time.Now().After(due) })
		if waited < time.Minute || waited > time.Minute+250*time.Millisecond {
			t.Errorf("waited %v, want a minute and at most one poll", waited)
		}
	})
}

func TestEventuallyNamesTheLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &recorder{TB: t}
		Eventually(r, "the page arrives", func() error { return errors.New("status 404") })
		if want := "the page arrives: not within 2m0s: status 404"; r.failure != want {
			t.Errorf("failure %q, want %q", r.failure, want)
		}
	})
}
