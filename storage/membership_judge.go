package storage

import (
	"cmp"
	"slices"
)

// No rule can tell "the founder is stolen" from "the other node is stolen", because both sign the same commits. So
// there are two orders of bans:
//
//   - Unmarked bans follow the rank of their signers, which is the same on all nodes. They cannot name a sponsor.
//   - Marked bans may name any other node, and each node judges them in its own order: itself, its sponsors from the
//     nearest on, then the rest by rank. Those that stand are applied before all unmarked ones.
//
// So a node always believes its own operator, and nodes can disagree only in a duel. membership_review.go finds those.

// Why a ban has no effect.
const (
	voidNotMember    = "the banning node is not a member"
	voidSignerBanned = "the banning node is banned itself"
	voidOwn          = "a node ignores bans of itself"
)

// judge evaluates bans as one node would. It changes nothing, so it also serves to ask what another member thinks, and
// what a ban would do that is not saved yet.
type judge struct {
	*membership
	viewer NodeID
	near   []NodeID // the viewer, then its sponsors
	sorted []ban    // the marked ones in the viewer's order, then the others by rank
	// isImpartial lets bans of the viewer count, as they do on the nodes that join through it.
	isImpartial bool

	ranks   map[NodeID]int
	reaches map[Hash]map[LogID]uint64 // results of banReach
}

// verdict is what one node concludes from all bans.
type verdict struct {
	found   map[NodeID]revocation // of the banned nodes
	reached map[NodeID]bool       // by admissions that count; banned nodes are among them
	void    map[Hash]string       // ban or unban without effect → reason
}

func (v verdict) isMember(node NodeID) bool { return v.reached[node] && !v.found[node].banned }

func (v verdict) counts(b ban) bool { return v.void[b.commit.Hash] == "" }

// judgeAs returns the judge of the node viewer for the given bans.
func (m *membership) judgeAs(viewer NodeID, bans []ban) *judge {
	j := &judge{
		membership: m, viewer: viewer, near: append([]NodeID{viewer}, m.graph.sponsorChain(viewer)...),
		sorted: slices.Clone(bans), ranks: make(map[NodeID]int), reaches: make(map[Hash]map[LogID]uint64),
	}
	for _, b := range bans {
		j.ranks[b.signer()] = len(m.graph.sponsorChain(b.signer()))
	}
	slices.SortFunc(j.sorted, j.compareBans)
	return j
}

func (j *judge) compareBans(a, b ban) int {
	byHash := a.commit.Hash.Compare(b.commit.Hash)
	switch {
	case a.isMarked && b.isMarked:
		return cmp.Or(j.compareByNearness(a.signer(), b.signer()), byHash)
	case a.isMarked:
		return -1
	case b.isMarked:
		return 1
	}
	return cmp.Or(j.compareByRank(a.signer(), b.signer()), byHash)
}

func (j *judge) compareByRank(a, b NodeID) int {
	return cmp.Or(cmp.Compare(j.ranks[a], j.ranks[b]), a.Compare(b))
}

// compareByNearness is the viewer's own order of signers.
func (j *judge) compareByNearness(a, b NodeID) int {
	place := func(node NodeID) int {
		if at := slices.Index(j.near, node); at >= 0 {
			return at
		}
		return len(j.near)
	}
	return cmp.Or(cmp.Compare(place(a), place(b)), j.compareByRank(a, b))
}

// decide evaluates all bans and unbans.
//
// A marked ban stands only while its signer is a member, and a later ban can end that: a server bans the founder, and
// is sold a year later. Then the signer's marked bans fall, and all is evaluated anew. Of several such signers the last
// in the order goes first, because its bans may be why the others are out.
func (j *judge) decide() (verdict, error) {
	fallen := make(map[NodeID]bool)
	for {
		v, standing, err := j.weighMarked(fallen)
		if err != nil {
			return verdict{}, err
		}
		out := slices.DeleteFunc(standing, v.isMember)
		if len(out) == 0 {
			return v, nil
		}
		fallen[out[len(out)-1]] = true // this ends, because each round has fewer signers
	}
}

