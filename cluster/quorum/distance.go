package quorum

import (
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/storage"
)

// Near voters decide quickly. But distant ones are better than a single one, with which git stops.

const (
	// nearTrip is the longest round trip that quickLink allows.
	nearTrip = 2 * quickLink
	// farTrip is the longest round trip between voters: 300 ms, and what a measurement adds.
	farTrip = 330 * time.Millisecond
)

// chooseVoters returns nodes near this leader. If fewer than three are, it also takes distant ones.
func (q *Quorum) chooseVoters(voting, present, reachable []storage.NodeID) []storage.NodeID {
	fit := func(a, b storage.NodeID) bool {
		away := !slices.Contains(reachable, a) || !slices.Contains(reachable, b)
		vote := slices.Contains(voting, a) && slices.Contains(voting, b)
		return away || vote || q.cfg.Mesh.LinkCost(a, b) <= quickLink
	}
	// A distant voter gives way to near nodes, but not while another voter is away.
	someAway := len(without(voting, reachable)) > 0
	near := choose(q.self, voting, present, func(a, b storage.NodeID) bool {
		roundTrip, _ := q.between(a, b)
		return fit(a, b) && (someAway || roundTrip <= nearTrip)
	})
	if len(near) > 1 {
		return near
	}
	return choose(q.self, voting, present, func(a, b storage.NodeID) bool { return fit(a, b) || q.canVoteAcross(a, b) })
}

// canVoteAcross reports whether both of two nodes have measured a link that is good for votes, although it may be
// long. One between stated sites never is.
func (q *Quorum) canVoteAcross(a, b storage.NodeID) bool {
	roundTrip, wide := q.between(a, b)
	return wide && roundTrip <= farTrip && q.mayVoteAt(a, q.pathTo(b).Site) && q.cfg.Mesh.LinkCost(a, b) < routing.Slow
}

func (q *Quorum) between(a, b storage.NodeID) (roundTrip time.Duration, wide bool) {
	if q.cfg.Links == nil {
		return 0, false
	}
	return q.cfg.Links.Between(a, b)
}
