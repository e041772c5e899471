package storage

import (
	"context"
	"maps"
	"slices"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/reach"
)

// A node whose ban is lost would get new pages at once. So the file "vector" also has the place of each valid ban,
// and its node is no member while the log does not reach that place. That writes no commit, because the ban may have
// been taken back elsewhere.

// findLostBans detects bans that the database has lost, using the list of bans kept in separate files. The banned nodes
// stay out of the mesh, and the loss is flagged as affecting access control. It runs at startup, and when ReadTrace
// finds commits missing. The caller holds no lock.
func (l *Losses) findLostBans() {
	unlock := l.lock()
	l.members.setLostBans(l.held.Bans)
	for _, at := range l.members.lostBans {
		l.raise(at.Log, reach.End{Last: at.Sequence, Access: at.Sequence}) // it may have revoked accounts and rules
	}
	unlock()
	l.noteBans()
}

// noteBans writes to the file "vector" where each valid, durable ban stands in its log, so that a later start notices
// if the ban is lost. It keeps the entries of bans that are lost now, and clears the others, such as bans that were
// taken back. It runs after each batch with an admission, a ban or an unban. The caller holds no lock.
func (l *Losses) noteBans() {
	defer l.lock()()
	places := map[NodeID]reach.Place{}
	for node, at := range l.held.Bans {
		places[node] = reach.Place{}
		if l.members.hasLostBan(node) {
			places[node] = at
		}
	}
	for _, b := range l.members.bans {
		if c := b.commit; l.members.void[c.Hash] == "" && c.Sequence <= l.pub.vector[c.Log].Sequence {
			places[b.Node] = reach.Place{Log: c.Log, Sequence: c.Sequence}
			l.traced[c.Log] = true
		}
	}
	for node, at := range places {
		l.held.SetBan(node, at)
	}
	if !l.dir.readOnly {
		l.noteBatch(nil)
	}
}

// Bans returns the nodes whose bans the database has lost, and that have no other valid ban, sorted by id. They count
// as banned until the ban is back or the loss is accepted.
func (l *Losses) Bans() []NodeID {
	l.write.Lock()
	defer l.write.Unlock()
	all := slices.SortedFunc(maps.Keys(l.members.lostBans), NodeID.Compare)
	return slices.DeleteFunc(all, func(node NodeID) bool { return !l.members.hasLostBan(node) || l.members.revocations[node].banned })
}

// RepeatBan bans a node again after the database has lost the original ban; name is the node's display name.
// [Store.Ban] would invalidate all of the node's commits that are not stored here, including legitimate ones lost along
// with the ban. RepeatBan keeps those valid. Call it before [Losses.Accept], which forgets them. It returns ErrInvalid
// if the local node may not ban that node.
func (l *Losses) RepeatBan(ctx context.Context, node NodeID, name string) error {
	return l.saveBan(ctx, format.Ban{Node: node, Name: name, Ends: l.formerEnds(node)})
}

// formerEnds returns the cut-offs for a ban that replaces one lost to disk damage. A ban lists the last valid commit in
// each of the banned node's commit logs. The result has the current end of each log, and also the former end of each
// log that has lost commits. Without the latter, the ban would hide those commits on the nodes that still have them.
func (l *Losses) formerEnds(node NodeID) []format.LogEnd {
	defer l.lock()()
	ends := l.logs.logEnds(node)
	for log := range l.short {
		if log.Node == node {
			ends = append(ends, format.LogEnd{Nonce: log.Nonce, Sequence: l.held.Ends[log].Last})
		}
	}
	slices.SortFunc(ends, format.LogEnd.Compare)
	return ends
}

// dropLostBans forgets the lost bans when the operator accepts a loss, in memory and in the file "vector". Their nodes
// are no longer kept out, unless they were banned anew. The caller holds no lock.
func (l *Losses) dropLostBans() {
	l.write.Lock()
	l.members.setLostBans(nil)
	l.write.Unlock()
	l.noteBans()
}
