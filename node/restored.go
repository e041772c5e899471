package node

import (
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// A backup that lets visitors in may be older than the rules of its wiki. So a node that was restored from one, and is
// told to join, admits no visitors until it has heard from the mesh. Without --join it cannot wait: it may be
// the last node of an open wiki. For the same reason the wait has a limit: a node that is cut off takes edits.

// restoreWait is that limit, from each start on.
const restoreWait = 2 * time.Minute

// restoredState is set by a restore, and stays until the node has no reason to wait.
const restoredState = "node/restored"

// restoreDoubt is the wait of a restored node for its mesh.
type restoreDoubt struct {
	node  *Node
	waits atomic.Bool
	until time.Time // set before waits
	alone bool      // the node knew no other member at its start
}

// begin starts the wait, if there is a reason for it.
func (d *restoreDoubt) begin() error {
	n := d.node
	restored, err := n.store.ReadState(restoredState)
	if err != nil || len(restored) == 0 {
		return err
	}
	visitor := n.access.Identify(nil, authz.Credentials{Unlocked: n.cfg.EditToken == "", Locality: authz.Local})
	if !visitor.Can(authz.ReadSome) || len(n.cfg.Join) == 0 {
		d.forget()
		return nil
	}
	d.until = time.Now().Add(restoreWait)
	d.waits.Store(true)
	return nil
}

// lasts reports whether the wait goes on. A first join ends it early, because that names the rules to wait for.
func (d *restoreDoubt) lasts() bool {
	if !d.waits.Load() {
		return false
	}
	n := d.node
	admitted := d.alone && n.member.Joined() && len(n.store.Members()) > 1
	if !admitted && !n.member.CaughtUp() {
		return time.Now().Before(d.until)
	}
	if d.waits.Swap(false) {
		d.forget()
	}
	return false
}

func (d *restoreDoubt) forget() {
	if err := d.node.store.PutState(storage.State{Name: restoredState}); err != nil { // the next start only waits again
		d.node.log.Warn("store that the restore is over", "err", err)
	}
}

func (d *restoreDoubt) findings() []api.Finding {
	isWaiting := d.lasts()
	if !d.waits.Load() {
		return nil
	}
	if !isWaiting {
		return []api.Finding{directory.Finding(api.LevelNote,
			"this node was restored, has not reached its mesh, and admits visitors, although the wiki may have been closed since the backup",
			"name a running node with --join. If no other node is left, start this one without --join")}
	}
	return []api.Finding{directory.Finding(api.LevelNote,
		"this node was restored, and admits no visitors until it has caught up with its mesh, which may have closed the wiki",
		"wait, or name a running node with --join. If no other node is left, start this one without --join")}
}
