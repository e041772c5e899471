package mesh

import (
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
)

// chain returns three nodes, of which only the middle one has links.
func chain() (w *world, source, middle, end *simNode) {
	w = newWorld(1)
	source, middle, end = w.addNode("e1"), w.addNode("e2"), w.addNode("e3")
	for _, p := range []*wirePair{w.pair(source, middle), w.pair(middle, end)} {
		p.exists, p.rate = true, 1<<20
	}
	w.assemble()
	w.run(10 * time.Second)
	return w, source, middle, end
}

func (w *world) setCopy(n *simNode, copy Copy) {
	n.core.SetCopy(w.now, copy)
	w.flush(n)
	w.run(time.Second)
}

func TestCopyingNeighborConfirmsNothing(t *testing.T) {
	w, source, middle, end := chain()
	held := end.core.Holding().Held
	w.setCopy(middle, Copy{Goal: held + 100, First: true})
	if h := end.core.Holding(); h.Confirmed || h.Rumored != 100 || len(h.Copiers) != 1 {
		t.Errorf("beside a copying neighbor: %+v", h)
	}
	if h := middle.core.Holding(); !h.Confirmed || h.Rumored != 0 {
		t.Errorf("beside whole neighbors: %+v", h)
	}
	w.setCopy(source, Copy{First: true})
	if !end.core.Holding().Confirmed {
		t.Error("no other node has ever been whole, but the node waits for one")
	}
	w.setCopy(middle, Copy{})
	if h := end.core.Holding(); !h.Confirmed || h.Rumored != 0 {
		t.Errorf("after the neighbor's copy: %+v", h)
	}
}

func TestEndOfCopyCountsAfterNewListing(t *testing.T) {
	w, _, middle, end := chain()
	w.setCopy(middle, Copy{Goal: end.core.Holding().Held + 100, First: true})
	middle.core.SetCopy(w.now, Copy{})
	ended := middle.core.copyEntry(middle.core.self())
	end.core.Receive(w.now, middle.id, appendEntries(appendUvarints([]byte{frameVersion}, 1<<30, 0), []*replicated.Entry{ended}))
	if got := end.core.copyEntry(end.core.table.byID[middle.id]); got.Value != nil {
		t.Fatal("the end of the copy has not arrived")
	}
	if h := end.core.Holding(); h.Confirmed || h.Rumored != 100 || len(h.Copiers) != 1 {
		t.Errorf("before the neighbor has told what it has copied: %+v", h)
	}
}

func TestListingEndsWithTheLastOrigin(t *testing.T) {
	w, source, middle, _ := chain()
	source.save(zeroID)
	w.run(time.Second)
	c := middle.core
	c.LinkUp(c.now, source.id, LinkInfo{})
	l := c.table.byID[source.id].link
	unheard := originSum{id: shortID(middle.id), sum: [6]byte{1}}
	sums := []originSum{unheard}
	for _, o := range c.originSums() {
		if o.id != unheard.id {
			sums = append(sums, o)
		}
	}
	c.receiveOrigins(l, sums)
	if l.listing.done {
		t.Error("the listing is done, although one origin differs")
	}
	if theirs, _ := c.vector.origin(source.id); l.node.holding(theirs.logs[0]) != theirs.logs[0].held {
		t.Error("the neighbor seems to lack a log whose hash is equal")
	}
	c.receiveLogs(l, (&logsJob{origin: &origin{id: middle.id}}).next(MaxFrame))
	if !l.listing.done {
		t.Error("the listing is not done after the last origin")
	}
}
