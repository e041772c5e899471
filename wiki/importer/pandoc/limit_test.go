package pandoc

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestLimitCountsCPUTime(t *testing.T) {
	// The process gets this share of a core, in percent.
	for share, want := range map[time.Duration]time.Duration{
		100: checkInterval + Timeout,
		10:  checkInterval + 10*Timeout,
		0:   maxWait,
	} {
		synctest.Test(t, func(t *testing.T) {
			const earlierTexts = time.Hour
			start := time.Now()
			ctx, stop := withLimit(t.Context(), func() (time.Duration, error) {
				return earlierTexts + time.Since(start)*share/100, nil
			})
			defer stop()
			<-ctx.Done()
			refusal, refused := errors.AsType[*Refusal](failure(ctx, nil, nil))
			if got := time.Since(start); got != want || !refused || !refusal.Slow {
				t.Errorf("with %d%% it ends after %v with %v, want %v", share, got, refusal, want)
			}
		})
	}
}

func TestCPUTimeGrows(t *testing.T) {
	first, err := cpuTime(os.Getpid())
	now := first
	for err == nil && now == first {
		now, err = cpuTime(os.Getpid())
	}
	if err != nil || now < first {
		t.Errorf("from %v to %v: %v", first, now, err)
	}
}
