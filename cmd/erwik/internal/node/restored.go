package node

import (
	"sync/atomic"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/directory"
	"github.com/erwik/erwik/storage"
)

// A backup that lets visitors edit may be older than the rules of its wiki. So a node that was restored from one, and is
// told to join, takes no edits of visitors until it has heard from the mesh. Without --join it cannot wait: it may be
// the last node of an open wiki.

// restoredState is set by a restore, and stays until the node has no reason to wait.
const restoredState = "node/restored"

// restoreDoubt is the wait of a restored node for its mesh.
type restoreDoubt struct {
	waits atomic.Bool
	alone bool // the node knew no other member at its start
}

// doubtRestore begins the wait, if there is a reason for it.
func (n *Node) doubtRestore() error {
	restored, err := n.store.ReadState(restoredState)
	if err != nil || len(restored) == 0 {
		return err
	}
	visitor := n.access.Identify(nil, route.Credentials{Unlocked: n.cfg.EditToken == ""})
	if !visitor.Can(route.EditSome) || len(n.cfg.Join) == 0 {
		n.forgetRestore()
		return nil
	}
	n.restore.waits.Store(true)
	return nil
}

// awaitsMesh reports whether the wait goes on. A first join ends it early, because that names the rules to wait for.
func (n *Node) awaitsMesh() bool {
	if !n.restore.waits.Load() {
		return false
	}
	admitted := n.restore.alone && n.member.Joined() && len(n.store.Members()) > 1
	if !admitted && !n.member.CaughtUp() {
		return true
	}
	if n.restore.waits.Swap(false) {
		n.forgetRestore()
	}
	return false
}

func (n *Node) forgetRestore() {
	if err := n.store.PutState(storage.State{Name: restoredState}); err != nil { // the next start only waits again
		n.log.Warn("store that the restore is over", "err", err)
	}
}

func (n *Node) restoreFindings() []api.Finding {
	if !n.awaitsMesh() {
		return nil
	}
	return []api.Finding{directory.Finding(api.LevelNote,
		"this node was restored, and takes no edits of visitors until it has caught up with its mesh, which may have closed the wiki",
		"wait, or name a running node with --join. If no other node is left, start this one without --join")}
}
