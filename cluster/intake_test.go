package cluster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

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
	a, gone := start(t, "a"), openStore(t, "gone")
	if err := a.cfg.Store.Admit(t.Context(), gone.Node(), "gone"); err != nil {
		t.Fatal(err)
	}
	saveRevisions(t, a.cfg.Store, 5)
	if err := a.cfg.Store.Ban(t.Context(), gone.Node(), "gone"); err != nil {
		t.Fatal(err)
	}
	saveRevisions(t, a.cfg.Store, 5)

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
	b := startWith(t, "b", func(c *Config) { c.Store, c.Join = store, []string{a.address()} })
	awaitEqual(t, a, b)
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
	inBubble(t, func(t *testing.T) {
		source, n := openStore(t, "source"), start(t, "n")
		if err := n.cfg.Store.Admit(t.Context(), source.Node(), "source"); err != nil {
			t.Fatal(err)
		}
		var frames [][]byte
		for i := range 3 {
			c := save(t, source, fmt.Sprintf("P%d.md", i), "text")
			frames = append(frames, batch.AppendRecord([]byte{batch.CodecRaw}, storage.Record{Commit: c, Content: []byte("text")}, nil), []byte{batch.CodecRaw})
		}
		peer := liar(t, n, func(p pullconntest.Raw, id uint64) {
			for _, frame := range frames {
				p.Send(pullconn.FrameData, id, frame)
			}
		})
		n.spawn(func() { n.pulls.FetchSpans(n.ctx, peer, []storage.Span{{Log: source.OwnLog()}}) })
		timing.Eventually(t, "all three commits", func() error {
			if got := n.cfg.Store.Stats().Commits; got != 3 {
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
