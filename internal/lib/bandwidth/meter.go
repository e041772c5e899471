package bandwidth

import "time"

// A sample lasts for minSampleTime and for two round trips, and has at least minSampleBytes.
const (
	minSampleTime  = 400 * time.Millisecond
	minSampleBytes = 2 << 10
)

// Meter samples the rate of a transfer. The zero value is ready to use.
type Meter struct {
	since       time.Time // the start of the running sample
	bytes       int64
	underfilled bool

	lastBytes int64 // of the sample before
	lastTook  time.Duration
}

// Add counts bytes that have just arrived, and returns a sample if one is complete. The first call only starts the
// clock, so that the delay of the link is not taken for its rate.
func (m *Meter) Add(now time.Time, bytes int64, roundTrip time.Duration) (sample Rate, complete bool) {
	if m.since.IsZero() {
		m.since = now
		return Rate{}, false
	}
	m.bytes += bytes
	took := now.Sub(m.since)
	if took < max(minSampleTime, 2*roundTrip) || m.bytes < minSampleBytes {
		return Rate{}, false
	}
	rate := Of(m.bytes, took).Bytes
	// What has waited behind a lost packet arrives at once, and belongs to the time of the sample before.
	sample.Bytes = min(rate, Of(m.lastBytes+m.bytes, m.lastTook+took).Bytes)
	sample.AtLeast = m.underfilled || Grew(Of(m.lastBytes, m.lastTook).Bytes, rate)
	*m = Meter{since: now, lastBytes: m.bytes, lastTook: took}
	return sample, true
}

// Underfilled notes that the receiver has left the link idle, so the running sample is only a lower bound.
func (m *Meter) Underfilled() { m.underfilled = true }
