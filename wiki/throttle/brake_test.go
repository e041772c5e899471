package throttle

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
)

func TestBrake(t *testing.T) {
	const second = time.Second
	for name, c := range map[string]struct {
		missing        uint64
		lasts, arrives time.Duration // the copy, and its arrivals
		urgent         bool
		want           []time.Duration // of each hold; 0.6 s of work follow it
	}{
		"no copy":        {want: []time.Duration{0, 0}},
		"a few commits":  {missing: farBehind - 1, lasts: time.Hour, arrives: time.Hour, want: []time.Duration{0, 0}},
		"a short copy":   {missing: 9000, lasts: 3 * second, arrives: time.Hour, want: []time.Duration{3 * second, 0}},
		"a long copy":    {missing: 9000, lasts: time.Hour, arrives: time.Hour, want: []time.Duration{maxRest, 0, maxRest, 0}},
		"it stalls":      {missing: 9000, lasts: time.Hour, want: []time.Duration{maxRest, 0, maxRest, 0, maxRest, 0, 0, 0}},
		"somebody waits": {missing: 9000, lasts: time.Hour, arrives: time.Hour, urgent: true, want: []time.Duration{0, 0}},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			copying := func() *api.Copy {
				if time.Since(start) >= c.lasts {
					return nil
				}
				return &api.Copy{Missing: c.missing}
			}
			brake := NewBrake(copying, func() uint64 { return uint64(min(time.Since(start), c.arrives) / second) })
			var got []time.Duration
			for range c.want {
				began := time.Now()
				brake.Hold(t.Context(), func() bool { return c.urgent })
				got = append(got, time.Since(began))
				<-time.After(600 * time.Millisecond)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: held for %v, want %v", name, got, c.want)
			}
		})
	}
}
