package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// Removals keeps each [Node.Forget] in the logs, so that sticks, backups and joins carry it.
type Removals interface {
	Put(context.Context, api.Removal) error
	// All may have several for one node.
	All() ([]api.Removal, error)
	// Changed is ready when All may have another result.
	Changed() <-chan struct{}
}

type noRemovals struct{}

func (noRemovals) Put(context.Context, api.Removal) error { return nil }
func (noRemovals) All() ([]api.Removal, error)            { return nil, nil }
func (noRemovals) Changed() <-chan struct{}               { return nil }

// Forget removes a node from the mesh, by its id or name, until it gives a new sign of life.
func (n *Node) Forget(node string) (storage.NodeID, error) {
	id, err := n.remover.find(node)
	if err != nil {
		return storage.NodeID{}, err
	}
	return id, n.remover.remove(id)
}

// remover writes removals, and applies them to the core and to the carried members.
type remover struct {
	node    *Node
	records Removals
	obeying sync.Mutex // so that no older list replaces a newer one; taken before coreMu
}

func newRemover(n *Node) *remover {
	if n.cfg.Removals == nil {
		return &remover{node: n, records: noRemovals{}}
	}
	return &remover{node: n, records: n.cfg.Removals}
}

// find also knows the members that were never seen from here.
func (r *remover) find(name string) (none storage.NodeID, err error) {
	n := r.node
	found := readCore(n, func(c *mesh.Core) []mesh.NodeInfo { return n.named(c, name) })
	if len(found) == 0 {
		found = n.membersByID(name)
	}
	if len(found) != 1 {
		return none, notOne(name, found)
	}
	id := found[0].ID
	if id == n.self {
		return none, fmt.Errorf("forget node %q: %w", name, ErrSelf)
	}
	if readCore(n, func(c *mesh.Core) bool { return n.forgotten(c, id) }) {
		return none, fmt.Errorf("node %q: it is forgotten already; to remove it for good: erwik network ban %s", name, id)
	}
	return id, nil
}

func (r *remover) remove(id storage.NodeID) error {
	n := r.node
	var removal api.Removal
	n.do(func(c *mesh.Core, now mesh.Time) {
		removal = r.lastSigns(c, id)
		c.Forget(now, id)
	})
	if err := n.carried.Forget(id); err != nil {
		return err
	}
	unrecorded := r.records.Put(n.ctx, removal)
	if unrecorded == nil {
		return r.obey()
	}
	if !readCore(n, func(c *mesh.Core) bool { return n.forgotten(c, id) }) {
		return fmt.Errorf("forget node %s: %w", id.Short(), unrecorded)
	}
	n.log.Warn("the node is forgotten, but no stick or backup will tell of it", "node", id.Short(), "err", unrecorded)
	return nil
}

// lastSigns returns the removal that covers all that this node has heard of a member.
func (r *remover) lastSigns(c *mesh.Core, id storage.NodeID) api.Removal {
	m, isCarried := r.node.carriedMember(c, id)
	removal := api.Removal{Node: id, Incarnation: m.Incarnation}
	if isCarried {
		removal.Writer, removal.Counter, removal.Written = m.Writer, m.Counter, m.Written
	}
	if record := c.EventRecord(id); record != nil {
		removal.Incarnation = max(removal.Incarnation, record.Incarnation)
		if !isCarried {
			removal.Written = time.Now().UTC()
		}
	}
	return removal
}

// obey applies the recorded removals.
func (r *remover) obey() error {
	r.obeying.Lock()
	defer r.obeying.Unlock()
	all, err := r.records.All()
	if err != nil {
		return fmt.Errorf("read the forgotten nodes: %w", err)
	}
	r.node.carried.SetRemovals(all)
	for _, removal := range all {
		r.node.do(func(c *mesh.Core, now mesh.Time) {
			if coversRecord(c, removal) {
				c.Forget(now, removal.Node)
			}
		})
	}
	return nil
}

// coversRecord spares a node that runs under an earlier incarnation, as after a restore with a slow clock. It answers
// each removal with the next incarnation, and would be removed again and again.
func coversRecord(c *mesh.Core, removal api.Removal) bool {
	record := c.EventRecord(removal.Node)
	if record == nil {
		return false
	}
	isAway := c.PathTo(removal.Node).Next.IsZero()
	return record.Incarnation == removal.Incarnation || isAway && record.Incarnation < removal.Incarnation
}

// CountedMembers returns the members that are neither banned nor forgotten, this node included.
func (n *Node) CountedMembers() []storage.NodeID {
	members := n.cfg.Store.Members()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		members = slices.DeleteFunc(members, func(id storage.NodeID) bool { return n.forgotten(c, id) })
	})
	return members
}
