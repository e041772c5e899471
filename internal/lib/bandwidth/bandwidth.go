// Package bandwidth describes how much a link carries, apart from how long it delays. It reads no clock.
package bandwidth

import "time"

// Wide is the rate, in bytes a second, from which on bulk traffic can be left to TCP: 256 kbit/s. Below it, a few
// packets in a queue hold up a page.
const Wide = 32_000

// Rate is what is known of one direction of a link. The zero value is unknown.
type Rate struct {
	Bytes int64 // a second
	// AtLeast says that the measurement has not filled the link, which may be much faster.
	AtLeast bool
}

// Of returns the rate at which some bytes have passed.
func Of(bytes int64, took time.Duration) Rate {
	return Rate{Bytes: max(1, int64(float64(bytes)/max(took, time.Microsecond).Seconds()))}
}

// IsKnown reports whether anything was measured.
func (r Rate) IsKnown() bool { return r.Bytes > 0 }

// IsExact reports whether the link was full at this rate.
func (r Rate) IsExact() bool { return r.IsKnown() && !r.AtLeast }

// IsWide reports whether the link is known to carry [Wide].
func (r Rate) IsWide() bool { return r.Bytes >= Wide }

// Time returns how long some bytes take, or 0 if the rate is unknown.
func (r Rate) Time(bytes int64) time.Duration {
	if !r.IsKnown() {
		return 0
	}
	const century = 100 * 365 * 24 * 60 * 60 // seconds; far more would overflow
	seconds := min(float64(bytes)/float64(r.Bytes), century)
	return time.Duration(seconds * float64(time.Second))
}

// With returns the rate after another measurement. A lower bound never lowers it.
func (r Rate) With(sample Rate) Rate {
	switch {
	case sample.IsExact() && r.IsExact():
		// The mean of the times for a byte: it follows a fall at once, and a shaper's burst hardly moves it.
		mean := 2 / (1/float64(r.Bytes) + 1/float64(sample.Bytes))
		return Rate{Bytes: max(1, int64(mean))}
	case sample.IsExact(), Grew(r.Bytes, sample.Bytes):
		return sample
	}
	return r
}

// Grew reports whether a rate has risen by more than noise. While it does, TCP has not filled the link yet.
func Grew(before, now int64) bool { return now > before+before/4 }

// Correct returns the time in which a path of this rate carries 1 KiB, and whether bulk traffic must spare it. cost and
// slow are the answers by the path's cost, which includes its delay. They hold while the rate is unknown.
func (r Rate) Correct(cost time.Duration, slow bool) (time.Duration, bool) {
	if !r.IsKnown() {
		return cost, slow
	}
	return min(cost, r.Time(1024)), slow && !r.IsWide()
}
