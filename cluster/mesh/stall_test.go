package mesh

import (
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/storage/format"
)

func (n *simNode) healthOf(m *simNode) Health {
	all := n.core.Health()
	return all[slices.IndexFunc(all, func(h Health) bool { return h.ID == m.id })]
}

// TestStallIsSeenAtBothEnds: the link is up, but no pull works. Each end of a link has another
// part in a comparison, so each is the saver once.
func TestStallIsSeenAtBothEnds(t *testing.T) {
	for i := range 2 {
		w := triangle(1)
		saver, stuck := w.nodes[i], w.nodes[1-i]
		w.nodes[2].leave()
		stuck.crash()
		w.saveEach(saver, 3)
		w.pullFail = 1
		stuck.start()
		w.saveEach(saver, 65)
		if in, out := stuck.healthOf(saver).StalledIn, saver.healthOf(stuck).StalledOut; in < 60 || out < 60 {
			t.Errorf("saver %s: stalled for %.0f s inbound and %.0f s outbound, want a minute", saver.name, in, out)
		}
		if behind := saver.core.Neighbors()[0].BehindFor; behind < 60 {
			t.Errorf("saver %s: behind_s is %.0f", saver.name, behind)
		}
		w.pullFail = 0
		w.run(15 * time.Second)
		if in, out := stuck.healthOf(saver).StalledIn, saver.healthOf(stuck).StalledOut; in != 0 || out != 0 || w.failure != "" {
			t.Errorf("saver %s: after the repair, stalled for %.0f and %.0f s. %s", saver.name, in, out, w.failure)
		}
	}
}

// TestNeighborThatIgnoresAnOrigin: one end holds the log of a key that the other has never heard of. Only the end with
// the lower ID usually sends heartbeats, so each is the holder once.
func TestNeighborThatIgnoresAnOrigin(t *testing.T) {
	for i := range 2 {
		w := triangle(1)
		holder, ignorant := w.nodes[i], w.nodes[1-i]
		w.nodes[2].leave()
		holder.crash()
		old := format.LogID{Node: format.NodeID{1}, Nonce: 1}
		holder.disk.log(old, old).commits = []*simCommit{{}}
		holder.start()
		w.run(80 * time.Second)
		for second := range 70 {
			if out := holder.healthOf(ignorant).StalledOut; out < 60 {
				t.Fatalf("holder %s, second %d: stalled for %.0f s, want a minute. %s", holder.name, 80+second, out, w.failure)
			}
			w.run(time.Second)
		}
	}
}

// TestBusyMeshIsNotStalled: under steady saves the vectors at the ends of a slow link are never
// equal, first with a detour and then without.
func TestBusyMeshIsNotStalled(t *testing.T) {
	for _, saver := range []int{0, 2} {
		w := triangle(1)
		w.nodes[1].save(zeroID)
		for second := range 600 {
			if second == 300 {
				w.nodes[1].crash()
			}
			w.saveEach(w.nodes[saver], 1)
			for _, n := range w.nodes {
				for _, h := range n.core.Health() {
					if max(h.StalledIn, h.StalledOut) >= 60 {
						t.Fatalf("second %d: %s sees %+v", second, n.name, h)
					}
				}
			}
		}
	}
}
