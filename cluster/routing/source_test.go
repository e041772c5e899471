package routing

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/bandwidth"
)

func TestCompare(t *testing.T) {
	const page, film = 1 << 10, 100 << 20
	nearThin := Source{RoundTrip: time.Millisecond, In: bandwidth.Rate{Bytes: 64_000}}
	farFast := Source{RoundTrip: 150 * time.Millisecond, In: bandwidth.Rate{Bytes: 6e6}}
	satellite := Source{RoundTrip: 600 * time.Millisecond, Slow: true, In: bandwidth.Rate{Bytes: 6e6}}
	for name, c := range map[string]struct {
		better, worse Source
		bytes         int64
	}{
		"a page goes by the delay":      {nearThin, farFast, page},
		"a film goes by the rate":       {farFast, nearThin, film},
		"an unmeasured link is tried":   {Source{RoundTrip: 150 * time.Millisecond}, nearThin, film},
		"the own site comes first":      {nearThin, satellite, film},
		"and so does the stated one":    {nearThin, Source{OtherSite: true}, film},
		"a satellite beats a thin line": {satellite, Source{Slow: true}, film},
	} {
		if CompareSources(c.better, c.bytes, c.worse, c.bytes) >= 0 || CompareSources(c.worse, c.bytes, c.better, c.bytes) <= 0 {
			t.Error("not true:", name)
		}
	}
}
