package mesh

import (
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
)

// TestGrowth lets fifty nodes join at once, and two halves of them heal after 250 saves on each side. Simulated nodes
// need no processor, so its times are those of the protocol alone.
func TestGrowth(t *testing.T) {
	const size, cut, saves = 50, 20 * time.Second, 500
	for seed := range testsize.Pick[uint64](t, 1, 3) {
		w := newCrowd(size, seed)
		within := func(what string, limit time.Duration, done func() bool) {
			begin := w.now
			if !w.until(limit, 100*time.Millisecond, done) || w.failure != "" {
				t.Fatalf("seed %d: not %s within %v. %s", seed, what, limit, w.failure)
			}
			t.Logf("seed %d: %s after %v", seed, what, w.now.Sub(begin))
		}
		w.joinAtOnce()
		within("formed", 5*time.Second, func() bool { return w.knowAllLinks() && w.haveEqualVectors() })
		w.run(10 * time.Second)

		half := func(n *simNode) int { return n.index * 2 / size }
		w.block(func(a, b *simNode) bool { return half(a) != half(b) }, cut)
		for i := range saves {
			w.in(time.Second+time.Duration(i)*10*time.Millisecond, func() { w.nodes[i%size].save(format.NodeID{}) })
		}
		w.run(cut)
		if w.haveEqualVectors() {
			t.Fatalf("seed %d: saves have crossed the cut", seed)
		}
		within("equal", 2*time.Second, w.haveEqualVectors)
		within("linked again", time.Minute, w.knowAllLinks)
	}
}

// newCrowd returns a world whose nodes are all on one fast network.
func newCrowd(size int, seed uint64) *world {
	const latency = 500 * time.Microsecond
	w := newWorld(uint64(size) + 1000*seed)
	w.unchecked = true
	for i := range size {
		w.addNode(fmt.Sprint("e", i+1))
	}
	for i, row := range w.pairs {
		for _, p := range row[i+1:] {
			p.exists, p.latency, p.built, p.rate = true, latency, latency, 100<<20
		}
	}
	return w
}

// joinAtOnce starts all nodes. Within a second they ask the first one, and again while that is busy.
func (w *world) joinAtOnce() {
	founder := w.nodes[0]
	founder.start()
	founder.disk.joined = true
	for _, n := range w.nodes[1:] {
		n.start()
		var join func()
		join = func() {
			if founder.core.Full(n.id) != nil || !n.join(founder) {
				w.in(w.between(250*time.Millisecond, time.Second), join)
			}
		}
		w.in(w.between(0, time.Second), join)
	}
}

// knowAllLinks reports whether each node has records with a link between any two nodes.
func (w *world) knowAllLinks() bool {
	for _, n := range w.nodes {
		if len(n.core.table.nodes) < len(w.nodes) {
			return false
		}
		for _, m := range n.core.table.nodes {
			if m.record == nil || len(m.record.Links) < len(w.nodes)-1 {
				return false
			}
		}
	}
	return true
}

func (w *world) haveEqualVectors() bool {
	for _, n := range w.nodes {
		if n.core.vector.sum != w.nodes[0].core.vector.sum {
			return false
		}
	}
	return true
}
