package server

import (
	"context"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/throttle"
)

// After followBurst of work while others save, a follower rests for restFactor times as long. So saves keep most
// of the machine, and a page that changes again and again is read less often.
const (
	followBurst = 5 * time.Millisecond
	restFactor  = 20
	maxRest     = 500 * time.Millisecond
)

// followerRest decides when a follower of the change feed gives way to saves and copies.
type followerRest struct {
	ctx    context.Context // of the follower
	s      *Server
	brake  *throttle.Brake
	seen   uint64 // the last arrival at the last rest
	worked time.Duration
	since  time.Time // when the present work began, which includes reading the page; zero while the feed is empty
}

func (s *Server) newFollowerRest(ctx context.Context) *followerRest {
	return &followerRest{ctx: ctx, s: s, brake: throttle.NewBrake(s.NodeInfo.Copying, s.Store.LastArrival), seen: s.Store.LastArrival()}
}

// begin is called before a change is handled.
func (r *followerRest) begin() {
	if r.since.IsZero() {
		r.since = time.Now()
	}
}

// end is called afterwards, and may wait. A copy does not hold back what was saved here, and nothing a move.
func (r *followerRest) end(c page.Change) {
	r.worked += time.Since(r.since)
	if c.Page != nil {
		r.brake.Hold(r.ctx, func() bool { return r.s.lastSave.Load() > c.Position || r.isAwaited() })
	}
	if r.worked >= followBurst {
		if last := r.s.Store.LastArrival(); last != r.seen {
			r.rest()
			r.seen = last
		}
		r.worked = 0
	}
	r.since = time.Time{}
	if c.Page != nil {
		r.since = time.Now()
	}
}

// rest pauses, and goes on doing so while commits arrive by the hundreds. A request that waits for the catalog ends that.
func (r *followerRest) rest() {
	awaited := r.s.Catalog.NextAwaited()
	if r.isAwaited() {
		return
	}
	step := throttle.Begin(r.s.Store.LastArrival)
	task.Wait(r.ctx, min(restFactor*r.worked, maxRest), awaited)
	step.Yield(r.ctx, r.isAwaited)
}

// isAwaited reports whether a request waits for a follower.
func (r *followerRest) isAwaited() bool { return r.s.Catalog.IsAwaited() || r.s.Search.IsAwaited() }
