package mesh

import (
	"testing"

	"github.com/erwik/erwik/storage/format"
)

// TestCompareEmptyOrigin: a notice has named a log of which nothing has arrived. The next
// comparison still asks for it.
func TestCompareEmptyOrigin(t *testing.T) {
	w := newWorld(1)
	a, b := w.addNode("e1"), w.addNode("e2")
	w.pair(a, b).exists, w.pair(a, b).rate = true, 1<<20
	w.assemble()
	stranger := format.NodeID{7}
	a.core.know(stranger)
	a.core.log(format.LogID{Node: stranger, Nonce: 1})
	l := a.core.table.byID[b.id].link
	l.queue.logs = nil
	a.core.receiveOrigins(l, []originSum{{id: shortID(stranger), sum: [6]byte{1}}})
	for _, j := range l.queue.logs {
		if j.origin.id == stranger {
			return
		}
	}
	t.Errorf("it asks for %d origins, but not for this one", len(l.queue.logs))
}
