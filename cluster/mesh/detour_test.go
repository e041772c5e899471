package mesh

import (
	"testing"
	"time"
)

// TestNoticeBeforeRelay: the notice over the slow link arrives first. The commit still comes
// from the relay, as soon as the relay has it.
func TestNoticeBeforeRelay(t *testing.T) {
	for _, tt := range []struct {
		relayDelay time.Duration
		pulls      uint64
	}{{pullTime / 4, 0}, {pullTime + time.Second, 2}} {
		w := triangle(1)
		e1, e2, e3 := w.nodes[0], w.nodes[1], w.nodes[2]
		slow := w.pair(e1, e3)
		before := e3.core.Counters()
		w.clog(w.pair(e1, e2), 0, tt.relayDelay)
		slow.rate = 100 << 20 // the shaper's burst
		c := e1.save(zeroID)
		if !w.until(time.Second/10, 10*time.Microsecond, func() bool { return e3.core.Counters().NoticesReceived > before.NoticesReceived }) {
			t.Fatal("the direct notice has not arrived first")
		}
		slow.rate = 250
		w.run(tt.relayDelay + time.Second/2)
		story, _ := e3.core.Story(c.hash)
		if pulls := e3.core.Counters().Pulls - before.Pulls; story.PulledFrom != "e2" || pulls != tt.pulls || w.failure != "" {
			t.Errorf("relay %v late: %+v after %d pulls, want %d; %s", tt.relayDelay, story, pulls, tt.pulls, w.failure)
		}
	}
}
