// Package throttle lets background work give way while commits arrive in bulk: during an import, a first
// copy, or hundreds of saves a second. A page that changes again meanwhile is then processed only once.
package throttle

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

const (
	// bulkGap is the average time between commits below which they arrive in bulk.
	bulkGap = 5 * time.Millisecond
	// minBulk is the number of commits below which nobody waits.
	minBulk   = 50
	lookEvery = 50 * time.Millisecond
	// maxLull is the longest wait for the next batch of commits.
	maxLull = time.Second
	// A worker waits at most restFactor times as long as it has worked, and at most maxRest.
	restFactor = 20
	maxRest    = 10 * time.Second
)

// Step is one piece of background work.
type Step struct {
	arrivals func() uint64
	began    time.Time
	before   uint64
}

// Begin starts a step. arrivals returns how many commits have ever arrived.
func Begin(arrivals func() uint64) Step { return Step{arrivals, time.Now(), arrivals()} }

// Yield ends a step. If commits have arrived in bulk since Begin, it waits until they stop, for ten seconds at most.
// It returns early when ctx ends, or when urgent, which may be nil, reports that somebody waits for the work.
func (s Step) Yield(ctx context.Context, urgent func() bool) {
	seen, worked := s.arrivals(), time.Since(s.began)
	credit := time.Duration(seen-s.before) * bulkGap // each commit buys some waiting
	if seen-s.before < minBulk || credit < worked {
		return
	}
	for left := min(restFactor*worked, maxRest); left > 0 && credit > 0 && (urgent == nil || !urgent()); left -= lookEvery {
		if !task.Sleep(ctx, lookEvery) {
			return
		}
		now := s.arrivals()
		credit, seen = min(credit+time.Duration(now-seen)*bulkGap, maxLull)-lookEvery, now
	}
}
