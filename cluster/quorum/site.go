package quorum

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage"
)

// A line between stated sites may slow down at any time, and may be paid by the byte. So the voters stay within one
// site, even while the line is fast.

// settleTime is how long another site must be the one to vote, before the leader gives it a first voter.
const settleTime = 10 * time.Second

// votingSite returns the stated site that is to vote, and a node there that could lead. It is the largest one with at
// least two nodes that this leader is at, or can hand over to; "" if there is none. Stopped nodes count, so that a
// restart moves nothing.
func (q *Quorum) votingSite(voting []storage.NodeID) (site string, successor storage.NodeID) {
	sites, sizes := map[storage.NodeID]string{}, map[string]int{}
	members := q.countedMembers()
	for _, id := range members {
		sites[id] = q.pathTo(id).Site
		sizes[sites[id]]++
	}
	members = slices.DeleteFunc(members, func(id storage.NodeID) bool {
		return sites[id] == "" || sizes[sites[id]] < 2 || !q.couldLead(id, slices.Contains(voting, id))
	})
	if len(members) == 0 {
		return "", storage.NodeID{}
	}
	changes := func(id storage.NodeID) int { // that it takes to let a node lead
		switch {
		case id == q.self:
			return 0
		case slices.Contains(voting, id):
			return 1
		}
		return 2
	}
	// Among sites of equal size, that of the leader keeps the voters.
	successor = slices.MinFunc(members, func(a, b storage.NodeID) int {
		return cmp.Or(cmp.Compare(sizes[sites[b]], sizes[sites[a]]), cmp.Compare(changes(a), changes(b)), a.Compare(b))
	})
	return sites[successor], successor
}

func (q *Quorum) couldLead(node storage.NodeID, votes bool) bool {
	return node == q.self || q.isFit(node) && (votes || q.pathTo(node).Cost <= quickLink)
}

// mayVoteAt reports whether a node may vote together with those of a site. One that states none may stand there.
func (q *Quorum) mayVoteAt(node storage.NodeID, site string) bool {
	stated := q.pathTo(node).Site
	return site == "" || stated == "" || stated == site
}

// handOver makes one step toward another leader, who then changes the other voters. It reports whether it has
// begun with that; until then, the voters are looked after where they are.
func (q *Quorum) handOver(v *voter, members []member, to storage.NodeID) (begun bool, err error) {
	q.misplacedSince = cmp.Or(q.misplacedSince, time.Now())
	copying := slices.ContainsFunc(q.cfg.Mesh.List(replicated.KindCopy), func(e *replicated.Entry) bool { return e.Owner == to })
	voting := parseIDs(voterIDs(members))
	if copying || !slices.Contains(voting, to) && time.Since(q.misplacedSince) < settleTime {
		return false, nil
	}
	if !q.holdsAll(to) {
		q.noteUnfit(to)
		q.misplacedSince = time.Now()
		return false, nil
	}
	if !slices.Contains(voting, to) {
		if err := q.apply(v, members, append(voting, to)); err != nil {
			return true, err
		}
	}
	name := to.String()
	if !slices.Contains(v.members(), member{name, true}) { // it is catching up, or cannot run Raft
		if time.Since(q.misplacedSince) > 2*settleTime {
			q.noteUnfit(to)
		}
		return true, nil
	}
	if err := v.raft.LeadershipTransferToServer(raft.ServerID(name), raft.ServerAddress(name)).Error(); err != nil {
		q.noteUnfit(to)
		return true, fmt.Errorf("let node %s lead: %w", to.Short(), err)
	}
	q.log.Info("another site votes about git now", "site", q.pathTo(to).Site)
	return true, nil
}

// holdsAll reports whether a node has all commits of this one, with their files. It could not go on with main otherwise.
func (q *Quorum) holdsAll(node storage.NodeID) bool {
	vector, err := q.cfg.Store.CountedVector()
	if err != nil {
		q.log.Warn("read the version vector", "err", err)
		return false
	}
	var spans []span
	var own []uint64
	for log, at := range vector {
		end, err := q.cfg.Store.Complete(storage.Span{Log: log, UpTo: at.Sequence})
		if err != nil {
			q.log.Warn("look for incomplete files", "err", err)
			return false
		}
		spans, own = append(spans, span{Log: log, UpTo: end}), append(own, end)
	}
	a, err := q.ask(q.ctx, node.String(), spans)
	return err == nil && slices.Equal(a.Ends, own)
}
