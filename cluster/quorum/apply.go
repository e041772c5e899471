package quorum

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/storage"
)

// maxBehind is how many entries of Raft's log a node may lack when it gets its vote.
const maxBehind = 8

// apply changes the members to the wanted voters, as far as that is safe now. New voters first catch up without a vote.
func (q *Quorum) apply(v *voter, members []member, wanted []storage.NodeID) error {
	if err := v.setNonvoters(members, wanted); err != nil {
		return err
	}
	voting := parseIDs(voterIDs(members))
	added := without(wanted, voting)
	if len(added) == 0 && len(voting) == len(wanted) {
		return nil
	}
	for _, id := range added { // all must have caught up before the first one votes
		if !q.hasCaughtUp(v, id) {
			return nil
		}
	}
	able := slices.DeleteFunc(slices.Clone(voting), func(id storage.NodeID) bool { return !q.votesNow(v, id) })
	for _, id := range added { // each of them can vote, so the majority stays
		name := id.String()
		if err := v.raft.AddVoter(raft.ServerID(name), raft.ServerAddress(name), 0, decideTime).Error(); err != nil {
			return fmt.Errorf("add voter %s: %w", id.Short(), err)
		}
		q.log.Info("a node votes about git now", "node", name)
	}
	for _, id := range removals(slices.Concat(voting, added), wanted, slices.Concat(able, added)) {
		if err := v.raft.RemoveServer(raft.ServerID(id.String()), 0, decideTime).Error(); err != nil {
			return fmt.Errorf("remove voter %s: %w", id.Short(), err)
		}
		q.log.Info("a node does not vote about git any more", "node", id.String())
	}
	return nil
}

// removals returns the unwanted voters in the order in which they go. Raft commits each removal among the voters
// that remain, so it ends before one after which those that are able to vote would be no majority.
func removals(voting, wanted, able []storage.NodeID) (order []storage.NodeID) {
	unwanted := without(voting, wanted)
	unable := without(unwanted, able)
	for _, id := range slices.Concat(unable, without(unwanted, unable)) {
		voting = without(voting, []storage.NodeID{id})
		if 2*len(without(voting, able)) >= len(voting) {
			break
		}
		order = append(order, id)
	}
	return order
}

func without(all, some []storage.NodeID) []storage.NodeID {
	return slices.DeleteFunc(slices.Clone(all), func(id storage.NodeID) bool { return slices.Contains(some, id) })
}

// setNonvoters makes Raft send its log to the wanted nodes that do not vote yet, and to no other such node.
func (v *voter) setNonvoters(members []member, wanted []storage.NodeID) error {
	for _, m := range members {
		if m.votes || slices.ContainsFunc(wanted, func(id storage.NodeID) bool { return id.String() == m.id }) {
			continue
		}
		if err := v.raft.RemoveServer(raft.ServerID(m.id), 0, decideTime).Error(); err != nil {
			return fmt.Errorf("remove voter %.8s: %w", m.id, err)
		}
	}
	for _, id := range wanted {
		name := id.String()
		if slices.ContainsFunc(members, func(m member) bool { return m.id == name }) {
			continue
		}
		if err := v.raft.AddNonvoter(raft.ServerID(name), raft.ServerAddress(name), 0, decideTime).Error(); err != nil {
			return fmt.Errorf("add voter %s: %w", id.Short(), err)
		}
	}
	return nil
}

// hasCaughtUp asks a node whether it has Raft's log. One that keeps failing is not tried for a while.
func (q *Quorum) hasCaughtUp(v *voter, node storage.NodeID) bool {
	a, err := q.ask(q.ctx, node.String(), nil)
	if errors.Is(err, errBusy) || err == nil && a.Quorum != v.id.String() { // it waits for the log, or will leave another quorum
		return false
	}
	if err != nil || a.Applied+maxBehind < v.raft.AppliedIndex() {
		q.noteUnfit(node)
		return false
	}
	return true
}

// votesNow reports whether a voter can vote with this node, and has just shown that. The mesh learns of a hanging
// node or a full line only after seconds, and never of a full disk.
func (q *Quorum) votesNow(v *voter, node storage.NodeID) bool {
	if node == q.self {
		return true
	}
	if !q.CanVoteWith(node) {
		return false
	}
	asked := time.Now()
	a, err := q.ask(q.ctx, node.String(), nil)
	return err == nil && a.Quorum == v.id.String() && time.Since(asked) < leaseTime
}
