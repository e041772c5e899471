package quorum

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// errCarried is an [ErrNoLeader].
func errCarried() error {
	err := errors.New("the history for git is decided at a site that only a stick reaches: " +
		"this node serves main as of the last delivery, and takes no pushes")
	return cause.Mark(cause.Mark(err, ErrNoLeader), cause.ErrDecidedElsewhere)
}

// decidedElsewhere reports whether decisions come by stick.
func (q *Quorum) decidedElsewhere() bool {
	return q.cfg.Mesh.HasCarried() && q.cfg.Mesh.IsCarried(q.lastDecider())
}

// isBystander reports whether a member is carried, and no voter: the decisions were made at this site.
func (q *Quorum) isBystander(id storage.NodeID, reachable []storage.NodeID) bool {
	return q.cfg.Mesh.IsCarried(id) && slices.Contains(reachable, q.lastDecider())
}

// lastDecider returns who has signed the last decision, or else is to make the first. It is zero if that cannot be read.
func (q *Quorum) lastDecider() storage.NodeID {
	quorum, number, err := q.cfg.Store.LastDecision()
	if err != nil {
		return storage.NodeID{}
	}
	if quorum.Founder.IsZero() {
		return q.founder()
	}
	found, err := q.cfg.Store.History(format.DecisionPath(quorum, number), 0, 1)
	if err != nil || len(found) == 0 {
		return storage.NodeID{}
	}
	return found[0].Log.Node
}
