package quorum

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/timing"
)

// changingMesh counts how often the pace and the requests are looked at. Each look first asks for the next change.
type changingMesh struct {
	joinedMesh
	changes task.Signal
	lists   atomic.Int32
}

func (m *changingMesh) ListChanged() <-chan struct{} {
	m.lists.Add(1)
	return m.changes.Changed()
}

func TestLeaderSetsItsPaceOnlyAfterChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mesh := &changingMesh{joinedMesh: joinedMesh{&pair{}}}
		q, err := Open(Config{Store: openStoreIn(t, t.TempDir()), Mesh: mesh, Dir: t.TempDir()})
		check(t, err)
		defer q.Close()
		check(t, q.Recover(1))
		timing.Pause(5 * electionTime)

		mesh.lists.Store(0)
		timing.Pause(time.Minute)
		if got := mesh.lists.Swap(0); got != 0 {
			t.Errorf("an idle leader has looked %d times", got)
		}
		for range 10 {
			mesh.changes.Notify()
			synctest.Wait()
		}
		timing.Pause(2 * paceEvery)
		if got := mesh.lists.Load(); got != 4 {
			t.Errorf("it has looked %d times, want twice for the first change, and twice for all others", got)
		}
	})
}
