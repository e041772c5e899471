package bandwidth

import (
	"math"
	"slices"
	"testing"
	"time"
)

func exactly(bytes int64) Rate { return Rate{Bytes: bytes} }
func atLeast(bytes int64) Rate { return Rate{Bytes: bytes, AtLeast: true} }

func TestWith(t *testing.T) {
	for _, c := range []struct{ before, sample, want Rate }{
		{Rate{}, atLeast(100), atLeast(100)},
		{exactly(100), Rate{}, exactly(100)},
		{exactly(100), atLeast(50), exactly(100)},
		{exactly(100), atLeast(110), exactly(100)},
		{exactly(100), atLeast(200), atLeast(200)},
		{atLeast(1000), exactly(100), exactly(100)},
		{exactly(100), exactly(1e9), exactly(199)},
	} {
		if got := c.before.With(c.sample); got != c.want {
			t.Errorf("%v with %v: %v, want %v", c.before, c.sample, got, c.want)
		}
	}
}

func TestTimeDoesNotOverflow(t *testing.T) {
	if got := exactly(1).Time(math.MaxInt64); got < 24*time.Hour {
		t.Errorf("got %v", got)
	}
}

// TestMeter: neither the wait for the first bytes nor TCP's slow start is taken for the rate of the link.
func TestMeter(t *testing.T) {
	var m Meter
	var got []Rate
	now := time.Unix(0, 0)
	for i, bytes := range []int64{1, 10_000, 40_000, 41_000, 5_000} {
		if i == 4 {
			m.Underfilled()
		}
		now = now.Add(time.Second)
		if sample, complete := m.Add(now, bytes, 500*time.Millisecond); complete {
			got = append(got, sample)
		}
	}
	if want := []Rate{atLeast(10_000), atLeast(25_000), exactly(40_500), atLeast(5_000)}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCorrect(t *testing.T) {
	const cost = 4 * time.Second
	for _, c := range []struct {
		rate int64
		cost time.Duration
		slow bool
	}{{0, cost, true}, {100, cost, true}, {8192, time.Second / 8, true}, {1_024_000, time.Millisecond, false}} {
		if got, slow := exactly(c.rate).Correct(cost, true); got != c.cost || slow != c.slow {
			t.Errorf("at %d B/s: %v, slow: %v", c.rate, got, slow)
		}
	}
}
