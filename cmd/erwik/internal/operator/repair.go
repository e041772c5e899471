package operator

import (
	"slices"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

// onRepair takes what the store lacks from the backup in the request's body.
func (n *Node) onRepair(c route.Call) (api.Repaired, error) {
	merged, err := storage.MergeBackup(c.Context(), n.Store, c.R.Body)
	return api.Repaired{
		Commits: merged.Commits, FileBytes: merged.FileBytes, Left: merged.Left,
		Missing: n.Store.Losses().Now().Commits, Incomplete: n.Store.Stats().Incomplete,
	}, err
}

// onAcceptLoss shuts visitors out first if rules are lost, because nobody knows which pages those had closed.
func (n *Node) onAcceptLoss(c route.Call) (accepted api.AcceptedLoss, err error) {
	loss := n.Store.Losses().Now()
	accepted = api.AcceptedLoss{Commits: loss.Commits, Access: loss.Access}
	if loss.Commits == 0 {
		return accepted, nil
	}
	if loss.Rules {
		if accepted.Closed, err = n.ShutOutVisitors(c.Context(), c.Principal().Identity); err != nil {
			return accepted, err
		}
	}
	return accepted, n.Store.Losses().Accept()
}

// cannotAdvance reports whether this node leads, and main waits for something that no running node is sending.
func (n *Node) cannotAdvance() bool {
	_, _, leads := n.Quorum.Leading()
	isAhead := func(p cluster.PeerHealth) bool { return p.State == mesh.StateAlive && p.Leads > 0 }
	return leads && n.Main.Blocked() && !slices.ContainsFunc(n.Member.Health().Peers, isAhead)
}
