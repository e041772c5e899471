package retryafter

import (
	"net/http"
	"testing"
	"time"
)

func TestRetryAfterValues(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		value, date string
		pause       time.Duration
		found       bool
	}{
		{"120", "", 2 * time.Minute, true},
		{"1.5", "", 1500 * time.Millisecond, true},
		{"0", "", 0, true},
		{"99999999999999999999", "", longest, true},
		{"Sun, 01 Mar 2026 12:05:00 GMT", "", 5 * time.Minute, true},
		{"Sun, 01 Mar 2026 11:05:00 GMT", "Sun, 01 Mar 2026 11:00:00 GMT", 5 * time.Minute, true},
		{"Sun, 01 Mar 2026 11:05:00 GMT", "", 0, true},
		{"", "", 0, false},
		{"-1", "", 0, false},
		{"NaN", "", 0, false},
		{"soon", "", 0, false},
	} {
		pause, found := Parse(http.Header{"Retry-After": {c.value}, "Date": {c.date}}, now)
		if pause != c.pause || found != c.found {
			t.Errorf("%q at %q: %s, %t", c.value, c.date, pause, found)
		}
	}
}
