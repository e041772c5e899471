package quorum

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Leading returns the quorum that this node leads, and the number of its last decision, or false.
func (q *Quorum) Leading() (quorum format.QuorumID, last uint64, leads bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.voter == nil || !q.leads || q.voter.raft.State() != raft.Leader {
		return format.QuorumID{}, 0, false
	}
	return q.voter.id, q.voter.state.last(), true
}

// ErrNoLeader means that no majority of the voters can be reached.
var ErrNoLeader = errors.New("git has to wait: most of the nodes that agree on its history can't be reached")

// Unavailable returns ErrNoLeader if no decisions can be made now, or nil.
func (q *Quorum) Unavailable() error {
	switch {
	case q.hasLeader():
		return nil
	case q.decidedElsewhere():
		return errCarried()
	}
	return ErrNoLeader
}

func (q *Quorum) hasLeader() bool {
	_, _, leads := q.Leading()
	return leads || len(q.cfg.Mesh.List(replicated.KindQuorum)) > 0
}

// IsLost reports whether most voters can't be reached, none is known, or they have long failed to elect a leader.
func (q *Quorum) IsLost() bool {
	voters, here := q.Status().Voters, q.cfg.Mesh.Reachable()
	away := slices.DeleteFunc(slices.Clone(voters), func(id storage.NodeID) bool { return slices.Contains(here, id) })
	return q.Unavailable() != nil && 2*len(away) >= len(voters) || q.Leaderless() > lostTime
}

// decideTime is how long a decision may take.
const decideTime = 5 * time.Second

// Decide makes a decision known to all nodes, after a majority of the voters has stored it.
func (q *Quorum) Decide(d *format.Decision) error {
	v := q.current()
	if v == nil {
		return ErrNoLeader
	}
	e := entryOf(d)
	q.proposed.Store(new(*d))
	if err := v.apply(command{Decision: &e}); err != nil {
		return fmt.Errorf("decision %d: %w", d.Number, err)
	}
	if err := q.publish(&e); err != nil {
		return fmt.Errorf("decision %d: %w", d.Number, err)
	}
	return nil
}

func entryOf(d *format.Decision) entry {
	return entry{d.Number, format.DecisionPath(d.Quorum, d.Number), string(d.Encode())}
}

// Synced returns the last sequence of each span that a majority of the voters has on disk.
func (q *Quorum) Synced(ctx context.Context, spans []storage.Span) ([]uint64, error) {
	v := q.current()
	if v == nil {
		return nil, ErrNoLeader
	}
	question := make([]span, len(spans))
	own := make([]uint64, len(spans))
	for i, s := range spans {
		question[i] = span{s.Log, s.After, s.UpTo}
		var err error
		if own[i], err = q.cfg.Store.Complete(s); err != nil {
			return nil, err
		}
	}
	answers := [][]uint64{own}
	members := v.members()
	replies := make(chan []uint64, len(members))
	voters := 1
	for _, m := range members {
		if !m.votes || m.id == q.self.String() {
			continue
		}
		voters++
		q.wg.Go(func() {
			a, err := q.ask(q.ctx, m.id, question)
			if err != nil {
				q.log.Debug("ask a voter", "voter", m.id, "err", err)
			}
			if a.Quorum != v.id.String() { // it is suspended, and would hold the others back
				a.Ends = nil
			}
			replies <- a.Ends
		})
	}
	for asked := 1; asked < voters && len(answers) <= voters/2; asked++ {
		select {
		case ends := <-replies:
			if ends != nil {
				answers = append(answers, ends)
			}
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	if len(answers) <= voters/2 {
		return nil, ErrNoLeader
	}
	for i := range own { // all of these, a majority, have at least the least
		for _, ends := range answers[1:] {
			own[i] = min(own[i], ends[i])
		}
	}
	return own, nil
}

// Request asks the leader for a push, until done is called.
func (q *Quorum) Request(tip storage.Hash) (done func()) {
	state := func(value []byte) {
		if err := q.cfg.Mesh.Set(replicated.KindPush, tip.String(), value); err != nil {
			q.log.Error("request a push", "err", err)
		}
	}
	q.mu.Lock()
	q.asked[tip]++
	notify := q.notify
	q.mu.Unlock()
	state([]byte{1})
	notify()
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if q.asked[tip]--; q.asked[tip] == 0 { // others may ask for the same
			delete(q.asked, tip)
			state(nil)
		}
	}
}

// Slow reports whether a node can be reached over slow links only.
func (q *Quorum) Slow() bool { return q.cfg.Mesh.Distant() }

// Requested reports whether a node that can be reached asks for a push.
func (q *Quorum) Requested(tip storage.Hash) bool {
	return slices.ContainsFunc(q.cfg.Mesh.List(replicated.KindPush), func(e *replicated.Entry) bool { return e.Key == tip.String() })
}

// requestsEvery is the shortest time between two looks at the requests. In a large mesh, the lists may change all the time.
const requestsEvery = 100 * time.Millisecond

// watchRequests notifies a leader after each change of the lists, if they hold a request. It returns after Close.
func (q *Quorum) watchRequests() {
	for {
		listed := q.cfg.Mesh.ListChanged()
		q.mu.Lock()
		leads, notify := q.leads, q.notify
		q.mu.Unlock()
		if leads && len(q.cfg.Mesh.List(replicated.KindPush)) > 0 {
			notify()
		}
		if !task.Sleep(q.ctx, requestsEvery) {
			return
		}
		task.Wait(q.ctx, 0, listed)
	}
}

func (v *voter) apply(c command) error {
	data, err := json.Marshal(c)
	if err != nil {
		return err
	}
	f := v.raft.Apply(data, decideTime)
	if err := f.Error(); err != nil {
		return err
	}
	err, _ = f.Response().(error)
	return err
}
