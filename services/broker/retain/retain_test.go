package retain

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

// neighbor is a mesh that leads from node 1 to one store.
type neighbor struct {
	Mesh
	store *Store
}

func (n *neighbor) Neighbors() []format.NodeID { return []format.NodeID{n.store.cfg.Self} }
func (*neighbor) NameOf(format.NodeID) string  { return "neighbor" }

func (n *neighbor) Dial(context.Context, format.NodeID, string) (*jsonline.Conn, error) {
	near, far := net.Pipe()
	go n.store.ServeCopy(format.NodeID{1}, jsonline.New(far)) // until near closes
	return jsonline.New(near), nil
}

func open(t *testing.T, node byte, dir string, mesh Mesh) *Store {
	s, err := Open(Config{Dir: dir, Self: format.NodeID{node}, Mesh: mesh, DiskFull: func() bool { return false }, Logger: slog.Default()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func TestCopies(t *testing.T) {
	mesh, snapshot := &neighbor{store: open(t, 2, t.TempDir(), nil)}, t.TempDir()
	s := open(t, 1, t.TempDir(), mesh)
	publish := func(want error) {
		receipt, err := s.Keep(Rule{"a", journal.Limits{Age: time.Hour, Bytes: 1 << 20}}, journal.Entry{Time: time.Now(), Subject: "a"})
		if _, copyErr := s.Copy(t.Context(), receipt); !errors.Is(cmp.Or(err, copyErr), want) {
			t.Errorf("%v, %v; want %v", err, copyErr, want)
		}
	}
	wantCopied := func(what string, want uint64) {
		if got, _ := mesh.store.Usage("a"); got != want {
			t.Errorf("%s: the neighbor has %d messages, want %d", what, got, want)
		}
	}
	var writers sync.WaitGroup
	for range 20 {
		writers.Go(func() { publish(nil) })
	}
	writers.Wait()
	wantCopied("concurrent writers", 20)
	if err := os.CopyFS(snapshot, os.DirFS(s.cfg.Dir)); err != nil {
		t.Fatal(err)
	}
	mesh.store = open(t, 3, t.TempDir(), nil)
	publish(nil)
	wantCopied("a new neighbor", 21)

	s = open(t, 1, snapshot, mesh)
	publish(errForked)
	publish(nil)
	wantCopied("an older state begins a new origin", 22)
}

func FuzzCursor(f *testing.F) {
	f.Add("abcdefghij-1.bbcdefghij-22")
	f.Fuzz(func(t *testing.T, text string) {
		c, _ := ParseCursor(text)
		if again, err := ParseCursor(c.String()); err != nil || !maps.Equal(c, again) {
			t.Errorf("%v became %v: %v", c, again, err)
		}
	})
}
