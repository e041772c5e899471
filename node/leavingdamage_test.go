package node

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// damagedMove is a wiki that moves from one node to another, whose disk spoils one thing.
type damagedMove struct {
	*thinMesh
	rng        *rand.Rand
	old, fresh caller
	saved      map[string]string // by address: all that was acknowledged
}

// TestYesSurvivesDamage damages one file of the node that stays, and wipes the other after its next yes.
func TestYesSurvivesDamage(t *testing.T) {
	for seed := range testsize.Setting(t, "ERWIK_SEEDS", testsize.Pick(t, 6, 300)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := &damagedMove{thinMesh: newThinMesh(t), rng: rand.New(rand.NewPCG(uint64(seed), 160)), saved: map[string]string{}}
				m.old = m.start(Config{Name: "old"})
				m.fresh = m.start(Config{Name: "new"}, m.old)
				m.write()
				m.awaitYes()
				if m.rng.IntN(2) == 0 { // so that it has less in memory
					m.restart(m.old)
				}
				if m.rng.IntN(2) == 0 { // so that the write-ahead log has saves
					m.write()
					awaitSameLogs(m.old, m.fresh)
				}
				m.damage([]string{"pebble/*", "chunks/??/*", "pebble/*.sst", "blobs/pinned/*"}[seed%4])
				m.awaitYes()
				logs := m.old.node.store.Vector()
				m.setCut(m.old, true)
				m.old.stop()
				m.restart()
				m.wantAll(logs)
			})
		})
	}
}

func (m *damagedMove) write() {
	for range 1 + m.rng.IntN(10) {
		name := fmt.Sprint("P", len(m.saved))
		text := fmt.Sprintf("%x\n", noise(m.rng.Uint64(), 1+m.rng.IntN(8000)))
		m.old.want(201, "PUT", "pages/"+name, fmt.Sprintf(`{"text": %q}`, text))
		m.saved["/"+name+".md"] = text
	}
	file := fmt.Sprint("f", len(m.saved), ".bin")
	content := noise(m.rng.Uint64(), 1+m.rng.IntN(5*storage.MaxChunk/4))
	m.old.putRevisions(file, content)
	m.saved["/-/files/"+file] = content

	object := fmt.Sprint("kv/films/o", len(m.saved))
	m.saved[object] = noise(m.rng.Uint64(), 1<<20+1+m.rng.IntN(1000))
	m.old.want(200, "PUT", object, m.saved[object])
}

func (m *damagedMove) restart(others ...caller) {
	cfg := m.fresh.node.cfg
	m.fresh.stop()
	m.fresh = m.start(cfg, others...)
}

// damage flips a bit in one of the files of a pattern, changes its length, or removes it.
func (m *damagedMove) damage(pattern string) {
	paths, err := filepath.Glob(filepath.Join(m.fresh.node.cfg.Data, pattern))
	paths = slices.DeleteFunc(paths, func(path string) bool { return filepath.Base(path) == "LOCK" })
	if len(paths) == 0 {
		m.t.Fatalf("got no file for %s, %v; want some", pattern, err)
	}
	path := paths[m.rng.IntN(len(paths))]
	content, err := os.ReadFile(path)
	if err != nil {
		m.t.Fatal(err)
	}
	switch how := m.rng.IntN(5); {
	case how == 0 || len(content) == 0:
		m.t.Logf("removing %s", path)
		err = os.Remove(path)
	case how == 1:
		length := m.rng.IntN(len(content) * 3 / 2)
		m.t.Logf("changing the length of %s from %d to %d", path, len(content), length)
		err = os.Truncate(path, int64(length))
	default:
		at := m.rng.IntN(len(content))
		m.t.Logf("flipping a bit of %s at %d of %d", path, at, len(content))
		content[at] ^= 1 << m.rng.IntN(8)
		err = os.WriteFile(path, content, 0o600)
	}
	if err != nil {
		m.t.Fatal(err)
	}
}

// awaitYes restarts the node that stays when it asks for a repair, as the command serve does.
func (m *damagedMove) awaitYes() {
	timing.Within(m.t, 10*time.Minute, "a yes", func() error {
		if m.fresh.node.store.Damage().What != "" {
			m.restart(m.old)
		}
		verdict := m.old.askLeaving()
		if verdict.Safe {
			return nil
		}
		timing.Pause(time.Second)
		return fmt.Errorf("%+v", verdict)
	})
}

func (m *damagedMove) wantAll(logs map[storage.LogID]uint64) {
	store := m.fresh.node.store
	for log, want := range logs {
		if got := store.Position(log).Sequence; got < want {
			m.t.Errorf("log %s: got %d commits, want %d", log, got, want)
		}
	}
	for address, want := range m.saved {
		if got := m.fresh.send("GET", address, ""); got.Body.String() != want {
			m.t.Errorf("%s: got status %d and %d bytes, want the %d that were saved", address, got.Code, got.Body.Len(), len(want))
		}
	}
	if err := storage.NewReadBack(store).Run(m.t.Context()); err != nil {
		m.t.Errorf("got %v, want an intact store", err)
	}
}

func TestDamagedChunkIsFetchedAtOnce(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := &damagedMove{thinMesh: newThinMesh(t), rng: rand.New(rand.NewPCG(1, 1)), saved: map[string]string{}}
		m.old = m.start(Config{Name: "old"})
		m.fresh = m.start(Config{Name: "new"}, m.old)
		m.write()
		m.awaitYes()
		m.damage("chunks/??/*")
		began := time.Now()
		m.awaitYes()
		if got := time.Since(began); got > 15*time.Second { // by the clock of the bubble
			t.Errorf("got a yes after %s, want it within 15 s", got)
		}
	})
}
