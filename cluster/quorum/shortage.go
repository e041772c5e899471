package quorum

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// A decision names only files that the leader and most voters have. So a node that lacks room for files would stop
// main. It suspends itself as on a full disk.

var errShortage = errors.New("it has no room for all files")

// lackingRoom returns the reachable nodes that have announced that they lack room for files of main, this one included.
func (q *Quorum) lackingRoom() (nodes []storage.NodeID) {
	for _, e := range q.cfg.Mesh.List(replicated.KindShortage) {
		if api.AnnouncesNoGit(e.Value) {
			nodes = append(nodes, e.Owner)
		}
	}
	return nodes
}

// tooFewHaveRoom reports whether voters can elect no leader because some of them are in short: neither the others
// among the reachable nodes, nor those that are away, make a majority.
func tooFewHaveRoom(voters, short, reachable []storage.NodeID) bool {
	able := without(voters, short)
	away := len(without(able, reachable))
	here := len(able) - away
	return len(able) < len(voters) && 2*max(here, away) <= len(voters)
}

func (q *Quorum) lacksRoom(node storage.NodeID) bool { return slices.Contains(q.lackingRoom(), node) }
