package files

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestDeliveryEndsAFetch(t *testing.T) {
	memnet.Bubble(t, func(t *testing.T) {
		holder, n, data := openStore(t, "source"), newTestNode(t), someBytes(7, 100_000)
		commit, missing := saveChunk(t, holder, data)
		n.receive(t, holder, commit)
		var pieces atomic.Int32
		deliverAndServe := func(r *pullconn.Request) ([]byte, error) {
			pieces.Add(1)
			if _, err := n.store.PutMissingChunk(t.Context(), missing.ID, data); err != nil {
				return nil, err
			}
			return NewServer(t.Context(), holder).ServePiece(r)
		}
		n.addNeighbor(routing.Source{Slow: true}, func() *pullconn.Conn {
			return n.DialServer(t, true, map[byte]pullconn.Handler{pullconn.FramePiece: deliverAndServe})
		})

		n.start()
		timing.Pause(time.Minute)
		if left := n.store.PartSize(missing.ID); pieces.Load() != 1 || left > 0 || !n.store.HasChunk(missing.ID) {
			t.Errorf("%d pieces were fetched, and %d bytes of them are left", pieces.Load(), left)
		}
		if len(n.failed()) > 0 {
			t.Error("the neighbor is blamed")
		}
	})
}
