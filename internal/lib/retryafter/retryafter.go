// Package retryafter reads how long an HTTP server wants to be left alone (RFC 9110, section 10.2.3).
package retryafter

import (
	"net/http"
	"strconv"
	"time"
)

// longest keeps absurd numbers from overflowing. Callers apply limits of their own.
const longest = 365 * 24 * time.Hour

// Parse returns the pause that the header Retry-After asks for, which is never negative. Seconds may have a fraction,
// as some services send. A date counts from the server's own clock if the response tells it, and else from now.
func Parse(header http.Header, now time.Time) (pause time.Duration, found bool) {
	value := header.Get("Retry-After")
	seconds, err := strconv.ParseFloat(value, 64)
	if err == nil && seconds >= 0 {
		return time.Duration(min(seconds, longest.Seconds()) * float64(time.Second)), true
	}
	until, err := http.ParseTime(value)
	if err != nil {
		return 0, false
	}
	sent, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		sent = now
	}
	return min(max(until.Sub(sent), 0), longest), true
}
