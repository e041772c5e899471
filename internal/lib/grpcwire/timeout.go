package grpcwire

import (
	"net/http"
	"strconv"
	"time"
)

// hasExpired reports whether a call has used up the time that its client has given it.
func hasExpired(h http.Header, elapsed time.Duration) bool {
	text := h.Get("Grpc-Timeout")
	if text == "" {
		return false
	}
	units := map[byte]time.Duration{
		'H': time.Hour, 'M': time.Minute, 'S': time.Second, 'm': time.Millisecond, 'u': time.Microsecond, 'n': time.Nanosecond,
	}
	unit, known := units[text[len(text)-1]]
	count, err := strconv.ParseUint(text[:len(text)-1], 10, 63)
	return known && err == nil && int64(elapsed/unit) >= int64(count)
}
