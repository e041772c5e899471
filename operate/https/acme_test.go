package https

import (
	"testing"
	"time"
)

func TestFailedOrdersSlowDownToOneADay(t *testing.T) {
	for failures, want := range map[int]time.Duration{
		1: time.Minute, 2: 4 * time.Minute, 3: 16 * time.Minute, 4: time.Hour, 27: time.Hour,
		28: 2 * time.Hour, 29: 4 * time.Hour, 31: 16 * time.Hour, 32: 24 * time.Hour, 10_000: 24 * time.Hour,
	} {
		if got := pauseAfter(failures); got != want {
			t.Errorf("after %d failures: got %v, want %v", failures, got, want)
		}
	}
}
