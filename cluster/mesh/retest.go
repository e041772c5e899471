package mesh

import "time"

const (
	// testShare is the ratio of the first pause to the duration of the test before it. A busy machine delays a test
	// by a second or two; a link of 2,000 bit/s is occupied for more than ten.
	testShare = 20
	// maxFirstPause bounds that pause, and stands in for it until a test is acknowledged.
	maxFirstPause = 4 * time.Minute
)

// retest schedules the tests that show whether a slow link has become fast. Their pauses double.
type retest struct {
	at    Time // of the next test, at the earliest
	pause time.Duration
	count int
}

// sent notes that a test has left.
func (r *retest) sent(now Time) {
	if r.count++; r.count == 1 {
		r.pause = maxFirstPause
	} else {
		r.pause *= 2
	}
	r.at = now.Add(r.pause)
}

// answered notes how long a test took.
func (r *retest) answered(now Time, took time.Duration) {
	if r.count == 1 {
		r.pause = min(testShare*max(took, slowCost), maxFirstPause)
		r.at = now.Add(r.pause)
	}
}
