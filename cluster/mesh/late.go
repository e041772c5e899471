package mesh

import (
	"cmp"
	"slices"
	"time"
)

// A busy machine reads answers late, which looks like a slow link. Its ticks are late, too, and give it away.

const (
	// maxTickPeriod is the longest time between two ticks that a shell may plan, unless the core rests.
	maxTickPeriod = 5 * TickEvery
	// lateBy is how much later than usual a tick must be to count.
	lateBy = TickEvery
	// maxDelays is how many late ticks are remembered.
	maxDelays = 64
)

// ticks notices when this node is late.
type ticks struct {
	last   Time
	period time.Duration // the shortest time between two
	delays []delay

	restEnd Time // no tick is due before it
}

// delay is the time by which the tick before a moment was late.
type delay struct {
	until Time
	by    time.Duration
}

// ticked notes a tick.
func (t *ticks) ticked(now Time) {
	if by := t.overdue(now); by > 0 {
		t.delays = append(t.delays[max(0, len(t.delays)+1-maxDelays):], delay{now, by})
	}
	if t.last != 0 {
		t.period = max(TickEvery, min(cmp.Or(t.period, maxTickPeriod), now.Sub(t.last)))
	}
	t.last = now
}

// overdue returns how late the next tick is, or 0.
func (t *ticks) overdue(now Time) time.Duration {
	by := now.Sub(max(t.last.Add(cmp.Or(t.period, maxTickPeriod)), t.restEnd))
	if t.last == 0 || by < lateBy {
		return 0
	}
	return by
}

// waited returns how much of the time since a moment is the network's. This node's delays count twice: they hold
// up what it sends, and again what it reads.
func (c *Core) waited(since Time) time.Duration {
	late := c.ticks.overdue(c.now)
	for _, d := range slices.Backward(c.ticks.delays) {
		if d.until <= since {
			break
		}
		late += d.by
	}
	return max(0, c.now.Sub(since)-2*late)
}

// discounted is waited for a duration that ends now.
func (c *Core) discounted(took time.Duration) time.Duration { return c.waited(c.now.Add(-took)) }
