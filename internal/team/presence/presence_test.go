package presence

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

type slowMesh struct{ shared [][]byte }

func (m *slowMesh) Share(value []byte) error { m.shared = append(m.shared, value); return nil }
func (*slowMesh) Others() [][]byte           { return nil }
func (*slowMesh) Distant() bool              { return true }

// TestSlowLink opens an editor each second for 90 seconds, and then lets all fall silent.
func TestSlowLink(t *testing.T) {
	mesh, now := &slowMesh{}, time.Now()
	tracker := New(mesh)
	for second := range 300 {
		if now = now.Add(time.Second); second < 90 {
			tracker.own[editor{Page: fmt.Sprint(strings.Repeat("x", 900), second)}] = now
		}
		if err := tracker.Tick(now); err != nil {
			t.Fatal(err)
		}
	}
	if len(mesh.shared) != 5 || len(mesh.shared[1]) > maxShared || mesh.shared[4] != nil {
		t.Errorf("want five bounded entries, the last one empty: %.40q", mesh.shared)
	}
}
