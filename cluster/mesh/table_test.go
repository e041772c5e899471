package mesh

import (
	"testing"
	"time"
)

func TestLinkCostEqualsTheGraph(t *testing.T) {
	w, bySite := sites(0, 3, 2)
	w.coldStart(bySite, 1540)
	for range 120 {
		for _, n := range w.nodes {
			graph := n.core.graph()
			for a := range n.core.table.nodes {
				for b := range a {
					if got, want := n.core.table.linkCost(a, b), graph.Cost(a, b); got != want {
						t.Fatalf("%.0fs: %s has %v between the places %d and %d, want %v", w.seconds(), n.name, got, a, b, want)
					}
				}
			}
		}
		w.run(time.Second)
	}
}
