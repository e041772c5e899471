package logins_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/logins"
)

func TestGuessesAreLimited(t *testing.T) {
	limiter, now := logins.NewAttempts(), time.Now()
	for range 10 * logins.FreeAttempts {
		Got(limiter.Begin(now, "192.0.2.1", "ann"))() // successful logins are free
	}
	for i := range logins.FreeAttempts {
		Got(limiter.Begin(now, fmt.Sprint("2001:db8::", i), fmt.Sprint("user", i)))
	}
	WantError(t, Failure(limiter.Begin(now, "2001:db8::ffff", "bob")), "too many")
	for i := range 5 * logins.FreeAttempts {
		Got(limiter.Begin(now, fmt.Sprint("192.0.2.", i), "ann"))
	}
	WantError(t, Failure(limiter.Begin(now, "198.51.100.1", "ANN~")), "too many")
	Got(limiter.Begin(now.Add(logins.AttemptEvery), "198.51.100.1", "ann"))
}
