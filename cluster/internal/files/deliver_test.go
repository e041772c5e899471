package files

import (
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/mesh"
)

func TestDeliveryEndsAFetch(t *testing.T) {
	source, n, data := openStore(t, "source"), newTestNode(t), someBytes(7, 100_000)
	commit, missing := saveChunk(t, source, data)
	n.receive(t, source, commit)
	f := NewFetcher(t.Context(), n.store, n, slog.New(slog.DiscardHandler))
	n.neighbors = []mesh.NeighborInfo{{ID: source.Node(), State: "slow"}}
	var pieces atomic.Int32
	deliverAndServe := func(r *pullconn.Request) ([]byte, error) {
		pieces.Add(1)
		if _, err := n.store.PutMissingChunk(t.Context(), missing.ID, data); err != nil {
			return nil, err
		}
		return NewServer(t.Context(), source).ServePiece(r)
	}
	n.conns[source.Node()] = n.DialServer(t, true, map[byte]pullconn.Handler{pullconn.FramePiece: deliverAndServe})

	if wait := f.step(slowQueue); wait != 0 {
		t.Fatal("nothing was fetched")
	}
	if left := n.store.PartSize(missing.ID); pieces.Load() != 1 || left > 0 || !n.store.HasChunk(missing.ID) {
		t.Errorf("%d pieces were fetched, and %d bytes of them are left", pieces.Load(), left)
	}
	if p := f.peer(source.Node()); !p.paused.at.IsZero() || len(f.avoid) > 0 {
		t.Error("the neighbor is blamed")
	}
}
