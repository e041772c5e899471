package pull

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

func openStore(t *testing.T, name string) *storage.Store {
	t.Helper()
	s, err := storage.Open(storage.Config{Dir: "/data", FS: vfs.NewMem(), Name: name})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

func save(t *testing.T, s *storage.Store, path, text string, parents ...storage.Hash) *storage.Commit {
	t.Helper()
	made, err := s.Save(t.Context(), storage.Draft{Kind: storage.KindPage, Path: path, Content: []byte(text), Parents: parents, Author: storage.Ident{Name: "Ann"}})
	if err != nil {
		t.Fatal(err)
	}
	return made[0]
}

// testNode has a puller, and one connection for all neighbors.
type testNode struct {
	*pullconntest.Node
	store *storage.Store
	pulls *Puller
	conn  *pullconn.Conn
}

func newTestNode(t *testing.T, store *storage.Store) *testNode {
	n := &testNode{Node: pullconntest.NewNode(t), store: store}
	n.pulls = New(t.Context(), Config{Store: store, Packer: new(batch.Packer), Node: n, Logger: slog.New(slog.DiscardHandler)})
	return n
}

func (n *testNode) PullConn(context.Context, storage.NodeID) (*pullconn.Conn, error) {
	return n.conn, nil
}
func (n *testNode) UpdateMembers() {}

func (n *testNode) RoundTrip(storage.NodeID) time.Duration  { return time.Millisecond }
func (n *testNode) NoteRate(storage.NodeID, bandwidth.Rate) {}

// saveRevisions saves a number of revisions of 500 pages.
func saveRevisions(t *testing.T, s *storage.Store, revisions int) {
	t.Helper()
	for revision := range revisions {
		var drafts []storage.Draft
		for i := range 500 {
			d := storage.Draft{Kind: storage.KindPage, Path: fmt.Sprintf("P%d.md", i), Author: storage.Ident{Name: "Ann"}}
			d.Content = fmt.Appendf(nil, "%s%d\n", strings.Repeat(d.Path, 30), revision)
			heads, err := s.Heads(d.Path)
			if err != nil {
				t.Fatal(err)
			}
			for _, h := range heads {
				d.Parents = append(d.Parents, h.Hash)
			}
			drafts = append(drafts, d)
		}
		if _, err := s.Save(t.Context(), drafts...); err != nil {
			t.Fatal(err)
		}
	}
}

// A ban needs the ordinary way. The commits before and after it come in bulk.
func TestLongPullIsStoredInBulk(t *testing.T) {
	a, gone := openStore(t, "a"), openStore(t, "gone")
	if err := a.Admit(t.Context(), gone.Node(), "gone"); err != nil {
		t.Fatal(err)
	}
	saveRevisions(t, a, 5)
	if err := a.Ban(t.Context(), storage.BanTarget{Node: gone.Node(), Name: "gone"}); err != nil {
		t.Fatal(err)
	}
	saveRevisions(t, a, 5)

	store, err := storage.Open(storage.Config{Dir: "/data", FS: vfs.NewMem(), Name: "b", Bulk: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	runs := 0
	unwatch := store.Watch(func(commits []storage.Committed) {
		if len(commits) > storeRecords {
			runs++
		}
	})
	b := newTestNode(t, store)
	server := &Server{Store: a, Packer: new(batch.Packer)}
	b.conn = b.DialServer(t, false, map[byte]pullconn.Handler{pullconn.FrameRequest: server.ServeSpans})
	if err := store.Admit(t.Context(), a.Node(), "a"); err != nil {
		t.Fatal(err)
	}
	if err := b.pulls.FetchSpans(t.Context(), a.Node(), []storage.Span{{Log: a.OwnLog()}}); err != nil {
		t.Fatal(err)
	}
	if got, want := store.Stats(), a.Stats(); got.Digest != want.Digest || got.Commits != want.Commits {
		t.Errorf("b has %d commits, a has %d", got.Commits, want.Commits)
	}
	unwatch()
	if runs == 0 || len(store.FormerMembers()) != 1 {
		t.Errorf("%d runs, former members %v", runs, store.FormerMembers())
	}
	timing.Eventually(t, "the end of the pull", func() error {
		if holders := b.pulls.holders.Load(); holders != 0 {
			return fmt.Errorf("%d pulls hold commits", holders)
		}
		return nil
	})
}

// Commits that took long to arrive are stored although the source falls silent. Empty frames are signs of life.
func TestHeldCommitsAreStoredInTime(t *testing.T) {
	memnet.Bubble(t, func(t *testing.T) {
		source, n := openStore(t, "source"), newTestNode(t, openStore(t, "n"))
		if err := n.store.Admit(t.Context(), source.Node(), "source"); err != nil {
			t.Fatal(err)
		}
		var frames [][]byte
		for i := range 3 {
			c := save(t, source, fmt.Sprintf("P%d.md", i), "text")
			frames = append(frames, batch.AppendRecord([]byte{batch.CodecRaw}, storage.Record{Commit: c, Content: []byte("text")}, nil), []byte{batch.CodecRaw})
		}
		n.conn = n.DialRaw(t, false, func(p pullconntest.Raw, id uint64) {
			for _, frame := range frames {
				p.Send(pullconn.FrameData, id, frame)
			}
		})
		n.Spawn(func() { n.pulls.FetchSpans(t.Context(), source.Node(), []storage.Span{{Log: source.OwnLog()}}) })
		timing.Eventually(t, "all three commits", func() error {
			if got := n.store.Stats().Commits; got != 3 {
				return fmt.Errorf("%d commits", got)
			}
			return nil
		})
	})
}

// While commits are stored, the connection is read on, and no frame is lost or changes its place.
func TestFramesAreQueuedWhileBusy(t *testing.T) {
	source := make(chan pullconn.Frame)
	in := &intake{source: source, busy: func() {}}
	done := in.whileBusy()
	for i := range 3 * pullconn.CallBuffer {
		source <- pullconn.Frame{Kind: pullconn.FrameData, Body: []byte{byte(i)}}
	}
	done()
	for i := range 3 * pullconn.CallBuffer {
		if f, found := in.dequeue(); !found || f.Body[0] != byte(i) {
			t.Fatalf("frame %d is %v", i, f)
		}
	}
	if _, found := in.dequeue(); found || in.queuedBytes != 0 {
		t.Errorf("the queue has %d bytes left", in.queuedBytes)
	}
}

// TestDeltasDoNotFillTheMemory: the texts of a chunk are stored in several steps.
func TestDeltasDoNotFillTheMemory(t *testing.T) {
	s := openStore(t, "source")
	body := bytes.Repeat([]byte("x"), storage.MaxContent-10)
	first := save(t, s, "Large.md", string(body))
	save(t, s, "Large.md", string(body)+"y", first.Hash)
	chunk := []byte{batch.CodecRaw}
	base := func(storage.Hash) ([]byte, bool) { return body, true }
	err := s.Range([]storage.Span{{Log: first.Log, After: 1}}, func(r storage.Record) bool {
		for range 200 {
			chunk = batch.AppendRecord(chunk, r, base)
		}
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	n := newTestNode(t, openStore(t, "n"))
	if err := n.store.Admit(t.Context(), s.Node(), "source"); err != nil {
		t.Fatal(err)
	}
	err = s.Range([]storage.Span{{Log: first.Log, UpTo: 1}}, func(r storage.Record) bool {
		_, err := n.store.Receive(t.Context(), []storage.Record{r})
		return err == nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := n.pulls.StoreFrame(t.Context(), s.Node(), chunk); err != nil {
		t.Errorf("200 copies of one edit, %d bytes: %v", len(chunk), err)
	}
	if got := n.store.Stats().Commits; got != 2 {
		t.Errorf("%d commits", got)
	}
}

// TestEndedPullsAreForgotten: the node's context keeps no reference to a finished
// pull.
func TestEndedPullsAreForgotten(t *testing.T) {
	n := newTestNode(t, openStore(t, "n"))
	ctx := n.pulls.begin(7)
	n.pulls.Cancel(7)
	if ctx.Err() == nil {
		t.Error("the context of a pull that has ended lives on")
	}
}
