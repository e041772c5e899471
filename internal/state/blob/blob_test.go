package blob

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// testMesh connects stores, which share their pins.
type testMesh struct {
	stores    []*Store
	keepers   []*keeper
	away, far map[int]bool
	runs      map[int]uint64
	pins      []ID
	opened    int
	paced     counter
}

type member struct {
	*testMesh
	self int
}

func (m member) Peers() (peers []Peer) {
	for i := range m.stores {
		if i != m.self && !m.away[i] {
			peers = append(peers, Peer{Node: Node{1, byte(i)}, Name: fmt.Sprint("e", i), Run: m.runs[i], Near: !m.far[i] && !m.far[m.self]})
		}
	}
	return peers
}

func (m member) Away() (names []string) {
	for i := range m.stores {
		if m.away[i] {
			names = append(names, fmt.Sprint("e", i))
		}
	}
	return names
}

// Pace counts the bytes that are sent to far nodes.
func (m member) Pace(node Node, stream io.Writer) io.Writer {
	if !m.far[int(node[1])] {
		return stream
	}
	return io.MultiWriter(&m.paced, stream)
}

type counter struct{ atomic.Int64 }

func (c *counter) Write(b []byte) (int, error) {
	c.Add(int64(len(b)))
	return len(b), nil
}

func (m member) OpenStream(_ context.Context, node Node, _ string) (net.Conn, error) {
	near, far := net.Pipe()
	m.opened++
	go m.stores[node[1]].Serve(Node{1, byte(m.self)}, far)
	return near, nil
}

func newMesh(t *testing.T, size int) *testMesh {
	m := &testMesh{away: map[int]bool{}, far: map[int]bool{}, runs: map[int]uint64{}}
	for i := range size {
		s, err := Open(Config{
			Dir: t.TempDir(), DamagedDir: t.TempDir(), Limit: 10, Mesh: member{m, i}, Pins: m.allPins,
			PinChanges: func(PinChanges) error { return nil },
			Free:       func() int64 { return 100 },
		})
		must(t, err)
		m.stores, m.keepers = append(m.stores, s), append(m.keepers, newKeeper(t.Context(), s))
	}
	return m
}

func (m *testMesh) allPins() (pins []Pin, err error) {
	for _, id := range m.pins {
		pins = append(pins, Pin{ID: id, Kind: "object", Name: "film", Remedy: "put it again"})
	}
	return pins, nil
}

// rounds gives nodes one round of the repair each.
func (m *testMesh) rounds(t *testing.T, nodes ...int) {
	for _, i := range nodes {
		m.keepers[i].round(t.Context(), nil)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func put(t *testing.T, s *Store, text string) ID {
	t.Helper()
	id, err := s.Put(strings.NewReader(text))
	must(t, err)
	return id
}

func TestEviction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMesh(t, 1)
		s := m.stores[0]
		kept, old := put(t, s, "kept"), put(t, s, "old!")
		m.pins = []ID{kept}
		fresh := put(t, s, "new!")
		if s.find(kept) != s.path(pinnedDir, kept) || s.find(old) != "" {
			t.Error("the unpinned blob should have made room")
		}
		m.pins = []ID{kept, fresh}
		if _, err := s.Put(strings.NewReader("more")); !errors.Is(err, ErrFull) {
			t.Errorf("beyond the limit: %v", err)
		}
		time.Sleep(2 * keepTime)
		m.pins = []ID{kept}
		if must(t, s.Sweep()); s.find(kept) == "" || s.find(fresh) != "" {
			t.Error("only the unpinned blob should have expired")
		}
	})
}

func TestCopies(t *testing.T) {
	m := newMesh(t, 3)
	a, b, c := m.stores[0], m.stores[1], m.stores[2]
	id := put(t, a, "content")
	m.pins = []ID{id}
	m.rounds(t, 0, 1, 2)
	if b.find(id) == "" || c.find(id) != "" {
		t.Fatal("want exactly two copies")
	}
	before := m.opened
	m.rounds(t, 0, 1, 2)
	if m.opened != before {
		t.Error("a repair without a change has caused traffic")
	}
	m.away[0] = true
	m.rounds(t, 1)

	must(t, os.WriteFile(b.find(id), []byte("damaged"), 0o600))
	file, err := b.Get(t.Context(), id)
	must(t, err)
	defer file.Close()
	if text, _ := io.ReadAll(file); string(text) != "content" {
		t.Errorf("got %q", text)
	}
	m.pins = append(m.pins, ID(strings.Repeat("0", 64)), "../pinned")
	pins, _ := b.Pins()
	if missing, err := b.Gather(t.Context(), pins); len(missing) != 2 || err != nil {
		t.Errorf("%v are missing, %v", missing, err)
	}
}
