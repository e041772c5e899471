package cluster

import (
	"context"
	"time"

	"github.com/erwik/erwik/storage"
)

// rejoinAfter is how long a member waits for a path before it tries a join as well.
const rejoinAfter = 5 * time.Minute

// reachesAgain waits for a path to the member that was last seen at an address of Config.Join. Then no join is
// needed, which would occupy a slow line for a minute. It returns false if there was no such member, if a node
// turns this one away, or after rejoinAfter.
func (n *Node) reachesAgain(address string) bool {
	id, found := n.memberAt(address)
	if !found {
		return false
	}
	n.foundAt(id, address)
	ctx, cancel := context.WithTimeout(n.ctx, rejoinAfter)
	defer cancel()
	turnedAway := n.turnedAway.Changed()
	for {
		changed := n.ListChanged()
		if !n.pathTo(id).Next.IsZero() {
			return true
		}
		select {
		case <-changed:
		case <-turnedAway:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

// memberAt returns the member that was reached at an address, if the core can dial it, and if this node has joined.
func (n *Node) memberAt(address string) (id storage.NodeID, found bool) {
	if sponsor, _ := n.state.sponsor(); sponsor.IsZero() {
		return id, false
	}
	n.conns.mu.Lock()
	var there []storage.NodeID
	for node, at := range n.conns.reached {
		if at == address {
			there = append(there, node)
		}
	}
	n.conns.mu.Unlock()
	if len(there) != 1 || !n.cfg.Store.IsMember(there[0]) || len(n.AddressesOf(there[0])) == 0 {
		return id, false
	}
	return there[0], true
}
