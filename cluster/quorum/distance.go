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
	roundTrip, wide := q.wideLink(a, b)
	return wide && roundTrip <= farTrip && q.mayVoteAt(a, q.pathTo(b).Site)
}

// hasWidePath reports whether the measured round trips and rates between this node and node are good for votes,
// whatever the costs say.
//
// A link costs as much as a slow line from two late answers on, until 20 frames in a row are quick. On a radio link or
// a busy machine that may take hours, in which the same link carries votes well. Meanwhile the mesh takes node for a
// site of its own, and keeps only one link to it. So the path to a distant node may have one relay.
func (q *Quorum) hasWidePath(node storage.NodeID) bool {
	path := q.pathTo(node)
	if path.Linked || !path.Distant {
		roundTrip, wide := q.wideLink(q.self, node)
		return wide && roundTrip <= farTrip
	}
	toRelay, wideToRelay := q.wideLink(q.self, path.Next)
	beyond, wideBeyond := q.wideLink(path.Next, node)
	return wideToRelay && wideBeyond && toRelay+beyond <= farTrip
}

// wideLink returns the round trip between a and b, and whether they have a link on which both would send votes
// because they have found it wide.
func (q *Quorum) wideLink(a, b storage.NodeID) (roundTrip time.Duration, wide bool) {
	roundTrip, wide = q.between(a, b)
	return roundTrip, wide && q.cfg.Mesh.LinkCost(a, b) < routing.Far
}

func (q *Quorum) between(a, b storage.NodeID) (roundTrip time.Duration, wide bool) {
	if q.cfg.Links == nil {
		return 0, false
	}
	return q.cfg.Links.Between(a, b)
}
