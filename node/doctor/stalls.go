package doctor

import (
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// This file has the findings of doctor about replication that makes no progress.

// stuckEffects describes a node whose disk has no room for the commits of its neighbors.
const stuckEffects = "saves are refused, also those of other nodes, and closed pages are not served once a neighbor is ahead"

// stallFindings reports stalls that belong to no known node.
func stallFindings(h *cluster.Health) (all []api.Finding) {
	switch stalled := h.FilesStalled >= lagTolerance; {
	case stalled && len(h.Carried) > 0:
		all = append(all, advise(api.LevelNote, "files", "files are missing at this node, and may have to come by stick",
			carryAdvice+";  erwik file ls  names them"))
	case stalled:
		all = append(all, advise(api.LevelAct, "files", "files are missing at this node, and nothing of them has arrived for "+words.Duration(h.FilesStalled),
			"start the node on which they were uploaded, or upload them again;  erwik file ls  names them"))
	}
	if s := h.Stranger; !s.At.IsZero() && time.Since(s.At) < lagTolerance {
		level := api.LevelNote // a neighbor will bring its admission, if it has one
		if !hasNeighbor(h) {
			level = api.LevelAct
		}
		all = append(all, advise(level, "mesh", fmt.Sprintf("a node at %s takes this one for a member of its mesh, but is unknown here", s.With),
			"if this node was restored from an old backup, run  erwik token --data DIR  there, and start this node with its --join and --token"))
	}
	return all
}

func hasNeighbor(h *cluster.Health) bool {
	for _, p := range h.Peers {
		if p.Link != "down" {
			return true
		}
	}
	return false
}

// noteStall raises the report about a node if replication with it stands still.
func noteStall(r *api.NeighborReport, p *cluster.PeerHealth) {
	switch {
	case !p.LostAdmission.At.IsZero():
		r.Text += "; a restore has lost its admission, so its saves do not replicate. Repeating it fails: " + p.LostAdmission.What
		r.Level, r.Do = api.LevelAct, "start that node. If this lasts, run  erwik token --data DIR  here, and start it with this node's --join and --token"
		r.Help = helpJoin
	case p.Leads > 0 && errors.Is(p.PullTrouble.Err, storage.ErrDiskFull):
		r.Text += "; its commits do not fit on the disk of this node"
		r.Level, r.Do = api.LevelAct, "free some space here"
		r.Help = "/-/help/storage#a-full-disk"
	case api.Seconds(p.StalledIn) >= lagTolerance:
		r.Text += "; replication is stalled: its commits have not arrived for " + words.Duration(api.Seconds(p.StalledIn))
		r.Level, r.Do = api.LevelAct, "one of the two nodes must be able to open new connections to the other; see also  erwik network pending"
		r.Help = helpNAT
		if t := p.PullTrouble; !t.At.IsZero() {
			r.LastError, r.ErrorAge = t.What, time.Since(t.At).Seconds()
		}
	case api.Seconds(p.StalledOut) >= lagTolerance:
		r.Text += "; replication is stalled: it has stored none of them for " + words.Duration(api.Seconds(p.StalledOut))
		r.Level, r.Do = api.LevelAct, "run  erwik doctor  there. Its disk may be full, or it may need an upgrade to pull from a node behind NAT"
		r.Help = helpNAT
	}
}
