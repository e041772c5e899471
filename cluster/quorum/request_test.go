package quorum

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// requestingMesh lists another node's request, once that is set.
type requestingMesh struct {
	changingMesh
	isRequested atomic.Bool
}

func (m *requestingMesh) List(kind replicated.Kind) []*replicated.Entry {
	if kind == replicated.KindPush && m.isRequested.Load() {
		return []*replicated.Entry{{Key: storage.Hash{}.String()}}
	}
	return nil
}

func TestLeaderIsNotifiedOfAnotherNodesRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := &requestingMesh{}
		mesh.pair = &pair{}
		q, err := Open(Config{Store: openStoreIn(t, t.TempDir()), Mesh: mesh, Dir: t.TempDir()})
		check(t, err)
		defer q.Close()
		check(t, q.Recover(1))
		timing.Pause(5 * electionTime)
		var notices atomic.Int32
		q.Notify(func() { notices.Add(1) })

		mesh.changes.Notify()
		timing.Pause(time.Minute)
		if got := notices.Load(); got != 0 {
			t.Errorf("%d notices without a request", got)
		}

		mesh.isRequested.Store(true)
		mesh.changes.Notify()
		synctest.Wait()
		if got := notices.Swap(0); got != 1 {
			t.Errorf("%d notices of a request, want one at once", got)
		}

		for range 10 {
			mesh.changes.Notify()
			synctest.Wait()
		}
		timing.Pause(time.Minute)
		if got := notices.Load(); got != 1 {
			t.Errorf("%d notices of ten more changes, want one for all", got)
		}
	})
}
