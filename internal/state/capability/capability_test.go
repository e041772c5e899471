package capability

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

type fakeMesh struct {
	Mesh
	changed task.Signal
	isMixed atomic.Bool
}

func (m *fakeMesh) ListChanged() <-chan struct{} { return m.changed.Changed() }
func (m *fakeMesh) HasOtherVersion() bool        { return m.isMixed.Load() }

// withActivations runs a test on an empty store. wantCommits waits until nothing happens any more.
func withActivations(t *testing.T, test func(t *testing.T, a *Activations, mesh *fakeMesh, wantCommits func(uint64))) {
	synctest.Test(t, func(t *testing.T) {
		store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()})
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		mesh := &fakeMesh{}
		a := Open(store, mesh, slog.New(slog.DiscardHandler))
		defer a.Close()
		test(t, a, mesh, func(want uint64) {
			t.Helper()
			synctest.Wait()
			if got := store.LastArrival(); got != want {
				t.Errorf("got %d commits, want %d", got, want)
			}
		})
	})
}

func TestMinimumIsRecordedOnceBesideAnotherVersion(t *testing.T) {
	withActivations(t, func(t *testing.T, _ *Activations, mesh *fakeMesh, wantCommits func(uint64)) {
		wantCommits(0)
		mesh.isMixed.Store(true)
		for range 2 {
			mesh.changed.Notify()
			wantCommits(1)
		}
	})
}

func TestActivationIsRecordedOnce(t *testing.T) {
	withActivations(t, func(t *testing.T, a *Activations, _ *fakeMesh, wantCommits func(uint64)) {
		for range 2 {
			if err := a.Activate(t.Context(), Sharing); err != nil {
				t.Fatal(err)
			}
			wantCommits(1)
		}
	})
}
