package join

import (
	"errors"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
)

// The bans of a sponsor, and the git history of its wiki, go first. Usually the listener of a join is
// the sponsor. This file has the exceptions, which keep a node that has lost its disk from becoming the sponsor of
// the wiki that it has lost.

// youngFor is how long a node that has a mesh of its own still takes a dialer as its sponsor. Without this limit,
// whoever has the secret could outrank all others in an established wiki.
const youngFor = 24 * time.Hour

func (j *Joiner) standing() Standing {
	return Standing{Since: j.firstCommitTime(), Empty: j.cfg.Store.Stats().Commits == 0, Surveying: j.surveying()}
}

// firstCommitTime returns the value of standing.Since.
func (j *Joiner) firstCommitTime() int64 {
	store, since := j.cfg.Store, time.Now().Unix()
	for log, sequence := range store.Vector() {
		if log.Node != j.self || sequence == 0 {
			continue
		}
		hash, err := store.TipAt(storage.LogPlace{Log: log, Sequence: 1})
		var first *storage.Commit
		if err == nil {
			first, err = store.Commit(hash)
		}
		if err != nil {
			return 1 // unknown is not young
		}
		since = min(since, first.Committer.Time)
	}
	return since
}

// hasMesh reports whether this node has ever had another member.
func (j *Joiner) hasMesh() bool {
	return len(j.cfg.Store.Members())+len(j.cfg.Store.FormerMembers()) > 1
}

// takesAsSponsor reports whether this node, as the listener, takes the dialer as its sponsor. ours is its own answer.
func (j *Joiner) takesAsSponsor(dialer storage.NodeID, asked, ours Message) bool {
	hasSoughtWiki := j.seeksWiki() && !asked.Seeking && !j.cfg.Store.IsMember(dialer)
	if !asked.Rejoins && !hasSoughtWiki || j.cfg.Greeter.HasAccounts(ours.Greeting) {
		return false
	}
	return !j.hasMesh() || asked.Since < ours.Since && time.Since(time.Unix(ours.Since, 0)) < youngFor
}

// isSponsored reports whether the dialer takes the listener as its sponsor. A younger member has come in through
// somebody else, so the dialer does not join through it.
func isSponsored(request, answer Message, member bool) bool {
	return !request.Rejoins && !answer.Follows && (!member || answer.Since <= request.Since)
}

// TakeSponsor stores what a sponsor has sent.
func (j *Joiner) TakeSponsor(id storage.NodeID, i Introduction) error {
	if err := j.learn(i, id, true); err != nil {
		return err
	}
	return j.setSponsor(id, i.Admission)
}

var errForeignAccounts = errors.New("a node with the accounts of another wiki has replaced a member")

// noteUnion reports the nodes on a stranger's side of a join, except those that were members already.
func (j *Joiner) noteUnion(stranger Message, nodes, members []storage.NodeID) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(id storage.NodeID) bool { return slices.Contains(members, id) })
	if !stranger.Empty && len(nodes) > 0 {
		j.cfg.Greeter.United(nodes)
	}
}
