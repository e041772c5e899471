package join

import (
	"encoding/json"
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
	if asked.Since == 0 { // an older release takes the listener as its sponsor in any case
		return false
	}
	hasSoughtWiki := j.seeksWiki() && !asked.Seeking && !j.cfg.Store.IsMember(dialer)
	if !asked.Rejoins && !hasSoughtWiki || j.strangers().HasAccounts(ours.Greeting) {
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

// strangerKeeper is a [Greeter] that judges strangers, and reports them to the operator. A stranger has the shared
// secret, and has begun a wiki of its own where it was meant to be part of this one.
type strangerKeeper interface {
	// HasAccounts reports whether the node of a greeting has accounts.
	HasAccounts(greeting json.RawMessage) bool
	// BringsAccounts reports whether a join would give the admins of a stranger a wiki that is not theirs.
	BringsAccounts(stranger, member json.RawMessage) bool
	// KeptOut says whether an address of Config.Join leads to such a stranger.
	KeptOut(address string, out bool)
	// United says that the pages which these nodes have saved so far become part of the wiki.
	United(strangers []storage.NodeID)
}

type noStrangerKeeper struct{}

func (noStrangerKeeper) HasAccounts(json.RawMessage) bool         { return false }
func (noStrangerKeeper) BringsAccounts(_, _ json.RawMessage) bool { return false }
func (noStrangerKeeper) KeptOut(string, bool)                     {}
func (noStrangerKeeper) United([]storage.NodeID)                  {}

func (j *Joiner) strangers() strangerKeeper {
	if keeper, ok := j.cfg.Greeter.(strangerKeeper); ok {
		return keeper
	}
	return noStrangerKeeper{}
}

// noteUnion reports the nodes on a stranger's side of a join, except those that were members already.
func (j *Joiner) noteUnion(stranger Message, nodes, members []storage.NodeID) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(id storage.NodeID) bool { return slices.Contains(members, id) })
	if !stranger.Empty && len(nodes) > 0 {
		j.strangers().United(nodes)
	}
}