// weighMarked lets the marked bans of one signer after another stand: always of the first in the viewer's order that is
// not cut off by then. A signer that was passed over gets its turn if the ban of it has fallen meanwhile; otherwise
// nodes with the same members could differ in their cut-offs. It returns the result, and the signers whose bans stand.
func (j *judge) weighMarked(fallen map[NodeID]bool) (v verdict, standing []NodeID, err error) {
	waiting := slices.DeleteFunc(j.markedSigners(), func(signer NodeID) bool { return fallen[signer] })
	for {
		if v, err = j.apply(standing); err != nil {
			return verdict{}, nil, err
		}
		next := slices.IndexFunc(waiting, func(signer NodeID) bool { return !j.isCutOff(v, signer) })
		if next < 0 {
			slices.SortFunc(standing, j.compareByNearness)
			return v, standing, nil
		}
		standing = append(standing, waiting[next])
		waiting = slices.Delete(waiting, next, next+1)
	}
}

func (j *judge) markedSigners() (signers []NodeID) {
	for _, b := range j.sorted {
		if b.isMarked {
			signers = append(signers, b.signer())
		}
	}
	return slices.Compact(signers)
}

// isCutOff reports whether no admission of node counts, or a node that precedes it in the viewer's order has banned it.
func (j *judge) isCutOff(v verdict, node NodeID) bool {
	isEarlierBan := func(b ban) bool {
		return b.Node == node && v.counts(b) && j.compareByNearness(b.signer(), node) < 0
	}
	return !v.reached[node] || slices.ContainsFunc(j.sorted, isEarlierBan)
}

// apply evaluates the marked bans of the signers in standing, and then the unmarked ones. Bans decide who is a member,
// yet only members may ban. So it repeats that without the bans and unbans of others, until the result is stable.
func (j *judge) apply(standing []NodeID) (v verdict, err error) {
	v.void = make(map[Hash]string)
	for again := true; again; { // this ends, because each round has fewer signers
		if v.found, err = j.applyOnce(standing, v.void); err != nil {
			return verdict{}, err
		}
		if v.reached, err = j.validMembers(j.viewer, v.found); err != nil {
			return verdict{}, err
		}
		again = j.voidOutsiders(v)
	}
	for _, b := range j.sorted {
		if b.isMarked && !v.reached[b.signer()] {
			v.void[b.commit.Hash] = voidNotMember
		}
	}
	return v, nil
}

// applyOnce returns the cut-offs that the bans set in their order. It notes in void why some have no effect.
func (j *judge) applyOnce(standing []NodeID, void map[Hash]string) (map[NodeID]revocation, error) {
	found := make(map[NodeID]revocation)
	for _, b := range j.sorted {
		hash := b.commit.Hash
		if void[hash] == voidNotMember {
			continue
		}
		delete(void, hash)
		if why := j.whyVoid(b, standing, found, void); why != "" {
			void[hash] = why
			continue
		}
		ends, err := j.reachOf(b)
		if err != nil {
			return nil, err
		}
		if v, twice := found[b.Node]; twice {
			ends = lowerEnds(ends, v.upTo)
		}
		found[b.Node] = revocation{ends, true}
	}
	return found, nil
}

// whyVoid returns why b has no effect after the bans that have led to found, or "".
func (j *judge) whyVoid(b ban, standing []NodeID, found map[NodeID]revocation, void map[Hash]string) string {
	switch {
	case b.Node == j.viewer && !j.isImpartial:
		return voidOwn
	case j.lacksMark(b):
		return "node " + b.signer().String() + " joined through node " + b.Node.String() + " and can't ban it"
	case found[b.signer()].banned, b.isMarked && !slices.Contains(standing, b.signer()):
		return voidSignerBanned
	}
	for _, u := range j.unbans {
		by := u.commit.Log.Node
		if slices.Contains(u.Bans, b.commit.Hash) && void[u.commit.Hash] == "" && !found[by].banned && j.mayLift(by, b) {
			return "node " + by.String() + " took it back"
		}
	}
	return ""
}

// voidOutsiders voids the bans and unbans whose signers are not reached. It reports whether there were any.
func (j *judge) voidOutsiders(v verdict) (found bool) {
	check := func(c *Commit) {
		if !v.reached[c.Log.Node] && v.void[c.Hash] == "" {
			v.void[c.Hash] = voidNotMember
			found = true
		}
	}
	for _, b := range j.sorted {
		check(b.commit)
	}
	for _, u := range j.unbans {
		check(u.commit)
	}
	return found
}

func (j *judge) reachOf(b ban) (map[LogID]uint64, error) {
	if ends, known := j.reaches[b.commit.Hash]; known {
		return ends, nil
	}
	ends, err := j.banReach(b)
	if err == nil {
		j.reaches[b.commit.Hash] = ends
	}
	return ends, err
}
