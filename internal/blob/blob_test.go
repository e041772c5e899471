package blob

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"
)

// testMesh connects stores, which share their pins.
type testMesh struct {
	stores []*Store // nil: unreachable
	pins   []ID
	opened int
}

type member struct {
	*testMesh
	self int
}

func (m member) Peers() (peers []Node) {
	for i, s := range m.stores {
		if s != nil && i != m.self {
			peers = append(peers, Node{1, byte(i)})
		}
	}
	return peers
}

func (m member) OpenStream(_ context.Context, node Node, _ string) (net.Conn, error) {
	near, far := net.Pipe()
	m.opened++
	go m.stores[node[1]].Serve(Node{}, far)
	return near, nil
}

func newMesh(t *testing.T, size int) *testMesh {
	m := &testMesh{}
	for i := range size {
		s, err := Open(Config{
			Dir: t.TempDir(), Limit: 10, Mesh: member{m, i},
			Pinned: func() ([]ID, error) { return m.pins, nil }, Free: func() int64 { return 100 },
		})
		must(t, err)
		m.stores = append(m.stores, s)
	}
	return m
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
	for _, id := range m.pins {
		must(t, os.Chtimes(s.find(id), time.Time{}, time.Now().Add(-2*keepTime)))
	}
	m.pins = []ID{kept}
	if must(t, s.Sweep()); s.find(kept) == "" || s.find(fresh) != "" {
		t.Error("only the unpinned blob should have expired")
	}
}

func TestCopies(t *testing.T) {
	m := newMesh(t, 3)
	a, b, c := m.stores[0], m.stores[1], m.stores[2]
	id := put(t, a, "content")
	m.pins = []ID{id}
	must(t, errors.Join(a.Repair(t.Context()), b.Repair(t.Context()), c.Repair(t.Context())))
	if b.find(id) == "" || c.find(id) != "" {
		t.Fatal("want exactly two copies")
	}
	before := m.opened
	if must(t, b.Repair(t.Context())); m.opened != before {
		t.Error("a repair without a change has caused traffic")
	}
	m.stores[0] = nil
	must(t, b.Repair(t.Context()))

	must(t, os.WriteFile(b.find(id), []byte("damaged"), 0o600))
	file, err := b.Get(t.Context(), id)
	must(t, err)
	defer file.Close()
	if text, _ := io.ReadAll(file); string(text) != "content" {
		t.Errorf("got %q", text)
	}
	m.pins = append(m.pins, ID(strings.Repeat("0", 64)), "../pinned")
	if missing, err := b.Gather(t.Context()); missing != 2 || err != nil {
		t.Errorf("%d are missing, %v", missing, err)
	}
}
