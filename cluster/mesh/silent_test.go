package mesh

import (
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
)

// TestSilentNodeIsNotAlive freezes a node of a fast mesh. Its kernel keeps the links and answers dials, while the others
// go on saving, and so have notices for it.
func TestSilentNodeIsNotAlive(t *testing.T) {
	const noticedIn = silence*beatEvery + deadAfter
	for seed := range testsize.Pick[uint64](t, 4, 40) {
		w := newWorld(seed)
		w.tickEvery = TickEvery
		w.build(swarm{nodes: 2 + int(seed%4)})
		w.assemble()
		w.wantRest(t)
		w.run(w.between(0, time.Minute))
		silent, others := w.nodes[0], w.nodes[1:]
		silent.hangs = true
		silent.crash()
		for frozen := w.now; w.now.Sub(frozen) < 4*time.Minute; w.run(3 * time.Second) {
			others[w.rng.IntN(len(others))].save(format.NodeID{})
			for _, n := range others {
				if since := w.now.Sub(frozen); since >= noticedIn && n.core.stateOf(n.core.table.byID[silent.id]) == StateAlive {
					t.Fatalf("seed %d: got a node that is alive for %s after a silence of %v, want at most %v", seed, n.name, since, noticedIn)
				}
			}
		}
		silent.start()
		w.wantRest(t)
	}
}
