package throttle

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
)

const (
	// farBehind is the number of missing commits from which a brake holds.
	farBehind = 64
	// freeFor is how long a follower works after it was held back for maxRest.
	freeFor = time.Second
	// A copy has stalled after stalledAfter holds in which nothing has arrived. A slow machine needs that long for
	// one run of commits.
	stalledAfter = 3
)

// Brake holds background work back while the node copies, however slowly: most of what it would read is outdated
// before the copy ends. One goroutine uses it.
type Brake struct {
	copying  func() *api.Copy
	arrivals func() uint64
	free     time.Time // until when it does not hold
	seen     uint64    // arrivals at the end of the last hold
	vain     int       // holds in a row that have ended with these
}

// NewBrake returns a brake. copying returns nil unless the node lacks commits, and arrivals is as for [Begin].
func NewBrake(copying func() *api.Copy, arrivals func() uint64) *Brake {
	return &Brake{copying: copying, arrivals: arrivals}
}

// Hold waits while the node is far behind, for ten seconds at most. Then it does not wait for a second, and not at
// all while the copy has stalled. It returns early when ctx ends, or when urgent reports that somebody waits.
func (b *Brake) Hold(ctx context.Context, urgent func() bool) {
	if !b.isBehind() || time.Now().Before(b.free) || b.vain >= stalledAfter && b.arrivals() == b.seen {
		return
	}
	for end := time.Now().Add(maxRest); time.Now().Before(end); {
		if !b.isBehind() || urgent() {
			return
		}
		if !task.Sleep(ctx, lookEvery) {
			return
		}
	}
	b.free = time.Now().Add(freeFor)
	b.vain++
	if arrivals := b.arrivals(); arrivals != b.seen {
		b.seen, b.vain = arrivals, 0
	}
}

func (b *Brake) isBehind() bool {
	progress := b.copying()
	return progress != nil && progress.Missing >= farBehind
}
