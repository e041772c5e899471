package mesh

import (
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// restingTrio returns a full mesh of three nodes at rest.
func restingTrio(t *testing.T) *world {
	t.Helper()
	w := newWorld(1)
	w.tickEvery = TickEvery
	w.build(swarm{nodes: 3})
	w.assemble()
	w.wantRest(t)
	return w
}

func (w *world) wantRest(t *testing.T) {
	t.Helper()
	w.run(time.Minute)
	if missing := w.missing(); missing != "" || w.failure != "" {
		t.Fatalf("no rest: %s %s", missing, w.failure)
	}
}

func TestRemovedNodeReturns(t *testing.T) {
	w := restingTrio(t)
	gone := w.nodes[2]
	gone.crash()
	gone.left = true
	w.run(time.Minute)
	w.forget(gone)
	w.wantRest(t) // with two nodes in each table
	gone.left = false
	gone.start()
	w.wantRest(t)
}

// TestRemovalOutlastsItsNode: the node at which the removal was given is lost, and the last one restarts.
func TestRemovalOutlastsItsNode(t *testing.T) {
	w := restingTrio(t)
	remover, last, gone := w.nodes[0], w.nodes[1], w.nodes[2]
	gone.crash()
	gone.left = true
	w.forget(gone)
	w.wantRest(t)
	if stated := last.core.List(replicated.KindForgotten); len(stated) != 1 {
		t.Errorf("%d nodes state the removal, want only the first", len(stated))
	}
	remover.crash()
	last.crash()
	last.start()
	if !last.core.Forgotten(gone.id) {
		t.Error("the removed node is listed again after a restart")
	}
	w.run(time.Minute)
	if stated := last.core.List(replicated.KindForgotten); len(stated) != 1 {
		t.Errorf("%d entries tell later nodes of the removal, want one", len(stated))
	}
	remover.start()
	gone.left = false
	gone.start()
	w.wantRest(t)
	if len(last.core.table.removed) > 0 {
		t.Error("the removal of a node that is back is still stored")
	}
}

func TestForgedNotice(t *testing.T) {
	for name, signed := range map[string]bool{"signed": true, "forged": false} {
		t.Run(name, func(t *testing.T) {
			w := restingTrio(t)
			receiver, sender, origin := w.nodes[0], w.nodes[1], w.nodes[2]
			log := format.LogID{Node: origin.id, Nonce: 7}
			e := events.NewCommit(log, 1, format.Hash{2}, "X")
			if e.Sig = fakeSig(sender.id, e.SignedBytes(nil)); signed {
				e.Sig = fakeSig(origin.id, e.SignedBytes(nil))
			}
			receiver.core.Receive(w.now, sender.id, (&noticeItem{event: e}).append(appendUvarints([]byte{frameVersion}, 0, 0)))
			l := receiver.core.vector.byID[log]
			if believed := l != nil && l.next.Commit.Sequence == 1; believed != signed {
				t.Errorf("the notice is believed: %v, want %v", believed, signed)
			}
		})
	}
}
