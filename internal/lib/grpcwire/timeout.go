package grpcwire

import (
	"math"
	"net/http"
	"strconv"
	"time"
)

// Timeout returns the time that a client has given its call. It reports false if the call has no valid deadline.
func Timeout(h http.Header) (timeout time.Duration, found bool) {
	text := h.Get("Grpc-Timeout")
	if text == "" {
		return 0, false
	}
	units := map[byte]time.Duration{
		'H': time.Hour, 'M': time.Minute, 'S': time.Second, 'm': time.Millisecond, 'u': time.Microsecond, 'n': time.Nanosecond,
	}
	unit, known := units[text[len(text)-1]]
	count, err := strconv.ParseUint(text[:len(text)-1], 10, 63)
	if !known || err != nil {
		return 0, false
	}
	return min(time.Duration(count), math.MaxInt64/unit) * unit, true
}

// hasExpired reports whether a call has used up the time that its client has given it.
func hasExpired(h http.Header, elapsed time.Duration) bool {
	timeout, found := Timeout(h)
	return found && elapsed >= timeout
}
