package zone

import (
	"net/http"
	"strconv"
	"time"
)

// statusError is an HTTP error of a provider.
type statusError struct {
	text string
	wait time.Duration
}

func (e *statusError) Error() string { return e.text }

// RetryAfter returns how long the provider wants no requests, or 0.
func (e *statusError) RetryAfter() time.Duration { return e.wait }

// retryAfter reads Retry-After (RFC 9110, 10.2.3). For its hourly limit, DigitalOcean sends only a reset time.
func retryAfter(h http.Header, now time.Time) time.Duration {
	if seconds, err := strconv.ParseUint(h.Get("Retry-After"), 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(h.Get("Retry-After")); err == nil {
		return max(at.Sub(now), 0)
	}
	if at, err := strconv.ParseInt(h.Get("Ratelimit-Reset"), 10, 64); err == nil && h.Get("Ratelimit-Remaining") == "0" {
		return max(time.Unix(at, 0).Sub(now), 0)
	}
	return 0
}
