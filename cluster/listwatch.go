package cluster

import "github.com/erwik/erwik/cluster/mesh"

// listWatch notices changes of the replicated map. Node.coreMu guards it.
type listWatch struct {
	next chan struct{} // nil while nobody waits
	hash uint64        // of the map when next was made
}

func (w *listWatch) check(c *mesh.Core) {
	if w.next != nil && c.ListHash() != w.hash {
		close(w.next)
		w.next = nil
	}
}

// ListChanged returns a channel that is closed when [Node.List] may have other results: an entry has changed, or
// a node has become reachable or unreachable. Call it before List.
func (n *Node) ListChanged() (changed <-chan struct{}) {
	n.do(func(c *mesh.Core, _ mesh.Time) {
		w := &n.listed
		w.check(c)
		if w.next == nil {
			w.next, w.hash = make(chan struct{}), c.ListHash()
		}
		changed = w.next
	})
	return changed
}
