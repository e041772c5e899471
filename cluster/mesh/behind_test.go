package mesh

import (
	"testing"

	"github.com/erwik/erwik/storage/format"
)

func TestBehindOutlastsTheLink(t *testing.T) {
	w := newWorld(1)
	a, b := w.addNode("e1"), w.addNode("e2")
	w.pair(a, b).exists, w.pair(a, b).rate = true, 1<<20
	w.assemble()
	c := a.core
	neighbor, theirs := c.table.byID[b.id], c.log(format.LogID{Node: b.id, Nonce: 77})
	want := func(when string, want bool) {
		t.Helper()
		if got := c.Behind(); got != want {
			t.Errorf("%s: Behind is %v", when, got)
		}
	}
	want("at first", false)
	neighbor.holdsUpTo(theirs, 2)
	want("with a neighbor ahead", true)
	c.LinkDown(c.now, b.id)
	want("while it is away", true)
	c.LinkUp(c.now, b.id, LinkInfo{})
	want("before the first comparison", true)
	c.setHeld(theirs, 2, format.Hash{1})
	want("with its commits", false)

	neighbor.holdsUpTo(theirs, 3)
	c.LinkUp(c.now, b.id, LinkInfo{})
	want("with the neighbor ahead again", true)
	c.holdsAll(neighbor)
	want("after it has lost that commit", false)
}
