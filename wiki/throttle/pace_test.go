package throttle

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestYield(t *testing.T) {
	const second = time.Second
	for name, c := range map[string]struct {
		gap, lasts, work, want time.Duration // a commit arrives after each gap
		urgent                 bool
	}{
		"people save":    {gap: second / 10, lasts: time.Hour, work: 10 * second},
		"a few at once":  {gap: second / 1000, lasts: second / 100, work: second / 100},
		"an import ends": {gap: second / 1000, lasts: 3 * second, work: second, want: 3*second - lookEvery},
		"short work":     {gap: second / 1000, lasts: time.Hour, work: second / 10, want: 2 * second},
		"endless load":   {gap: second / 1000, lasts: time.Hour, work: second, want: maxRest},
		"somebody waits": {gap: second / 1000, lasts: time.Hour, work: second, urgent: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			step := Begin(func() uint64 { return uint64(min(time.Since(start), c.lasts) / c.gap) })
			<-time.After(c.work)
			step.Yield(t.Context(), func() bool { return c.urgent })
			if got := time.Since(start) - c.work; got != c.want {
				t.Errorf("%s: waited %s, want %s", name, got, c.want)
			}
		})
	}
}
