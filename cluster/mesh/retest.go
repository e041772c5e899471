package mesh

import "time"

const (
	// testShare is the ratio of the first pause to the duration of the test before it. A busy machine delays a test
	// by a second or two; a link of 2,000 bit/s is occupied for several.
	testShare = 20
	// maxFirstPause bounds that pause, and stands in for it until a test is acknowledged.
	maxFirstPause = 4 * time.Minute
	// A test is a series of padded frames, each of which must be quick. The first ones are short, so that a slow link
	// fails before it holds up a page. All together are more than a shaper lets pass at once.
	testFrames, shortTestFrames = 20, 3
)

// retest schedules the tests that show whether a slow link has become fast. Their pauses double until one passes.
type retest struct {
	at     Time // of the next test, at the earliest
	pause  time.Duration
	count  int // of the tests since the last one that passed
	passed int // frames of the running test
}

// nextFrame returns the bytes of padding for the next frame of a test.
func (r *retest) nextFrame(now Time) int {
	if r.passed == 0 {
		r.begun(now)
	}
	if r.passed < shortTestFrames {
		return testSize / 4
	}
	return testSize
}

func (r *retest) begun(now Time) {
	if r.count++; r.count == 1 {
		r.pause = maxFirstPause
	} else {
		r.pause *= 2
	}
	r.at = now.Add(r.pause)
}

// answered notes how long a frame took, and reports whether the test is over.
func (r *retest) answered(now Time, took time.Duration) (over bool) {
	r.passed++
	if took < slowCost && r.passed < testFrames {
		return false
	}
	r.passed = 0
	if took < slowCost { // the next congestion must not inherit the pauses of this one
		r.count = 0
	}
	if r.count <= 1 {
		r.pause = min(testShare*max(took, slowCost), maxFirstPause)
		r.at = now.Add(r.pause)
	}
	return true
}
