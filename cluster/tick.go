package cluster

import (
	"time"

	"github.com/erwik/erwik/cluster/mesh"
)

// tickTimer wakes the node's loop for the next tick of the core. Node.coreMu guards it.
type tickTimer struct {
	timer *time.Timer // nil until the loop runs
	at    mesh.Time   // for which it is set; 0 after it has fired
}

// planTick sets the timer, unless it fires early enough. The caller holds coreMu.
func (n *Node) planTick() {
	t, next := &n.ticks, n.core.NextTick()
	if t.timer == nil || t.at != 0 && t.at <= next {
		return
	}
	t.at = next
	t.timer.Reset(next.Sub(n.now()))
}
