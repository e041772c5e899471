package access

import (
	"fmt"
	"testing"
	"time"
)

func TestGuessesAreLimited(t *testing.T) {
	limiter, now := newAttempts(), time.Now()
	for range 10 * freeAttempts {
		got(limiter.begin(now, "192.0.2.1", "ann"))() // successful logins are free
	}
	for i := range freeAttempts {
		got(limiter.begin(now, fmt.Sprint("2001:db8::", i), fmt.Sprint("user", i)))
	}
	wantError(t, failure(limiter.begin(now, "2001:db8::ffff", "bob")), "too many")
	for i := range 5 * freeAttempts {
		got(limiter.begin(now, fmt.Sprint("192.0.2.", i), "ann"))
	}
	wantError(t, failure(limiter.begin(now, "198.51.100.1", "ANN~")), "too many")
	got(limiter.begin(now.Add(attemptEvery), "198.51.100.1", "ann"))

	full := newHasher()
	for range cap(full.admitted) {
		full.admitted <- struct{}{}
	}
	wantError(t, failure(full.verify(t.Context(), goodPassword, password{})), "at once")
}
