package quorum

import (
	"errors"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage"
)

const (
	// takeOverTime is how long the first node waits without a leader before it looks whether one can still be
	// elected. Each further node, in the order of ids, waits that much longer.
	takeOverTime = 4 * time.Second
	// lostTime is how long a quorum may have no leader before an operator may replace it, even if its voters run.
	lostTime = 30 * time.Second
)

// catchingUpKey is 1 while the leader counts this node as a voter, although it has lost its log. It could help to elect a
// leader that lacks committed entries, so it talks to the announced leader only.
const catchingUpKey = "catching up"

var errCatchingUp = errors.New("this voter has lost its log, and takes no part in elections until it has caught up")

// canElect reports whether Raft runs, and can help to elect a leader. It cannot while it catches up, nor before its
// log has begun: that names the voters. v may be nil.
func (v *voter) canElect() bool { return v != nil && v.raft.LastIndex() > 0 && !v.catchingUp.Load() }

// finishCatchUp lets a voter take part in elections again once it has all that the leader has committed.
func (q *Quorum) finishCatchUp(v *voter) {
	_, leader := q.leader()
	if leader.IsZero() {
		return
	}
	a, err := q.ask(q.ctx, leader.String(), nil)
	if err != nil || a.Quorum != v.id.String() || v.raft.LastIndex() < a.Applied {
		return
	}
	if err := v.logs.SetUint64([]byte(catchingUpKey), 0); err != nil {
		q.log.Warn("vote about git again", "err", err)
		return
	}
	v.catchingUp.Store(false)
	q.log.Info("this node has caught up, and votes about git again")
}

// Leaderless returns for how long this node has known no leader, or 0.
func (q *Quorum) Leaderless() time.Duration {
	led := q.hasLeader()
	q.mu.Lock()
	defer q.mu.Unlock()
	if led {
		q.lastLed = time.Now()
		return 0
	}
	return time.Since(q.lastLed)
}

// mustTakeOver reports whether the other nodes confirm that no leader can be elected, because too many voters lack
// their logs, are suspended or are banned. A node that does not respond confirms nothing: it may be behind a partition.
func (q *Quorum) mustTakeOver(v *voter) bool {
	lastVoters := q.Status().Voters // Status remembers them only if it is called while there is a leader
	waited := q.Leaderless()
	if waited == 0 || time.Since(q.polled) < takeOverTime || !q.cfg.Mesh.Joined() {
		return false
	}
	short := q.lackingRoom()
	reachable := slices.SortedFunc(slices.Values(q.cfg.Mesh.Reachable()), storage.NodeID.Compare)
	turn := time.Duration(slices.Index(without(reachable, short), q.self)) * takeOverTime
	if waited > turn && tooFewHaveRoom(lastVoters, short, reachable) { // they have said so themselves, and a push may be waiting
		q.polled = time.Now()
		return true
	}
	if waited < turn+takeOverTime {
		return false
	}
	q.polled = time.Now()
	abstains := func(id storage.NodeID) bool {
		if id == q.self || !slices.Contains(reachable, id) {
			return false
		}
		if slices.Contains(short, id) { // no question would cross a slow line
			return true
		}
		a, err := q.ask(q.ctx, id.String(), nil)
		return err == nil && a.Quorum == ""
	}
	if !v.canElect() { // any member could be a voter
		if slices.ContainsFunc(reachable, func(id storage.NodeID) bool { return !q.cfg.Store.IsMember(id) }) {
			return false // the list of members is behind
		}
		forgotten := q.cfg.Mesh.List(replicated.KindForgotten)
		return !slices.ContainsFunc(q.cfg.Store.Members(), func(id storage.NodeID) bool {
			removed := slices.ContainsFunc(forgotten, func(e *replicated.Entry) bool { return e.Key == id.String() })
			return id != q.self && !removed && !q.isBystander(id, reachable) && !abstains(id)
		})
	}
	voters, lost := voterIDs(v.members()), 0
	for _, name := range voters {
		if id, err := storage.ParseNodeID(name); err == nil && (q.cfg.Store.IsBanned(id) || abstains(id)) {
			lost++
		}
	}
	return lost > 0 && 2*lost >= len(voters)
}

// takeOver begins a new quorum after the last decision of the most important one. If main ends elsewhere, its
// owner calls Recover with the right number.
func (q *Quorum) takeOver() {
	_, last, err := q.cfg.Store.LastDecision()
	next := last + 1
	if err == nil {
		q.log.Warn("too few nodes can vote about git; this one begins a new quorum", "decision", next)
		err = q.beginAnew(next)
	}
	if err != nil {
		q.log.Error("begin a new quorum for git", "err", err)
	}
}
