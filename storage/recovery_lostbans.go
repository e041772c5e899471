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

// findLostBans runs when the store opens, and when a trace has shown a loss.
func (l *Losses) findLostBans() {
	unlock := l.lock()
	l.members.setLostBans(l.held.Bans)
	for _, at := range l.members.lostBans {
		l.raise(at.Log, reach.End{Last: at.Sequence, Access: at.Sequence}) // it may have revoked accounts and rules
	}
	unlock()
	l.noteBans()
}

// noteBans records the bans that are valid and durable, or lost.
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

// Bans returns the nodes whose bans are lost, in the order of their ids. They count as banned.
func (l *Losses) Bans() []NodeID {
	l.write.Lock()
	defer l.write.Unlock()
	all := slices.SortedFunc(maps.Keys(l.members.lostBans), NodeID.Compare)
	return slices.DeleteFunc(all, func(node NodeID) bool { return !l.members.hasLostBan(node) || l.members.revocations[node].banned })
}

// RepeatBan replaces a lost ban. Call it before Accept. It returns ErrInvalid if this node may not ban the other.
func (l *Losses) RepeatBan(ctx context.Context, node NodeID, name string) error {
	return l.saveBan(ctx, format.Ban{Node: node, Name: name, Ends: l.formerEnds(node)})
}

// formerEnds is logEnds with the lost commits, which a ban would otherwise revoke on the nodes that still have them.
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

func (l *Losses) dropLostBans() {
	l.write.Lock()
	l.members.setLostBans(nil)
	l.write.Unlock()
	l.noteBans()
}
