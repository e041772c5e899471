package blob

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// wantFinding does what doctor does at a node.
func (m *testMesh) wantFinding(t *testing.T, node int, level, text string) {
	t.Helper()
	m.keepers[node].round(t.Context(), make(chan struct{}))
	all := m.stores[node].Findings()
	if len(all) == 0 || all[0].Level != level || !strings.Contains(all[0].Text+"; "+all[0].Do, text) {
		t.Fatalf("e%d finds %+v, want %s: %s", node, all, level, text)
	}
}

func (m *testMesh) pinAt(t *testing.T, node int) ID {
	id := put(t, m.stores[node], "content")
	m.pins = append(m.pins, id)
	return id
}

func TestDamagedBlobComesBack(t *testing.T) {
	m := newMesh(t, 3)
	id := m.pinAt(t, 0)
	m.rounds(t, 0)
	must(t, os.WriteFile(m.stores[0].find(id), []byte("contend"), 0o600))
	m.wantFinding(t, 0, api.LevelOK, "1 of them on this node")
	if all := m.stores[0].Findings(); len(all) != 2 || !strings.Contains(all[1].Text, "replaced") || m.stores[0].isDamaged(id) {
		t.Errorf("%+v", all)
	}
	m.wantFinding(t, 2, api.LevelOK, "0 of them on this node")
}

func TestLostBlob(t *testing.T) {
	m := newMesh(t, 2)
	id := m.pinAt(t, 0)
	must(t, os.WriteFile(m.stores[0].find(id), []byte("contend"), 0o600))
	m.away[1] = true
	m.wantFinding(t, 0, api.LevelNote, "perhaps on e1")
	m.away[1] = false
	m.wantFinding(t, 0, api.LevelAct, "lost, because no member has an intact copy: object film; put it again. What is left")
	m.wantFinding(t, 1, api.LevelAct, "lost")
	if left, _ := os.ReadFile(m.stores[0].damagedPath(id)); string(left) != "contend" {
		t.Errorf("%q is left of the only copy", left)
	}
	put(t, m.stores[1], "content")
	m.wantFinding(t, 0, api.LevelOK, "1 of them on this node")
}

func TestNoCopyOverSlowPath(t *testing.T) {
	m := newMesh(t, 2)
	m.far[1] = true
	id := m.pinAt(t, 0)
	must(t, m.stores[0].ReplicateNearby(t.Context(), id))
	m.rounds(t, 0, 1)
	if m.opened > 0 {
		t.Errorf("%d streams over the slow path", m.opened)
	}
	m.wantFinding(t, 0, api.LevelAct, "no fast path")
	m.wantFinding(t, 1, api.LevelNote, "only on e0")
	pins, _ := m.allPins()
	_, err := m.stores[1].Gather(t.Context(), pins) // the remedy
	must(t, err)
	m.wantFinding(t, 0, api.LevelOK, "")
}

func TestVersionCrossesSlowPath(t *testing.T) {
	m := newMesh(t, 2)
	m.far[1] = true
	id := m.pinAt(t, 0)
	m.stores[0].cfg.Pins = func() ([]Pin, error) { return []Pin{{ID: id, AnyPath: true}}, nil }
	m.rounds(t, 0)
	m.keepers[0].farTurn <- struct{}{} // waits for the copy
	if m.stores[1].find(id) == "" {
		t.Error("there is no second copy")
	}
}

func TestRefusedCopy(t *testing.T) {
	m := newMesh(t, 2)
	m.pinAt(t, 0)
	m.stores[1].cfg.Limit = 1
	m.wantFinding(t, 0, api.LevelAct, "no near one takes a copy")
	before := m.opened
	m.keepers[0].changed = time.Now().Add(-time.Hour)
	m.rounds(t, 0)
	if m.opened != before {
		t.Error("it is tried again at once")
	}
	m.stores[1].cfg.Limit = 10
	m.wantFinding(t, 0, api.LevelOK, "")
}

// lockedMesh lets a test change the mesh while Run looks at it.
type lockedMesh struct {
	member
	mu *sync.Mutex
}

func (m lockedMesh) Peers() []Peer {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.member.Peers()
}

func (m lockedMesh) Away() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.member.Away()
}

func TestRunFollowsTheMesh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMesh(t, 2)
		var mu sync.Mutex
		a, b := m.stores[0], m.stores[1]
		a.cfg.Mesh, m.away[1] = lockedMesh{member{m, 0}, &mu}, true
		id := m.pinAt(t, 0)
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { a.Run(ctx) })
		defer running.Wait()
		defer cancel()
		for _, event := range []string{"has joined", "has started with an empty disk"} {
			time.Sleep(time.Minute)
			synctest.Wait()
			must(t, os.RemoveAll(b.cfg.Dir))
			mu.Lock()
			m.away[1], m.runs[1] = false, m.runs[1]+1
			mu.Unlock()
			time.Sleep(3 * roundPause)
			if local, _ := b.local(); !slices.Contains(local, id) {
				t.Errorf("a node that %s gets no copy", event)
			}
		}
		must(t, os.WriteFile(a.path(pinnedDir, id), []byte("contend"), 0o600))
		time.Sleep(scrubEvery + 2*listEvery)
		if a.restored.Load() != 1 {
			t.Errorf("damage has lasted for a day: %+v", a.Findings())
		}
	})
}
