package mesh

import (
	"cmp"
	"time"
)

// A busy machine reads answers late, which looks like a slow link. Its ticks are late, too, and give it away.

const (
	// maxTickPeriod is the longest time between two ticks that a shell may plan.
	maxTickPeriod = 5 * TickEvery
	// lateBy is how much later than usual a tick must be.
	lateBy = 2 * TickEvery
)

// ticks notices when this node is late.
type ticks struct {
	last   Time
	period time.Duration // the shortest time between two
}

// ticked notes a tick.
func (t *ticks) ticked(now Time) {
	if t.last != 0 {
		t.period = max(TickEvery, min(cmp.Or(t.period, maxTickPeriod), now.Sub(t.last)))
	}
	t.last = now
}

// overdue reports whether the next tick should have come by now.
func (t *ticks) overdue(now Time) bool {
	return t.last != 0 && now.Sub(t.last) > cmp.Or(t.period, maxTickPeriod)+lateBy
}
