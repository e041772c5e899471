package pace

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/api"
)

const (
	// farBehind is the number of missing commits from which a brake holds.
	farBehind = 200
	// freeFor is how long a follower works after it was held back for maxRest.
	freeFor = time.Second
)

// Brake holds background work back while the node copies, however slowly: most of what it would read is outdated
// before the copy ends. One goroutine uses it.
type Brake struct {
	copying  func() *api.Copy
	arrivals func() uint64
	free     time.Time // until when it does not hold
	stalled  bool      // nothing has arrived during the last hold
	seen     uint64    // arrivals at its end
}

// NewBrake returns a brake. copying returns nil unless the node lacks commits, and arrivals is as for [Begin].
func NewBrake(copying func() *api.Copy, arrivals func() uint64) *Brake {
	return &Brake{copying: copying, arrivals: arrivals}
}

// Hold waits while the node is far behind, for ten seconds at most. Then it does not wait for a second, and not at
// all while the copy has stalled. It returns early when ctx ends, or when urgent reports that somebody waits.
func (b *Brake) Hold(ctx context.Context, urgent func() bool) {
	if !b.isBehind() || time.Now().Before(b.free) || b.stalled && b.arrivals() == b.seen {
		return
	}
	before := b.arrivals()
	for end := time.Now().Add(maxRest); time.Now().Before(end); {
		if !b.isBehind() || urgent() {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(lookEvery):
		}
	}
	b.free, b.seen = time.Now().Add(freeFor), b.arrivals()
	b.stalled = b.seen == before
}

func (b *Brake) isBehind() bool {
	progress := b.copying()
	return progress != nil && progress.Missing >= farBehind
}
