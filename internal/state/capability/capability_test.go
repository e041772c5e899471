package capability

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// fakeMesh has the members a and b, whose IDs begin with their names.
type fakeMesh struct {
	changed task.Signal

	mu        sync.Mutex
	reachable map[storage.NodeID][]string
	required  []string
	failure   error // of Require
	reads     int
}

func (m *fakeMesh) ListChanged() <-chan struct{}      { return m.changed.Changed() }
func (m *fakeMesh) CountedMembers() []storage.NodeID  { return []storage.NodeID{{'b'}, {'a'}} }
func (m *fakeMesh) NameOf(node storage.NodeID) string { return string(node[:1]) }

func (m *fakeMesh) Announcements() map[storage.NodeID][]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reads++
	return maps.Clone(m.reachable)
}

func (m *fakeMesh) Require(capability string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.failure == nil {
		m.required = append(m.required, capability)
	}
	return m.failure
}

func (m *fakeMesh) Required() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.required)
}

// reach makes one node the only reachable one, and lets the tracker notice.
func (m *fakeMesh) reach(node byte, capabilities ...string) {
	m.mu.Lock()
	m.reachable = map[storage.NodeID][]string{{node}: capabilities}
	m.mu.Unlock()
	m.changed.Notify()
	synctest.Wait()
}

func withStore(t *testing.T, test func(*testing.T, *storage.Store)) {
	synctest.Test(t, func(t *testing.T) {
		store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { store.Close() })
		test(t, store)
	})
}

func open(t *testing.T, store *storage.Store, mesh *fakeMesh) *Tracker {
	tracker, err := Open(store, mesh, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { tracker.Close() })
	synctest.Wait()
	return tracker
}

func wantLacking(t *testing.T, tracker *Tracker, want ...string) {
	t.Helper()
	got, unheard, err := tracker.Lacking("x")
	if err != nil || !slices.Equal(got, want) || len(unheard) > 0 {
		t.Errorf("lacking: %v, not heard from: %v, %v; want %v", got, unheard, err, want)
	}
}

// activateElsewhere writes the record as replication would.
func activateElsewhere(t *testing.T, store *storage.Store) {
	table := record.Open[struct{}](store, "capability")
	defer table.Close()
	if err := table.Put(t.Context(), "x", struct{}{}); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
}

func TestActivationNeedsAllMembersAndLasts(t *testing.T) {
	withStore(t, func(t *testing.T, store *storage.Store) {
		mesh := new(fakeMesh)
		tracker := open(t, store, mesh)
		mesh.reach('a', "other")
		err := tracker.Activate(t.Context(), "x", true)
		if codeOf(err) != HeldBack || !strings.HasSuffix(err.Error(), "they support this: a") || tracker.Active("x") {
			t.Fatal(err)
		}
		mesh.reach('a', "other", "x")
		err = tracker.Activate(t.Context(), "x", true)
		if codeOf(err) != HeldBack || !strings.HasSuffix(err.Error(), "not heard what these nodes support: b") || tracker.Active("x") {
			t.Fatal(err)
		}
		mesh.reach('b', "x")
		if err := tracker.Activate(t.Context(), "x", true); err != nil || !tracker.Active("x") {
			t.Fatal(err)
		}
		mesh.reach('b')
		if err := tracker.Activate(t.Context(), "x", true); err != nil {
			t.Errorf("a rollback of one node takes the capability back: %v", err)
		}
		tracker.Close()
		if !open(t, store, new(fakeMesh)).Active("x") {
			t.Error("a restart takes the capability back")
		}
	})
}

func TestLastAnnouncementCountsAcrossRestarts(t *testing.T) {
	withStore(t, func(t *testing.T, store *storage.Store) {
		mesh := new(fakeMesh)
		tracker := open(t, store, mesh)
		mesh.reach('a', "x")
		mesh.reach('b', "x")
		mesh.reach('b') // rolled back
		wantLacking(t, tracker, "b")
		tracker.Close()
		wantLacking(t, open(t, store, new(fakeMesh)), "b")
	})
}

func TestTrackerWakesOnlyForNotices(t *testing.T) {
	withStore(t, func(t *testing.T, store *storage.Store) {
		mesh := new(fakeMesh)
		tracker := open(t, store, mesh)
		before := mesh.reads
		time.Sleep(time.Minute)
		synctest.Wait()
		if mesh.reads != before {
			t.Errorf("%d polls in an idle minute", mesh.reads-before)
		}
		activateElsewhere(t, store)
		if !tracker.Active("x") {
			t.Error("the record of another node is not enforced at once")
		}
	})
}

func TestFailedEnforcementIsRepeated(t *testing.T) {
	withStore(t, func(t *testing.T, store *storage.Store) {
		mesh := &fakeMesh{failure: errors.New("the disk is full")}
		tracker := open(t, store, mesh)
		activateElsewhere(t, store)
		mesh.mu.Lock()
		mesh.failure = nil
		mesh.mu.Unlock()
		time.Sleep(retryAfter)
		synctest.Wait()
		if !tracker.Active("x") {
			t.Error("it is not active")
		}
	})
}

func TestNoActivationOnAFailedStore(t *testing.T) {
	withStore(t, func(t *testing.T, store *storage.Store) {
		mesh := new(fakeMesh)
		tracker := open(t, store, mesh)
		mesh.reach('a', "x")
		store.Close()
		mesh.reach('b', "x")
		err := tracker.Activate(t.Context(), "x", true)
		if err == nil || codeOf(err) == HeldBack || tracker.Active("x") {
			t.Error(err)
		}
	})
}

func codeOf(err error) string {
	if refusal, refused := errors.AsType[*api.Error](err); refused {
		return refusal.Code
	}
	return ""
}

func TestLeavingMemberHoldsNothingBack(t *testing.T) {
	withStore(t, func(t *testing.T, store *storage.Store) {
		mesh := new(fakeMesh)
		tracker := open(t, store, mesh)
		mesh.reach('a', "x")
		if _, err := tracker.CheckWithout("x", true, []storage.NodeID{{'a'}}); codeOf(err) != HeldBack {
			t.Errorf("b stays, and was not heard: %v", err)
		}
		if warning, err := tracker.CheckWithout("x", true, []storage.NodeID{{'b'}}); err != nil || !strings.Contains(warning, "ends rollbacks") {
			t.Errorf("without b: %q, %v", warning, err)
		}
	})
}

// bornMesh has the members of a store, of which only that node itself was created by this release.
type bornMesh struct {
	*fakeMesh
	store *storage.Store
}

func (m bornMesh) CountedMembers() []storage.NodeID { return m.store.Members() }

func (m bornMesh) Announcements() map[storage.NodeID][]string {
	return map[storage.NodeID][]string{m.store.Node(): BirthMarks()}
}

func TestBannedFounderStillTellsTheAgeOfTheWiki(t *testing.T) {
	withStore(t, func(t *testing.T, store *storage.Store) {
		founder := storage.NodeID{'f'}
		if err := errors.Join(store.AdmitSponsor(t.Context(), founder, "f"), store.Ban(t.Context(), founder, "f")); err != nil {
			t.Fatal(err)
		}
		tracker, err := Open(store, bornMesh{new(fakeMesh), store}, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		defer tracker.Close()
		synctest.Wait()
		if tracker.IsNewWiki() {
			t.Error("the ban of its founder has made the wiki a new one")
		}
	})
}
