package node

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// backUp returns a function that puts a node back to this moment, gives it all logs of the first node, and starts it.
// Those of the second node arrive as early as they can, or last.
func (m *splitMesh) backUp(i int) (restore func(secondFirst bool)) {
	t := m.t
	var backup bytes.Buffer
	if err := m.nodes[i].node.store.Backup(t.Context(), &backup); err != nil {
		t.Fatal(err)
	}
	return func(secondFirst bool) {
		lost := m.nodes[i].node
		cfg := lost.cfg
		cfg.Data = t.TempDir()
		cfg.Dial = nil
		_, restoreErr := storage.Restore(t.Context(), storage.Config{Dir: cfg.Data}, &backup, false)
		store, openErr := storage.Open(storage.Config{Dir: cfg.Data})
		if err := errors.Join(lost.Close(), restoreErr, openErr); err != nil {
			t.Fatal(err)
		}
		order := []caller{m.nodes[0], m.nodes[1]}
		if secondFirst {
			slices.Reverse(order)
		}
		for _, author := range order {
			deliverLogs(t, author.node.store.Node(), m.nodes[0].node.store, store)
		}
		if err := store.Close(); err != nil {
			t.Fatal(err)
		}
		m.nodes[i] = startAsOperator(t, cfg)
		timing.Pause(time.Minute)
		awaitSameLogs(m.nodes...)
		m.nodes[0].await("erasures", `"done":true`)
	}
}

func deliverLogs(t *testing.T, author storage.NodeID, from, to *storage.Store) {
	var spans []storage.Span
	for log := range from.Vector() {
		if log.Node == author {
			spans = append(spans, storage.Span{Log: log})
		}
	}
	err := from.Range(spans, func(r storage.Record) bool {
		if got, err := to.Receive(t.Context(), []storage.Record{r}); err != nil || got.First != nil {
			t.Error(err, got.First)
		}
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestRestoreErasesNoLaterWork(t *testing.T) {
	for name, c := range map[string]struct {
		restored  int
		workFirst bool
	}{
		"own work after the record":        {1, false},
		"own work before the record":       {1, true},
		"another's work before the record": {2, true},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newSplitMesh(t, c.restored+1)
				office, branch := m.nodes[0], m.nodes[1]
				office.create("Staff", leaked+" has left")
				office.create("Plan", "erased by mistake")
				awaitSameLogs(m.nodes...)
				restore := m.backUp(c.restored)
				office.eraseText(leaked)
				office.erase(api.EraseRequest{Kind: api.ErasePage, Path: "Plan"})
				awaitErased(leaked, m.nodes...)

				timing.Pause(time.Minute)
				branch.create("Welcome", leaked+" is a namesake")
				branch.comment("Welcome", "hello, "+leaked, "")
				branch.overwrite("Staff", leaked+" is new")
				branch.create("Plan", "erased by mistake")
				branch.overwrite("Plan", "put back and edited")
				awaitSameLogs(m.nodes...)
				restore(c.workFirst)

				office.wantSource("Welcome", leaked+" is a namesake")
				office.wantSource("Staff", leaked+" is new")
				office.wantSource("Plan", "put back and edited")
				office.want(200, "GET", "comments/Welcome", "", "hello, "+leaked)
				office.want(200, "GET", "erasures", "", "review", "Welcome")
				awaitErased(leaked+" has left", m.nodes...)
			})
		})
	}
}

// TestRestoreKeepsLaterMerge: a search for late edits saves the merges at the pages that it cleans.
func TestRestoreKeepsLaterMerge(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.create("Servers", servers("top", leaked, "end"))
		awaitSameLogs(m.nodes...)
		restore := m.backUp(1)
		office.eraseText(leaked)
		awaitErased(leaked, m.nodes...)
		m.restart(1, true).overwrite("Servers", servers("top", "[erased]", "later"))
		office.overwrite("Servers", servers(leaked, "[erased]", "end"))
		awaitSameLogs(office, m.restart(1, false))
		restore(false)
		office.wantSource("Servers", servers(leaked, "[erased]", "later"))
	})
}

// TestRestoredNodeErasesLateEdits: the disk is lost after its edits have left, and before it has heard of the erasure.
func TestRestoredNodeErasesLateEdits(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newSplitMesh(t, 2)
		office := m.nodes[0]
		office.create("Servers", servers("top", leaked, "end"))
		awaitSameLogs(m.nodes...)
		laptop := m.restart(1, true)
		office.eraseText(leaked)
		timing.Pause(time.Minute)
		laptop.create("Notes", "copied "+leaked)
		restore := m.backUp(1)
		laptop.overwrite("Servers", servers("late", leaked, "end"))
		laptop.overwrite("Servers", servers("late", leaked, "later"))
		deliverLogs(t, laptop.node.store.Node(), laptop.node.store, office.node.store)
		restore(false)
		awaitErased(leaked, m.nodes...)
		office.wantSource("Servers", servers("late", "[erased]", "later"))
		office.wantSource("Notes", "copied [erased]")
		office.wantWithout("erasures", "review")
	})
}
