package files

import (
	"log/slog"
	"testing"

	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/cluster/mesh"
)

func TestDeliveryEndsAFetch(t *testing.T) {
	source, n, data := openStore(t, "source"), newTestNode(t), someBytes(7, 100_000)
	commit, missing := saveChunk(t, source, data)
	n.receive(t, source, commit)
	f := NewFetcher(t.Context(), n.store, n, slog.New(slog.DiscardHandler))
	delivered := make(chan error, 1)
	n.neighbors = []mesh.NeighborInfo{{ID: source.Node(), State: "slow"}}
	n.conns[source.Node()] = n.DialRaw(t, true, func(pullconntest.Raw, uint64) { delivered <- f.Deliver(t.Context(), missing.ID, data) })

	if wait := f.step(slowQueue); wait != 0 {
		t.Fatal("nothing was fetched")
	}
	if err := <-delivered; err != nil || !n.store.HasChunk(missing.ID) {
		t.Errorf("the chunk is missing: %v", err)
	}
	if p := f.peer(source.Node()); !p.paused.at.IsZero() || len(f.avoid) > 0 {
		t.Error("the neighbor is blamed")
	}
}
