package zone

import (
	"net/http"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/lib/retryafter"
)

// statusError is an HTTP error of a provider.
type statusError struct {
	text string
	wait time.Duration
}

func (e *statusError) Error() string { return e.text }

// RetryAfter returns how long the provider wants no requests, or 0.
func (e *statusError) RetryAfter() time.Duration { return e.wait }

// retryAfter returns the pause that a provider asks for. For its hourly limit, DigitalOcean sends only a reset time.
func retryAfter(h http.Header, now time.Time) time.Duration {
	pause, found := retryafter.Parse(h, now)
	if found {
		return pause
	}
	if at, err := strconv.ParseInt(h.Get("Ratelimit-Reset"), 10, 64); err == nil && h.Get("Ratelimit-Remaining") == "0" {
		return max(time.Unix(at, 0).Sub(now), 0)
	}
	return 0
}
