package cluster

import (
	"testing"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

func TestRoutingLoopEnds(t *testing.T) {
	a, b, busy := storage.NodeID{1}, storage.NodeID{2}, storage.NodeID{3}
	paths := map[storage.NodeID]mesh.Path{a: {Next: b, Linked: true}, b: {Next: a, Linked: true}}
	at := nextHop(paths[a], busy, maxHops)
	if at != b {
		t.Fatal("a new stream does not take the fastest path")
	}
	for hops := byte(maxHops); at != busy; hops-- {
		if hops == 0 {
			t.Fatal("the stream has run out of hops")
		}
		at = nextHop(paths[at], busy, hops-1)
	}
}
