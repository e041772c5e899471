package mesh

import (
	"testing"
	"time"
)

// TestCostRecovers: both ends of an idle link correct a cost that they measured in a busy moment.
func TestCostRecovers(t *testing.T) {
	w := triangle(1)
	e1, e2 := w.nodes[0], w.nodes[1]
	ends := map[*simNode]*link{e1: e1.core.table.byID[e2.id].link, e2: e2.core.table.byID[e1.id].link}
	for _, l := range ends {
		l.rtt = 150 * time.Millisecond
		l.measure()
	}
	w.run(2 * signCosts)
	for n, l := range ends {
		if l.cost > 2*time.Millisecond {
			t.Errorf("%s still has a cost of %v", n.name, l.cost)
		}
	}
}
