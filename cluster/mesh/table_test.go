package mesh

import (
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/routing"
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

func TestListedNodesAreThoseWithAPath(t *testing.T) {
	w, bySite := sites(0, 3, 2)
	w.coldStart(bySite, 1540)
	for range 120 {
		for _, n := range w.nodes {
			costs := n.core.graph().From(0).Cost
			for _, other := range n.core.table.nodes {
				n.core.table.paths = nil
				if got := n.core.lists(other); got != (costs[other.place] < routing.Far) {
					t.Fatalf("%.0fs: %s lists the place %d: %v", w.seconds(), n.name, other.place, got)
				}
			}
		}
		w.run(time.Second)
	}
}

func TestListHashOfNearNodesNeedsNoPaths(t *testing.T) {
	core := restingTrio(t).nodes[0].core
	want := core.ListHash()
	core.table.nodes[1].link = nil
	core.linksChanged()
	if got := core.ListHash(); got != want || core.table.paths != nil {
		t.Errorf("the hash is %x, want %x; paths: %v", got, want, core.table.paths)
	}
}
