package broker

import (
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/storage"
)

// Each pair of brokers has a route of its own, whose handshakes take a line of 2,000 bit/s for half a minute. So a
// route crosses a line only while one of its ends has listeners, and such routes open one after another.

const (
	// listenLinger is how long a broker counts as listening after its last listener has gone.
	listenLinger = 10 * time.Minute
	listenEvery  = time.Second
	// routeSlot is the time between the openings of two routes, as a multiple of the path's cost for 1 KiB.
	routeSlot = 16
	// maxPagesFirst bounds how long a route waits for commits to cross.
	maxPagesFirst = 2 * time.Minute
	// A route over a slow path is opened again after a pause that grows up to maxFarPause.
	minFarPause, maxFarPause = 10 * time.Second, 10 * time.Minute
)

// announcement is the fact that a node runs a broker.
type announcement struct {
	Quiet bool `json:"quiet,omitempty"` // it has no listeners
}

// announce tells all nodes that this one runs a broker, and whether that has listeners.
func (b *Broker) announce(context.Context) error {
	asking, _ := b.asking.GetClientID() // its inbox gets responses only over routes to listeners
	idle := time.Since(b.listenedAt)
	if idle >= listenLinger/2 && b.bus.HasListeners(asking) {
		b.listenedAt, idle = time.Now(), 0
	}
	return b.announcements.Put("", announcement{Quiet: idle >= listenLinger})
}

// listens reports whether a node's broker has listeners. A restart removes the announcement a moment before the peer,
// and a route that was begun in that moment would still cost the line a handshake.
func (b *Broker) listens(node storage.NodeID) bool {
	return slices.ContainsFunc(b.announcements.All(), func(f fact.Fact[announcement]) bool {
		return f.Owner == node && !f.Value.Quiet
	})
}

func (b *Broker) wantsRoute(p *peer) bool {
	return !p.far() || b.listens(b.cfg.Store.Node()) || b.listens(p.id)
}

// awaitRoute returns once the route to a peer should open, or false if the peer has gone.
func (b *Broker) awaitRoute(p *peer) bool {
	var wantedAt time.Time
	for {
		switch {
		case !p.far():
			return p.ctx.Err() == nil
		case !b.wantsRoute(p):
			wantedAt = time.Time{}
		case wantedAt.IsZero():
			wantedAt = time.Now()
			continue
		case time.Since(wantedAt) < b.slotOf(p):
		case time.Since(wantedAt) >= b.slotOf(p)+maxPagesFirst || !p.slow() || !b.cfg.Mesh.Replicating():
			return p.ctx.Err() == nil
		}
		if !task.Sleep(p.ctx, watchEvery) {
			return false
		}
	}
}

// slotOf returns how long the route to a distant peer waits. Both sides of a line compute the same order of all
// routes that are wanted across it.
func (b *Broker) slotOf(p *peer) time.Duration {
	self := b.cfg.Store.Node()
	near, far := []storage.NodeID{self}, []storage.NodeID(nil)
	for id, other := range b.peers.view.Load().byID {
		if other.far() {
			far = append(far, id)
		} else {
			near = append(near, id)
		}
	}
	earlier := 0
	for _, here := range near {
		for _, there := range far {
			if (b.listens(here) || b.listens(there)) && pairKey(here, there) < pairKey(self, p.id) {
				earlier++
			}
		}
	}
	cost, _ := p.bulkPath()
	return time.Duration(earlier*routeSlot) * cost
}

func pairKey(a, b storage.NodeID) string {
	if lower(b, a) {
		a, b = b, a
	}
	return string(a[:]) + string(b[:])
}

// whileWanted returns a context that ends once the route to a peer is no longer wanted. Call stop afterwards.
func (b *Broker) whileWanted(p *peer) (ctx context.Context, stop func()) {
	ctx, stop = context.WithCancel(p.ctx)
	b.tasks.Go(func(context.Context) {
		defer stop()
		for task.Sleep(ctx, time.Minute) && b.wantsRoute(p) {
		}
	})
	return ctx, stop
}
